package cypher_test

import (
	"strings"
	"testing"

	"graticule/cypher"
	"graticule/cypher/exec"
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
		"MATCH (c:Client), (b:Bill) WHERE (b)-[:TO]->(c) RETURN count(*)",
		"MATCH (c:Client) OPTIONAL MATCH (b:Bill)-[:TO]->(d) WHERE b.no + d.id = c.id RETURN count(b), count(*)",
		"MATCH (c:Client) WHERE EXISTS { MATCH (b:Bill)-[:TO]->(d) WHERE b.no + d.id = c.id } RETURN count(*)",
		"MATCH (c:Client) WHERE c.id < COUNT { MATCH (b:Bill) WHERE b.no % 2 = 0 } RETURN count(*)",
		"MATCH (c:Client) CALL () { MATCH (b:Bill) RETURN max(b.no) AS most } RETURN sum(most)",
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

// A table serves all rows, so it must not be filtered by the values of the first.
func TestATableIsNotMadeForOneRow(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "UNWIND range(0, 599) AS i CREATE (:Left {k: i % 3, v: i}), (:Right {k: i % 3, v: i})")
	for _, match := range []string{
		"(a:Left {k: k}), (b:Right {k: k}) WHERE a.v = b.v",
		"(a:Left), (b:Right) WHERE a.k = k AND b.k = k AND a.v + 1 = b.v + 1",
	} {
		query := "UNWIND [0, 1, 2, null] AS k MATCH " + match + " RETURN count(*)"
		if got, steps := mustRun(t, d, query), plan(d.explain(query)); got != "600" || !strings.Contains(steps, "ValueHashJoin") {
			t.Errorf("%s gives %s by %s", query, got, steps)
		}
	}
}

// Each reference hides from the planner what the statement beside it shows.
func TestJoinsWithSubqueriesKeepTheirRows(t *testing.T) {
	m := newTangle(t, 400, 1400)
	for _, c := range []struct{ before, condition, after, operator string }{
		{"MATCH (c:A {k: 7}) MATCH (a:N)", "(a)-[:X]-(c)", "RETURN a.k", "NodeSemiJoin"},
		{"MATCH (a:A), (b:B)", "(a)-[:Y]->(b)", "RETURN a.k, b.k", "NodeSemiJoin"},
		{"MATCH (c:N {k: 9}) MATCH (a:A)-[r]->(b)", "EXISTS { (a)-[*1..2]->(c) WHERE a.v > 1 }", "RETURN a.k, r.w, b.k", "NodeSemiJoin"},
		{"MATCH (c:N {k: 0}) MATCH (a:N)", "a.k > 0 AND EXISTS { (a)-[*0..1]-(c) WHERE 5 / a.k >= 0 }", "RETURN a.k", "NodeSemiJoin"},
		{"MATCH (c:B) OPTIONAL MATCH (a:A)-[r:X]->(b)", "a.k + b.v = c.k", "RETURN c.k, a.k, r.w, b.k", "Optional"},
		{"MATCH (c:B) WHERE NOT EXISTS { MATCH (a)-[r:Y]-(b:A)", "c.k = a.k * r.w + b.v", "} RETURN c.k", "Filter"},
		{"MATCH (c:B) CALL (c) { MATCH (a)-->(b)-[:Y]->(d)", "a.k + d.k = c.k", "RETURN count(b) AS n } RETURN c.k, n", "Apply"},
		{"UNWIND range(-20, 20) AS i MATCH (a)-[:Y]->(b)", "i * b.k <> 0 AND a.k - b.k = 4 / i", "RETURN i, count(*)", "Unwind"},
	} {
		query := c.before + " WHERE " + c.condition + " " + c.after
		m.same(query, c.before+" WHERE CASE WHEN "+c.condition+" THEN true END "+c.after)
		if len(m.answer(query)) == 0 || !m.plans(query, c.operator) {
			t.Errorf("%s has no rows, or no %s", query, c.operator)
		}
	}
}

// A profiled run takes one row at a time.
func TestChunksPassStepsThatTakeRows(t *testing.T) {
	m := newTangle(t, 1500, 4000)
	for _, query := range []string{
		"MATCH (a:A)-[:X*0..2]->(b)-[:Y]-(c:B) WHERE b.v < c.v RETURN a.v, b.v, sum(c.k)",
		"MATCH (a:A)-[:X*1..3]-(b:B) WHERE b.v > 1 RETURN a.k % 7, count(DISTINCT b)",
		"MATCH (a:B)-[r {w: 1}]->(b)-[s]-(c) WHERE c.v = a.v RETURN a.k, r.w, s.w, c.k",
		"MATCH (a)-[:X]->(b)-[r:Y]->(c)-[s]-(a) WHERE c.v > 1 RETURN a.k, r.w, s.w, c.k",
		"MATCH (a)-[:Y]-(b)-[r:Y]-(c)-[s:Y]-(d)-[:Y]-(a) RETURN count(*), sum(r.w * s.w)",
		"MATCH (a:N {k: 5})-[*1..3]-(b)--(c) WHERE NOT (a)-[:X]-(c) RETURN c.k, count(*)",
		"MATCH (a:A)-[:X]->(b), (c:B)-[r:Y]->(d) WHERE a.k + b.k = c.k + d.k AND d.v > 1 RETURN a.v, sum(r.w)",
		"MATCH (a:N)-[:X]->() OPTIONAL MATCH (a)-[:Y]->(:A) OPTIONAL MATCH (a)<-[:Y]-() RETURN a.v, count(*)",
		"MATCH (a:N) OPTIONAL MATCH (a)-[:Y]->(b:B) OPTIONAL MATCH (b)-[r:X]-(c:A) RETURN a.k, count(r), count(c), count(*)",
	} {
		m.same(query, "PROFILE "+query)
	}
}

func TestLimitsAndSubqueriesMoveWithoutEffect(t *testing.T) {
	d := newClients(t)
	for _, query := range []string{
		"MATCH (c:Client) OPTIONAL MATCH (c)-[:CHILD]->(k) RETURN c.id AS id, k.id ORDER BY id % 100 DESC, id LIMIT 7",
		"MATCH (c:Client) OPTIONAL MATCH (c)-[:CHILD]->(k) RETURN c.mail AS m, k IS NULL ORDER BY m DESC LIMIT 7",
		"MATCH (c:Client)-[:CHILD]->(k) WITH c, sum(k.id) AS n ORDER BY n DESC RETURN c.id, n SKIP 2 LIMIT 3",
		"MATCH (c:Client) OPTIONAL MATCH (c)-[r:CHILD]->(k:Client) RETURN c.id, count(k), count(r)",
		"MATCH (c:Client) CALL (c) { MATCH (c)-[:PAYS]->(b {id: 9}) RETURN b.id + c.id AS n } RETURN *",
		"MATCH (b:Client) CALL () { MATCH (b:Bill {no: 3}) RETURN b.mail AS m } RETURN b.id, m",
		"MATCH (c:Client) CALL () { MATCH (b:Bill) RETURN b.no % 2 AS odd, count(*) AS n } RETURN odd, sum(n + c.id)",
		"MATCH (c:Client) WHERE c.id IN COLLECT { MATCH (b:Bill) WHERE b.no % 50 = 0 RETURN b.no } RETURN c.id",
		"UNWIND [1, 2, 3] AS i CALL () { CREATE (:New) RETURN COUNT { (:New) } AS n } RETURN n",
		"UNWIND [1, 2, 3] AS i CALL () { CALL () { MATCH (n:New) RETURN count(n) AS n } CREATE (:New) RETURN n } RETURN n",
		"MATCH (a:Client)-[:PAYS]-()-[:PAYS]-(c) WITH a, count(*) AS n SET a.reach = n RETURN sum(a.reach)",
	} {
		d.agree(query)
	}
}

func TestAppendsInOneStatement(t *testing.T) {
	d := newClients(t)
	const rows = "UNWIND range(1, 150) AS i MATCH (n:Client {id: i % 2}) "
	for _, update := range []string{
		rows + "SET n.log = coalesce(n.log, []) + i RETURN sum(size(n.log))",
		rows + "SET n.log = n.log + [i, -i], n.last = i RETURN count(*)",
		rows + "SET n.log = n.log + CASE i WHEN 70 THEN 0.5 ELSE i END RETURN count(*)",
		rows + "SET n.log = n.log + size(n.log) RETURN count(*)",
		rows + "SET n.log = n.log + 1.0, n.size = size(n.log) RETURN count(*)",
		rows + "SET n.log = coalesce(n.log, []) + CASE WHEN i <> 90 THEN i END RETURN count(*)",
		rows + "MERGE (n)-[r:SAW]->(n) ON CREATE SET r.log = ['first'] ON MATCH SET r.log = r.log + toString(i) RETURN count(*)",
	} {
		var changes [2]exec.Counters
		for i, side := range []*database{d.fast, d.plain} {
			r, err := side.Run(t.Context(), update, nil)
			if err != nil {
				t.Fatalf("%s: %v", update, err)
			}
			changes[i] = *r.Counters
		}
		if changes[0] != changes[1] {
			t.Errorf("%s counts %+v, want %+v", update, changes[0], changes[1])
		}
		d.agree("MATCH (n:Client) WHERE n.id < 2 OPTIONAL MATCH (n)-[r:SAW]->() RETURN n.log, n.last, n.size, r.log")
	}
	if _, _, err := d.fast.run(rows+"SET n.log = n.log + CASE i WHEN 99 THEN 'x' ELSE i END", nil); err == nil {
		t.Error("a list of mixed types is stored")
	}
	d.fast.MemoryLimit = 32 << 20 // each list on the way would take 10 GB
	const long = "MATCH (n:Client {id: 5}) UNWIND range(1, 20000) AS i SET n.log = coalesce(n.log, []) + i RETURN max(size(n.log))"
	if got := mustRun(t, d.fast, long); got != "20000" {
		t.Errorf("got %s", got)
	}
}

// A condition within a repetition may name any other node of the pattern, wherever the plan begins.
func TestRepetitionsReadSolvedNodes(t *testing.T) {
	m := newTangle(t, 300, 900)
	for pattern, condition := range map[string]string{
		"(a) (()-[:X]->() WHERE a.v = 2){2} (z:N {k: 7})":                   "a.v = 2",
		"(a)-[:Y]-() (()-[:X]->(:N) WHERE a.v = 2){1,2} (z:N {k: 7})":       "a.v = 2",
		"(a)-[:Y]-() (()-[:X]->(:N) WHERE a.v = 2){1,2} (z), (z)--({k: 7})": "a.v = 2",
		"(a:N {k: 7}) (()-[:X]-() WHERE z.v = 2){1,3} (z)":                  "z.v = 2",
	} {
		query := "MATCH " + pattern + " RETURN a.k, z.k"
		m.same(query, "MATCH "+strings.Replace(pattern, " WHERE "+condition, "", 1)+" WHERE "+condition+" RETURN a.k, z.k")
		if len(m.answer(query)) == 0 {
			t.Errorf("%s has no rows", query)
		}
	}
}
