// tour.py with the official JavaScript driver: node tour.mjs URI STEPS
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import neo4j from 'neo4j-driver'

const parameters = { home: 'shop.eu-west', run: randomUUID() }

async function play (runner, queries) {
  let records
  for (const query of queries) ({ records } = await runner.run(query, parameters))
  return records.map(r => neo4j.isNode(r.get(0)) ? r.get(0).properties.id : r.get(0)).join(' ')
}

const driver = neo4j.driver(process.argv[2], neo4j.auth.basic('neo4j', 'password123'))
let bookmarks = []
for (const { mode, queries, want } of JSON.parse(readFileSync(process.argv[3], 'utf8'))) {
  const session = driver.session({ database: 'shop', bookmarks, fetchSize: 2 })
  const work = runner => play(runner, queries)
  const outcome = mode === 'auto' ? work(session) : mode === 'read' ? session.executeRead(work) : session.executeWrite(work)
  assert.equal(await outcome.catch(error => error.code ?? error), want, queries.join('; '))
  bookmarks = session.lastBookmarks()
  await session.close()
}
await driver.close()
console.log('shards: JavaScript driver passed')
