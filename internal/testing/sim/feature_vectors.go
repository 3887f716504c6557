package sim

import "time"

// embedding is a function of a document's properties: exact in 32 bits in even rounds, and not in odd ones.
const embedding = `[j IN range(0, 31) | CASE j WHEN 0 THEN d.i % 25 WHEN 1 THEN d.i / 25 WHEN 2 THEN d.round ELSE 0 END
	+ 0.1 * (d.round % 2)]`

// A vector index is built, changed and rebuilt all the while. In every snapshot of every replica, a document has the
// floats that were written, and is the nearest to them.
var _ = addFeature("vectors", feature{percent: 10, setUp: func(w *world) {
	db := w.database(w.main, 0)
	for _, statement := range []string{
		"OPTIONAL MATCH (old:Doc) WITH count(old) AS n WHERE n = 0 UNWIND range(0, 599) AS i " +
			"CREATE (d:Doc {i: i, round: 0}) SET d.e = " + embedding,
		"CREATE VECTOR INDEX docs IF NOT EXISTS FOR (d:Doc) ON d.e OPTIONS {indexConfig: " +
			"{`vector.similarity_function`: 'euclidean', `vector.hnsw.m`: 4, `vector.hnsw.ef_construction`: 8}}",
	} {
		w.must(within(convergence, func() error {
			_, err := db.run(statement, nil)
			return err
		}))
	}
	w.clients.Go(func() {
		for turn := 0; w.rest(2*time.Second) && !db.retired.Load(); turn++ {
			if turn%4 == 0 { // its outcome does not matter
				_, _ = db.run("MATCH (d:Doc) WHERE d.i % 2 = 0 SET d.round = d.round + 1 WITH d SET d.e = "+embedding, nil)
			}
			m := db.site.next()
			r, err := m.read(db.name, `MATCH (d:Doc {i: $i}) RETURN d.e = `+embedding+` AS intact,
				COLLECT { CALL db.index.vector.queryNodes('docs', 1, d.e) YIELD node RETURN node } = [d] AS found`,
				map[string]any{"i": turn * 37 % 600})
			if err == nil && len(r.rows) > 0 && (r.rows[0]["intact"] != true || r.rows[0]["found"] != true) {
				w.fail("vectors", "%v at %s: %v", db, m.name, r.rows[0])
			} else if code(err) == "Neo.ClientError.Statement.SyntaxError" {
				w.fail("vectors", "%v", err)
			}
		}
	})
}})
