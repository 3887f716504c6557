package cypher_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"
	"weak"

	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
)

// A transaction holds a version of the whole graph, whose pages stay on disk while anything refers to it.
func TestCachedPlansKeepNoTransaction(t *testing.T) {
	d, err := cyphertest.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = d.Close() }()
	var query string
	transactions := map[weak.Pointer[graphstore.Tx]]string{}
	d.Over = func(g exec.Graph) exec.Graph {
		transactions[weak.Make(g.(*graphstore.Tx))] = query
		return g
	}
	for _, query = range []string{
		"CREATE INDEX FOR (n:P) ON (n.id)",
		"CREATE INDEX FOR (n:P) ON (n.age)",
		"UNWIND range(1, 300) AS i CREATE (:P {id: i, age: i % 50})",
		"MATCH (a:P), (b:P) WHERE a.age = b.age AND a.id <> b.id CREATE (a)-[:K {w: a.id}]->(b)",
		"MATCH (n:P {id: 1})-[:K]->(m:P {age: 1}) RETURN m.id",
		"MATCH (n:P) WHERE n.id > 0 RETURN n.id ORDER BY n.id LIMIT 3",
		"MATCH (n:P) WHERE n.id = 1 OR n.age = 2 RETURN n.id",
		"MATCH (a)-[:K]->(b)-[:K]->(c)-[:K]->(d) RETURN count(*)",
		"MATCH (a)-[:K]->(b)-[:K]->(c)-[:K]->(a) RETURN sum(a.id + c.id)",
		"MATCH p = shortestPath((:P {id: 1})-[:K*]->(:P {id: 51})) RETURN length(p)",
		"MATCH (:P {id: 1}) ((x)-[:K]->(y)){1,2} (z) RETURN DISTINCT z.id",
		"MATCH (n:P) WHERE EXISTS { (n)-[:K]->({id: 1}) } OPTIONAL MATCH (n)-[:None]->(m) RETURN n.id, m",
		"MERGE (n:P {id: 1}) SET n.seen = true",
		"MATCH (n) CALL (n) { DETACH DELETE n } IN TRANSACTIONS OF 100 ROWS",
	} {
		if _, err := d.Run(t.Context(), query, nil); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
	}
	for end := time.Now().Add(30 * time.Second); len(transactions) > 0 && time.Now().Before(end); {
		runtime.GC()
		for tx := range transactions {
			if tx.Value() == nil {
				delete(transactions, tx)
			}
		}
	}
	for _, query := range transactions {
		t.Errorf("the transaction is kept: %s", query)
	}
	runtime.KeepAlive(d)
}

// Runs of one plan share operators, which must bring nothing along from another graph or from other parameters.
func TestReusedOperatorsForgetTheirRun(t *testing.T) {
	const query = "MATCH (a:A {id: $id})-[:R]->(b:A) RETURN b.id"
	one, other := newDatabase(t), newDatabase(t)
	other.Engine = one.Engine
	mustRun(t, other, "CREATE (:Z {z: 1})-[:Q]->(:Z)") // so that names have other tokens
	ask := func(d *database, id int64, want string) {
		t.Helper()
		params := graph.NewMap(1)
		params.Put("id", graph.Int(id))
		for range 3 {
			r, err := d.Run(t.Context(), query, params)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			for _, row := range r.Rows {
				got += fmt.Sprint(row[0].AsInt())
			}
			if got != want {
				t.Errorf("id %d gives %q, want %q", id, got, want)
			}
		}
	}
	for _, d := range []*database{one, other} {
		mustRun(t, d, "CREATE CONSTRAINT FOR (n:A) REQUIRE n.id IS UNIQUE")
		mustRun(t, d, "UNWIND range(1, 50) AS i CREATE (:A {id: i})-[:R]->(:A {id: i + 100})")
	}
	ask(one, 1, "101")
	ask(other, 2, "102")
	ask(one, 3, "103")
	mustRun(t, one, "MATCH (b {id: 103}) REMOVE b:A") // which every node has had
	ask(one, 3, "")
}
