// Logs in through OIDC and LDAP with the JavaScript driver, and writes until a token has expired and been replaced.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import neo4j from "neo4j-driver";

const { SIGNON_BOLT, SIGNON_TOKEN_ENDPOINT, SIGNON_OIDC_PASSWORD, SIGNON_LDAP_PASSWORD } = process.env;
let fetched = 0;

// It gives no expiry, so that only the server's TokenExpired makes the driver ask again.
async function tokenProvider() {
  const form = { grant_type: "password", client_id: "graticule", username: "ada", password: SIGNON_OIDC_PASSWORD };
  const response = await fetch(SIGNON_TOKEN_ENDPOINT, { method: "POST", body: new URLSearchParams(form) });
  fetched++;
  return { token: neo4j.auth.bearer((await response.json()).access_token) };
}

async function expectUser(driver, name, roles) {
  const [record] = (await driver.executeQuery("SHOW CURRENT USER")).records;
  assert.deepEqual([record.get("user"), record.get("roles")], [name, roles]);
}

const oidc = neo4j.driver(SIGNON_BOLT, neo4j.authTokenManagers.bearer({ tokenProvider }));
await expectUser(oidc, "ada", ["PUBLIC", "admin"]);
for (let writes = 1, before = fetched; fetched === before; writes++) {
  await setTimeout(200);
  const query = "CREATE (:JavaScript {run: $run}) RETURN COUNT { (:JavaScript {run: $run}) }";
  assert.equal((await oidc.executeQuery(query, { run: process.pid })).records[0].get(0).toNumber(), writes);
}
await oidc.close();

const ldap = neo4j.driver(SIGNON_BOLT, neo4j.auth.basic("grace", SIGNON_LDAP_PASSWORD));
await expectUser(ldap, "grace", ["PUBLIC", "editor", "reader"]);
await ldap.close();
