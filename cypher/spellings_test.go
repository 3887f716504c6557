package cypher_test

import (
	"strings"
	"testing"

	"graticule/cypher"
)

// newClients returns 300 clients with an index, as many bills without one, and a hub with the id 0.
func newClients(t *testing.T) rewritten {
	d := newRewritten(t, 1)
	for _, statement := range []string{
		"CREATE CONSTRAINT FOR (n:Client) REQUIRE n.id IS UNIQUE",
		"UNWIND range(0, 299) AS i CREATE (:Client {id: i, mail: 'c' + i}), (:Bill {no: i, mail: 'C' + i})",
		"MATCH (a:Client) UNWIND [1, 7] AS k MATCH (b:Client {id: (a.id + k) % 300}) CREATE (a)-[:PAYS {n: a.id * 10 + k}]->(b)",
		"MATCH (hub:Client {id: 0}), (b:Bill) CREATE (hub)-[:SENT]->(b)",
		"MATCH (b:Bill), (c:Client) WHERE c.id = b.no CREATE (b)-[:TO]->(c)",
		"MATCH (c:Client), (parent:Client) WHERE c.id > 0 AND parent.id = (c.id - 1) / 3 CREATE (parent)-[:CHILD]->(c)",
	} {
		mustRun(t, d.fast, statement)
		mustRun(t, d.plain, statement)
	}
	return d
}

func hitsOf(n *cypher.PlanNode) int64 {
	hits := n.Hits
	for _, child := range n.Children {
		hits += hitsOf(child)
	}
	return hits
}

func (d rewritten) hits(query string) int64 {
	d.t.Helper()
	r, err := d.fast.Run(d.t.Context(), "PROFILE "+query, nil)
	if err != nil {
		d.t.Fatalf("%s: %v", query, err)
	}
	return hitsOf(r.Plan)
}

// Each of these takes 90,000 hits or more as a nested loop.
func TestNoSpellingMakesAProduct(t *testing.T) {
	d := newClients(t)
	for _, query := range []string{
		"MATCH ()-[x:PAYS]->() WITH id(x) AS i MATCH ()-[r]->() WHERE id(r) = i RETURN sum(r.n)",
		"MATCH ()-[x:PAYS]->() WITH [elementId(x), 'x'] AS ids MATCH (a)-[r:PAYS]-() WHERE elementId(r) IN ids RETURN sum(a.id)",
		"UNWIND range(1, 300) AS i MATCH (a:Client) MATCH (b:Client) WHERE a.id = i AND b.id = i + 1 SET a.next = b.id RETURN count(*)",
		"MATCH (a:Client) MATCH (b:Client) MATCH (a)-[r:PAYS]->(b) SET r.old = true RETURN count(*)",
		"MATCH (c:Client), (b:Bill) WHERE c.id = b.no SET c.billed = b.no RETURN count(*)",
		"MATCH (a:Client), (b:Client) WITH a AS c, b.id AS id WHERE c.id = 1 AND id = 2 RETURN count(*)",
		"CYPHER 25 UNWIND range(1, 300) AS i MATCH (c:Client) FILTER c['id'] = i RETURN count(c)",
		"UNWIND range(1, 300) AS i CALL () { MATCH (c:Client) RETURN c } WITH * WHERE c.id = 1 RETURN count(*)",
		"MATCH (c:Client), (b:Bill) WHERE toLower(c.mail) = toLower(b.mail) RETURN count(*)",
		"MATCH (a)-[:PAYS]->(b), (c)-[:TO]->(d) WHERE a.id * 1000 + b.id = c.no * 1000.0 + d.id + 1 RETURN count(*), sum(b.id)",
		"UNWIND [1, 7] AS k MATCH (a)-[:PAYS]->(b) MATCH (c)-[:TO]->(d) WHERE [a.id, b.id] = [c.no, d.id + k] RETURN k, count(*)",
		"MATCH (a)-[:PAYS]->(b), (c)-[:TO]->(d) WHERE a.none + b.id = c.none + d.id RETURN count(*)",
		"MATCH (a:Client), (b:Bill) WITH a.id + b.no AS x ORDER BY x RETURN x LIMIT 0",
		"MATCH p = (:Client {id: 1})-[:PAYS*1..14]->(b) WITH * WHERE none(e IN relationships(p) WHERE e.n < 0) RETURN count(DISTINCT b)",
		"MATCH (c:Client) OPTIONAL MATCH (b:Bill) WHERE toLower(b.mail) = c.mail + '0' RETURN count(b), count(*)",
		"MATCH (c:Client) WHERE NOT EXISTS { MATCH (b:Bill) WHERE b.no = c.id * 2 } SET c.odd = true RETURN count(*)",
		"MATCH (c:Client) CALL (c) { MATCH (b:Bill {no: c.id}) RETURN count(b) AS n } RETURN sum(n)",
		"UNWIND range(1, 300) AS i MATCH ()-[r:PAYS {n: i}]->() RETURN count(r)",
		"MATCH (c:Client) RETURN c.id, [(c)-[:PAYS*1..5]-(x) | x.id][0] >= 0 AS near ORDER BY c.mail LIMIT 2",
		"MATCH (c:Client), (hub:Client {id: 0}) WHERE EXISTS { (hub)-[:SENT]->(:Bill)-[:TO]->()-[:CHILD]->(c) } RETURN count(*)",
		"MATCH (root:Client {id: 0}), (c:Client) OPTIONAL MATCH p = (root)-[:CHILD*]->(c) RETURN sum(length(p))",
	} {
		d.agree(query)
		if hits := d.hits(query); hits > 25_000 {
			t.Errorf("%s takes %d hits: %s", query, hits, plan(d.fast.explain(query)))
		}
	}
}

// A condition that moves, or becomes the key of a join, must not fail on a row that something keeps away from it.
func TestGuardedConditionsDoNotFail(t *testing.T) {
	d := newClients(t)
	for _, query := range []string{
		"MATCH (c:Client)<-[:CHILD]-() WITH c WHERE 600 / c.id = 2 RETURN count(*)",
		"MATCH (c:Client)<-[:CHILD]-() MATCH (b:Client) WHERE b.id = 600 / c.id RETURN count(*)",
		"UNWIND [0, 2] AS i MATCH (c:Client) WHERE c.id < i WITH * WHERE c.id = 2 / i RETURN c.id",
		"UNWIND [0, 2] AS i MATCH ()-[r:PAYS]->() WHERE r.n < i WITH * WHERE id(r) = -2 / i RETURN r.n",
		"MATCH (c:Client), (b:Bill) WHERE b.no > 0 AND c.id > 0 AND 600 / b.no = 300 / c.id RETURN count(*)",
		"MATCH (a)-[:PAYS]->(b), (c)-[:TO]->(d) WHERE a.id * c.no > 0 AND 600 / a.id + b.id = d.id + c.no RETURN count(*)",
		"MATCH (a)-[:PAYS]->(b), (c)-[:TO]->(d) WHERE a.id * c.no > 0 AND a.id + b.id = d.id + 600 / c.no RETURN count(*)",
		"CREATE (n:Gone) DELETE n WITH n UNWIND [] AS x WITH * WHERE n.id = 1 RETURN count(*)",
		"CREATE (n:Gone) FOREACH (i IN [1] | DELETE n) WITH n UNWIND [] AS x WITH * WHERE n.id = 1 RETURN count(*)",
		"CREATE (n:Gone) WITH n CALL (n) { DELETE n } WITH n UNWIND [] AS x WITH * WHERE n.id = 1 RETURN count(*)",
		"UNWIND [1, {id: 2}] AS x MATCH (c:Client {id: 2}) WHERE x <> c.id - 1 WITH * WHERE x.id = 2 RETURN c.id",
	} {
		d.agree(query)
	}
	if _, _, err := d.fast.run("MATCH (c:Client) WITH c WHERE 600 / c.id = 2 RETURN count(*)", nil); err == nil {
		t.Error("a division by zero that nothing guards gives no error")
	}
}

func TestWeightedRowsCountAsMany(t *testing.T) {
	d := newClients(t)
	for _, query := range []string{
		"MATCH (a:Client)-[:PAYS]->(b) OPTIONAL MATCH (b)-[:SENT]->(:Bill) OPTIONAL MATCH (b)-[:CHILD]->(:Client) RETURN count(*)",
		"MATCH (a:Client)-[:PAYS]->(b)-[:CHILD]->() UNWIND range(1, 40) AS i RETURN a.id % 3, sum(i), avg(b.id), count(DISTINCT i)",
		"MATCH (a)-[:PAYS]-(b)-[:PAYS]-(c)-[:CHILD]->(:Client)<-[:TO]-(:Bill) WHERE NOT (a)-[:CHILD]-(c) RETURN count(*)",
		"MATCH (a)-[:PAYS]-(b) MATCH (b)-[:PAYS]-(c) MATCH (c)-[:PAYS]-(d) RETURN a.id % 2, count(*)",
		"MATCH (a)-[:PAYS]-(b) MATCH (b)-[:PAYS]-(c) MATCH (c)-[:PAYS]-(d) MATCH (d)-[:PAYS]-(a) RETURN count(*)",
		"MATCH (a:Client) SET a.w = 2 WITH a MATCH (a)-[:PAYS]->(b)-[:CHILD]->() RETURN sum(b.w)",
	} {
		d.agree(query)
	}
}

func TestLongChainsAreCounted(t *testing.T) {
	d := newClients(t)
	const query = `MATCH (a)-[:PAYS]->(b) MATCH (b)-[:PAYS]->(c) MATCH (c)-[:PAYS]->(d) MATCH (d)-[:PAYS]->(e)
		MATCH (e)-[:PAYS]->(f) MATCH (f)-[:PAYS]->(g) MATCH (g)-[:PAYS]->(h) RETURN count(*)`
	if got := mustRun(t, d.fast, query); got != "38400" { // each of 300 clients pays two
		t.Errorf("got %s", got)
	}
	if steps := plan(d.fast.explain(query)); strings.Contains(steps, "Expand") {
		t.Errorf("it is enumerated: %s", steps)
	}
}

func TestProfileCountsHiddenWork(t *testing.T) {
	d := newClients(t)
	for query, least := range map[string]int64{
		"MATCH (b:Bill {no: 1}) RETURN b":                                                        300,
		"MATCH (c:Client {id: 0}) RETURN [(c)-[:SENT]->(b) | b.no] AS sent":                      300,
		"MATCH (c:Client {id: 0}) RETURN COLLECT { MATCH (c)-[:SENT]->(b) RETURN b.no } AS sent": 300,
	} {
		if hits := d.hits(query); hits < least {
			t.Errorf("%s counts %d hits, want at least %d", query, hits, least)
		}
	}
}

func TestTheFirstOfAllShortestPathsComeAtOnce(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "UNWIND range(0, 399) AS i CREATE (:Cell {i: i})")
	mustRun(t, d, "MATCH (a:Cell), (b:Cell) WHERE b.i = a.i + 20 OR b.i = a.i + 1 AND b.i % 20 > 0 CREATE (a)-[:R]->(b)")
	const query = "MATCH p = ALL SHORTEST (:Cell {i: 0})-[:R]->+(:Cell {i: 399}) RETURN length(p) LIMIT 3" // of 35 billion
	if got := mustRun(t, d, query); got != "38; 38; 38" {
		t.Errorf("got %s", got)
	}
}

func TestListsThatShareABeginningStayApart(t *testing.T) {
	const query = "WITH reduce(a = [], x IN range(1, 20) | a + x) AS a WITH a, a + 0 AS b, a + [7, 8] AS c RETURN a[19..], b[19..], c[19..]"
	if got := mustRun(t, newDatabase(t), query); got != "[20], [20, 0], [20, 7, 8]" {
		t.Errorf("got %s", got)
	}
}

func TestASortKeyNamesTheColumnThatHidesAVariable(t *testing.T) {
	d := newDatabase(t)
	for _, tail := range []string{"p AS q, q AS p ORDER BY p", "DISTINCT p AS z, q AS p ORDER BY p", "p AS z, min(q) AS p ORDER BY p"} {
		query := "UNWIND [1, 2, 3] AS p WITH p, -p AS q RETURN " + tail
		if got := mustRun(t, d, query); got != "3, -3; 2, -2; 1, -1" {
			t.Errorf("%s gives %s", query, got)
		}
	}
}
