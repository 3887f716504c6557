// Real consumers of change data capture on three servers: @neo4j/graphql across a killed leader, and the statements of
// the Kafka connector over Bolt 4.4. Run by `make cdc-test`; CDC_PORT is the first of nine ports.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";

const require = createRequire(`${process.cwd()}/build/cdc/`);
const [neo4j, bolt44, graphql] = ["neo4j-driver", "bolt44", "graphql"].map((name) => require(name));
const { Neo4jGraphQL, Neo4jGraphQLSubscriptionsCDCEngine } = require("@neo4j/graphql");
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

async function kafkaStatements(driver) {
  const old = bolt44.driver(`neo4j://${address(0, 0)}`);
  const session = old.session();
  let from = (await session.run("call db.cdc.earliest()")).records[0].get("id");
  await driver.executeQuery("UNWIND range(0, 2499) AS i CREATE (:Row {i: i})");
  const seen = [];
  while (seen.length < 2500) {
    await session.writeTransaction(async (tx) => {
      await tx.run("CALL db.cdc.current()");
      const result = await tx.run("call db.cdc.query($from, $selectors)", { from, selectors: [{ select: "n", labels: ["Row"] }] });
      assert.equal(result.summary.server.protocolVersion, 4.4);
      for (const r of result.records.slice(0, 1000)) { // the next batch resumes inside the transaction
        assert.ok(bolt44.isDateTime(r.get("metadata").txCommitTime));
        seen.push(r.get("event").state.after.properties.i.toInt());
        from = r.get("id");
      }
    });
  }
  assert.deepEqual(seen, [...Array(2500).keys()]);
  await old.close();
  console.log("Bolt 4.4: 2500 events in three batches");
}

async function subscriptions(driver) {
  const engine = new Neo4jGraphQLSubscriptionsCDCEngine({ driver, queryConfig: { database: "neo4j" } });
  const typeDefs = "type Movie @node @subscription { n: Int! }";
  const schema = await new Neo4jGraphQL({ typeDefs, driver, features: { subscriptions: engine } }).getSchema();
  const document = graphql.parse("subscription { movieCreated { createdMovie { n } } }");
  const events = await graphql.subscribe({ schema, document, contextValue: {} });
  const seen = [];
  (async () => { for await (const e of events) seen.push(e.data.movieCreated.createdMovie.n); })();
  for (let n = 0; n < 40; n++) {
    if (n === 20) {
      const { records } = await driver.executeQuery("SHOW DATABASE neo4j YIELD address, writer WHERE writer", {}, { database: "system" });
      servers.find((_, s) => address(s, 0) === records[0].get("address")).kill("SIGKILL");
    }
    await driver.executeQuery("MERGE (:Movie {n: $n})", { n: neo4j.int(n) }, { database: "neo4j" });
    await pause(60); // spreads the writes over several polls
  }
  await eventually(() => assert.ok(seen.length >= 40));
  assert.deepEqual(seen, [...Array(40).keys()]);
  console.log("GraphQL: 40 events, once each and in order, across a killed leader");
}

try {
  const driver = neo4j.driver(`neo4j://${address(0, 0)}`, undefined, { resolver: () => [0, 1, 2].map((s) => address(s, 0)) });
  await eventually(() => driver.executeQuery("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL' WAIT", {}, { database: "system" }));
  await kafkaStatements(driver);
  await subscriptions(driver);
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
servers.forEach((p) => p.kill("SIGKILL"));
await Promise.all(ended);
rmSync(folder, { recursive: true });
process.exit();
