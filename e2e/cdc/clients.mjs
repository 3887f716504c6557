// Real consumers of change data capture on three servers: @neo4j/graphql across a killed leader, and the statements of
// the Kafka connector over Bolt 4.4. Run by `make cdc-test`; CDC_PORT is the first of nine ports.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import * as kafka from "./kafka.mjs";

const require = createRequire(`${process.cwd()}/build/cdc/`);
const [neo4j, bolt44, graphql] = ["neo4j-driver", "bolt44", "graphql"].map((name) => require(name));
const { Neo4jGraphQL } = require("@neo4j/graphql");
const address = (server, kind) => `127.0.0.1:${Number(process.env.CDC_PORT ?? 23600) + 3 * server + kind}`;
const folder = mkdtempSync(`${tmpdir()}/cdc-`);
const servers = [0, 1, 2].map((s) => spawn("bin/graticule", [
  "server", "--data", `${folder}/${s}`, "--seeds", [0, 1, 2].map((o) => address(o, 2)).join(),
  ...["bolt", "http", "cluster"].map((name, kind) => `--set=server.${name}.listen_address=${address(s, kind)}`),
  "--set=initial.dbms.default_primaries_count=3", "--set=dbms.security.auth_enabled=false", "--set=db.cdc.retention.time=1h",
], { stdio: "ignore" }));
const ended = servers.map((p) => once(p, "exit"));

async function eventually(action) {
  for (const until = Date.now() + 60_000; ; await pause(200)) {
    try { return await action(); } catch (error) { if (Date.now() > until) throw error; }
  }
}

// Nothing names the database, as in the library's own examples.
async function subscriptions(driver) {
  const typeDefs = "type Movie @node @subscription { n: Int! }";
  const schema = await new Neo4jGraphQL({ typeDefs, driver, features: { subscriptions: true } }).getSchema();
  const document = graphql.parse("subscription { movieCreated { createdMovie { n } } }");
  const events = await graphql.subscribe({ schema, document, contextValue: {} });
  const seen = [];
  (async () => { for await (const e of events) seen.push(e.data.movieCreated.createdMovie.n); })();
  const bulk = 5000;
  await driver.executeQuery(`UNWIND range(0, ${bulk - 1}) AS n CREATE (:Movie {n: n})`);
  for (let n = bulk; n < bulk + 40; n++) {
    if (n === bulk + 20) {
      const { records } = await driver.executeQuery("SHOW DATABASE neo4j YIELD address, writer WHERE writer", {}, { database: "system" });
      servers.find((_, s) => address(s, 0) === records[0].get("address")).kill("SIGKILL");
    }
    await driver.executeQuery("MERGE (:Movie {n: $n})", { n: neo4j.int(n) });
    await pause(60); // spreads the writes over several polls
  }
  await eventually(() => assert.ok(seen.length >= bulk + 40));
  assert.deepEqual(seen, [...Array(bulk + 40).keys()]);
  console.log(`GraphQL: ${seen.length} events, once each and in order, across a killed leader`);
}

try {
  const driver = neo4j.driver(`neo4j://${address(0, 0)}`, undefined, { resolver: () => [0, 1, 2].map((s) => address(s, 0)) });
  await eventually(() => driver.executeQuery("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL' WAIT", {}, { database: "system" }));
  const old = bolt44.driver(`neo4j://${address(0, 0)}`);
  await kafka.source(bolt44, old);
  await kafka.sink(bolt44, old);
  await subscriptions(driver);
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
servers.forEach((p) => p.kill("SIGKILL"));
await Promise.all(ended);
rmSync(folder, { recursive: true });
process.exit();
