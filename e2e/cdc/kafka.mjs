// What the Kafka connector and Neo4j's Java CDC client send, through a driver that speaks Bolt 4.4 as theirs does.
import assert from "node:assert/strict";

/** Reads a batch in a reactive session in write mode, and cancels the rest of the result. */
async function poll(driver, from, selectors, batchSize) {
  const session = driver.rxSession({ fetchSize: 100 });
  const tx = await session.beginTransaction().toPromise();
  const current = (await tx.run("CALL db.cdc.current()").records().toPromise()).get("id");
  const result = tx.run("call db.cdc.query($from, $selectors)", { from, selectors });
  const rows = [];
  await new Promise((complete, error) => {
    const subscription = result.records().subscribe({
      next(record) {
        if (rows.push(record.toObject()) === batchSize) {
          subscription.unsubscribe();
          complete();
        }
      },
      complete,
      error,
    });
  });
  assert.equal((await result.consume().toPromise()).server.protocolVersion, 4.4);
  await (rows.length === batchSize ? tx.rollback() : tx.commit()).toPromise();
  await session.close().toPromise();
  return { rows, next: rows.at(-1)?.id ?? current };
}

/** Checks the fields without which the Java client refuses an event. */
function checkRow(neo4j, { id, txId, seq, metadata, event }) {
  assert.ok(id && neo4j.isInt(txId) && neo4j.isInt(seq));
  assert.ok(Object.values(metadata).every((value) => value !== null));
  assert.ok(["DIFF", "FULL"].includes(metadata.captureMode) && metadata.serverId && metadata.connectionType);
  assert.ok(neo4j.isDateTime(metadata.txStartTime) && neo4j.isDateTime(metadata.txCommitTime));
  assert.ok(event.elementId && event.operation && event.state);
  assert.ok(event.eventType === "n" || (event.type && event.start.elementId && event.end.elementId));
}

export async function source(neo4j, driver) {
  const session = driver.session();
  let from = (await session.run("call db.cdc.earliest()")).records[0].get("id");
  await session.run("UNWIND range(0, 2499) AS i CREATE (:Row {i: i})-[:OF {i: i}]->(:Table)");
  const selectors = [{ select: "n", labels: ["Row"] }, { select: "r", type: "OF", start: { labels: ["Row"] }, end: {} }];
  const seen = [];
  for (const size of [1500, 1500, 1500, 500, 0, 0]) {
    const { rows, next } = await poll(driver, from, selectors, 1500);
    assert.equal(rows.length, size);
    rows.forEach((row) => checkRow(neo4j, row));
    seen.push(...rows);
    from = next;
  }
  const numbers = [...Array(2500).keys()];
  assert.deepEqual(seen.map((row) => row.event.state.after.properties.i.toInt()), [...numbers, ...numbers]);
  const metric = await session.run("SHOW DATABASE $dbName YIELD lastCommittedTxn RETURN lastCommittedTxn as txId", { dbName: "neo4j" });
  assert.ok(metric.records.some((record) => record.get("txId").greaterThanOrEqual(seen.at(-1).txId)));
  await session.close();
  console.log("Kafka source: 5000 events of one transaction, in batches that cancel the rest");
}

// The sink's three kinds of batch, around the statements of single events.
const changes = [
  "WITH e.params AS p MERGE (n:Copy {id: p.id}) SET n += p.properties SET n:$(p.add) REMOVE n:$(p.remove)",
  "WITH e.params AS p MATCH (a:$($label) {id: p.from}), (b:Copy {id: p.to}) MERGE (a)-[r:$(p.type)]->(b) SET r = p.properties",
  "WITH e.params AS p MATCH (n:Copy {id: p.id}) DETACH DELETE n",
];
const batch = (body) => `UNWIND $events AS e MERGE (k:Offset {topic: $topic}) ON CREATE SET k.offset = -1
  WITH k, e WHERE e.offset > k.offset WITH k, e ORDER BY e.offset ASC
  CALL (e) { ${body} } WITH k, max(e.offset) AS last SET k.offset = last FINISH`;
const batches = {
  apoc: batch("CALL apoc.cypher.doIt(e.stmt, {e: e, label: $label}) YIELD value RETURN COUNT(1) AS total"),
  union: batch(changes.map((change, q) => `WITH e WHERE e.q = ${q} ${change} RETURN ${q} AS x`).join(" UNION ALL ")),
  when: `CYPHER 25 ${batch(changes.map((change, q) => `WHEN e.q = ${q} THEN { ${change} }`).join(" "))}`,
};

export async function sink(neo4j, driver) {
  const session = driver.session();
  const rows = async (text, parameters) => (await session.run(text, parameters)).records.map((record) => record.toObject());
  const [kernel] = await rows(
    "CALL dbms.components() YIELD name, edition, versions WHERE name IN $names RETURN name, edition, versions",
    { names: ["Neo4j Kernel", "Cypher"] });
  assert.equal(kernel.name, "Neo4j Kernel");
  assert.match(kernel.versions.join(), /^\d+\.\d+\.\d+$/);
  assert.equal((await rows("SHOW PROCEDURES YIELD name WHERE name = 'apoc.cypher.doIt'")).length, 1);
  await rows("CREATE CONSTRAINT FOR (n:Copy) REQUIRE n.id IS NODE KEY");
  assert.deepEqual(await rows("SHOW CONSTRAINTS YIELD entityType, type, labelsOrTypes, properties RETURN *"),
    [{ entityType: "NODE", type: "NODE_KEY", labelsOrTypes: ["Copy"], properties: ["id"] }]);

  const node = (id, v, add = [], remove = []) => [0, { id, properties: { v }, add, remove }];
  const events = [ // each depends on those before it
    node("a", "1", ["Old"]), node("b", "1"), node("c", "1"), [1, { from: "a", to: "b", type: "R", properties: { w: "1" } }],
    [1, { from: "a", to: "c", type: "R", properties: {} }], [2, { id: "c" }], node("a", "2", ["New"], ["Old"]), node("c", "2"),
  ].map(([q, params], offset) => ({ q, params, offset: neo4j.int(offset), stmt: `WITH $e AS e ${changes[q]}` }));
  for (const [topic, text] of Object.entries(batches)) {
    for (const wrote of [true, false]) { // the offset makes a redelivery change nothing
      const { summary } = await session.writeTransaction((tx) => tx.run(text, { events, topic, label: "Copy" }));
      assert.equal(summary.counters.containsUpdates(), wrote, topic);
    }
    assert.deepEqual(await rows("MATCH (n:Copy) RETURN n.id + n.v AS n, n:New AND NOT n:Old AS new, [(n)-[r:R]->(m) | r.w + m.id] AS to ORDER BY n"),
      [{ n: "a2", new: true, to: ["1b"] }, { n: "b1", new: false, to: [] }, { n: "c2", new: false, to: [] }], topic);
    await rows("MATCH (n:Copy) DETACH DELETE n");
  }
  await session.close();
  console.log("Kafka sink: its probes, and batches through APOC, UNION ALL and WHEN");
}
