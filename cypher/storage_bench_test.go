//go:build unix

package cypher_test

import (
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"

	"graticule/cypher/cyphertest"
	"graticule/graph"
	"graticule/internal/social"
)

// `make bench-store` also compiles this file against the previous release, so it uses only what that one has.

type storageCase struct {
	social.Template
	setup []string
}

func storageCases() (cases []storageCase) {
	add := func(name, query string, setup ...string) {
		cases = append(cases, storageCase{social.Template{Name: name, Query: query}, setup})
	}
	const (
		index = "CREATE INDEX FOR (n:Item) ON (n.id)"
		items = "UNWIND range(0, 19999) AS i CREATE (:Item {id: i, name: 'item ' + i, age: i % 90})"
		docs  = `UNWIND range(0, 1999) AS i CREATE (:Item {id: i, tags: [k IN range(1, 5) | 'tag ' + (i * k % 97)],
			scores: range(i, i + 9), embedding: [k IN range(1, 128) | sin(i * k * k + k)],
			text: reduce(s = '', k IN range(1, 30) | s + ' w' + (i * k % 997))})`
		probe = "WITH [k IN range(1, 128) | sin($id * k * k + 1)] AS q "
		await = "CALL db.awaitIndexes()"
	)
	add("create_nodes", "UNWIND range(1, 2000) AS i CREATE (:Item {id: $id * 2000 + i, name: 'item ' + i, age: i % 90})")
	add("create_indexed", "UNWIND range(1, 2000) AS i CREATE (:Item {id: i * 7919 + $id, name: 'item ' + i})", index)
	add("create_relationships", `UNWIND range(1, 2000) AS i MATCH (a:Item {id: $id + i}),
		(b:Item {id: (i * 7919 + $to) % 20000}) CREATE (a)-[:LINK {weight: i}]->(b)`, index, items)
	add("create_paths", "UNWIND range(1, 2000) AS i CREATE (:A {id: i})-[:LINK]->(:B {id: i})")
	add("create_lists", probe+"UNWIND range(1, 200) AS i CREATE (:Item {id: i, embedding: q, age: 1})")
	add("update_all", "MATCH (n:Item) SET n.age = n.age + 1", items)
	add("list_of_one", "MATCH (n:Item {id: $id % 2000}) RETURN n.embedding", index, docs)
	add("list_membership", "MATCH (n:Item) WHERE 'tag 7' IN n.tags RETURN count(n)", docs)
	add("list_unwind", "MATCH (n:Item) UNWIND n.scores AS s RETURN sum(s)", docs)
	add("list_similarity", probe+"MATCH (n:Item) RETURN max(vector.similarity.cosine(n.embedding, q))", docs)
	add("vector_search", probe+"CALL db.index.vector.queryNodes('v', 10, q) YIELD node RETURN node.id",
		docs, "CREATE VECTOR INDEX v FOR (n:Item) ON n.embedding", await)
	add("fulltext_search", "CALL db.index.fulltext.queryNodes('f', 'w' + $id % 997) YIELD node RETURN node.id",
		docs, "CREATE FULLTEXT INDEX f FOR (n:Item) ON EACH [n.text]", await)
	add("text_scan", "MATCH (n:Item) WHERE n.name ENDS WITH '77' RETURN count(n)", items)
	add("whole_nodes", "MATCH (n:Item) WHERE $id <= n.id < $id + 500 RETURN n", index, items)
	return cases
}

// BenchmarkStorage reports the processor time, background work included, of statements that depend on the store.
func BenchmarkStorage(b *testing.B) {
	for _, c := range storageCases() {
		b.Run(c.Name, func(b *testing.B) {
			d := benchDatabase(b)
			for _, query := range c.setup {
				if _, err := d.Run(b.Context(), query, nil); err != nil {
					b.Fatal(err)
				}
			}
			timeOnProcessor(b, d, c.Query)
		})
	}
	b.Run("social", func(b *testing.B) {
		d := benchDatabase(b)
		if _, err := social.Small.Load(func(query string, rows []any) error {
			params := graph.NewMap(1)
			params.Put("rows", cyphertest.Value(rows))
			_, err := d.Run(b.Context(), query, params)
			return err
		}); err != nil {
			b.Fatal(err)
		}
		// Writes come last: how much they add depends on their speed.
		for _, writes := range []bool{false, true} {
			for _, t := range slices.Concat(joined, computed, social.Templates) {
				p, err := d.Engine.Prepare(t.Query, 5)
				if err != nil {
					b.Fatal(err)
				}
				if p.Writes() == writes {
					b.Run(t.Name, func(b *testing.B) { timeOnProcessor(b, d, t.Query) })
				}
			}
		}
	})
}

func benchDatabase(b *testing.B) *cyphertest.Database {
	d, err := cyphertest.New(nil)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := d.Close(); err != nil {
			b.Error(err)
		}
	})
	return d
}

func timeOnProcessor(b *testing.B, d *cyphertest.Database, query string) {
	used := func() int64 {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return u.Utime.Nano() + u.Stime.Nano()
	}
	source, runs := rand.NewPCG(7, 7), 0
	r := rand.New(source)
	run := func() {
		if runs++; runs%100 == 0 { // a few users cost far more than the others: both versions must meet the same ones
			source.Seed(7, 7)
		}
		params := graph.NewMap(2)
		params.Put("id", graph.Int(int64(r.IntN(social.Small.Users))))
		params.Put("to", graph.Int(int64(r.IntN(social.Small.Users))))
		if _, err := d.Run(b.Context(), query, params); err != nil {
			b.Fatal(err)
		}
	}
	run()
	before := used()
	for b.Loop() {
		run()
	}
	b.ReportMetric(float64(used()-before)/float64(b.N), "cpu-ns/op")
}
