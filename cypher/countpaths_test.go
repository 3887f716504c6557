package cypher_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"graticule/cypher"
	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// tangle has few nodes and many relationships, so that self-loops, parallel and opposite ones abound.
type tangle struct {
	*cyphertest.Database
	t testing.TB
}

func newTangle(t testing.TB, nodes, rels int) tangle {
	db, err := cyphertest.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	r := rand.New(rand.NewPCG(1, 2))
	var edges []string
	for range rels {
		from := r.IntN(nodes)
		edges = append(edges, fmt.Sprintf("[%d, %d, '%c', %d]", from, (from+nodes-4+r.IntN(9))%nodes, "XXY"[r.IntN(3)], r.IntN(3)))
	}
	m := tangle{db, t}
	m.answer(fmt.Sprintf(`UNWIND range(0, %d) AS i CREATE (n:N:$(['A', 'A', 'B'][i %% 3]) {k: i, v: [1, 2, 3, 4, null][i %% 5]})
		WITH collect(n) AS all UNWIND [%s] AS e WITH all[e[0]] AS a, all[e[1]] AS b, e CREATE (a)-[:$(e[2]) {w: e[3]}]->(b)`,
		nodes-1, strings.Join(edges, ", ")))
	return m
}

func (m tangle) result(query string) *cyphertest.Result {
	m.t.Helper()
	res, err := m.Run(m.t.Context(), query, nil)
	if err != nil {
		m.t.Fatalf("%s: %v", query, err)
	}
	return res
}

func (m tangle) answer(query string) (rows []string) {
	for _, row := range m.result(query).Rows {
		rows = append(rows, fn.Inspect(graph.List(row)))
	}
	slices.Sort(rows)
	return rows
}

func (m tangle) plans(query, operator string) bool {
	var has func(*cypher.PlanNode) bool
	has = func(p *cypher.PlanNode) bool {
		return strings.HasPrefix(p.Operator, operator+"@") || slices.ContainsFunc(p.Children, has)
	}
	return has(m.result("EXPLAIN " + query).Plan)
}

func (m tangle) same(query, reference string) {
	if got, want := m.answer(query), m.answer(reference); !slices.Equal(got, want) {
		m.t.Errorf("%s\ngot  %.300s\nwant %.300s", query, fmt.Sprint(got), fmt.Sprint(want))
	}
}

// randomTree returns a pattern over the nodes n0, n1, … and the relationships r1, r2, …
func randomTree(r *rand.Rand, rels int) string {
	var parts []string
	for i := 1; i <= rels; i++ {
		rel := fmt.Sprintf("[r%d%s]", i, drawn(r, "", "", ":X", ":Y", ":X|Y", ":X|Z|X", ":!Y", " {w: 1}"))
		parts = append(parts, fmt.Sprintf("(n%d)"+drawn(r, "-%s->", "-%s->", "<-%s-", "-%s-")+"(n%d%s)",
			max(i-1-r.IntN(3)/2, 0), rel, i, drawn(r, "", "", "", ":N", ":A", ":A|B")))
	}
	return strings.Join(parts, ", ")
}

func drawn(r *rand.Rand, options ...string) string { return options[r.IntN(len(options))] }

func TestCountedPathsEqualEnumeratedOnes(t *testing.T) {
	m, r, counted := newTangle(t, 150, 900), rand.New(rand.NewPCG(3, 4)), 0
	for i := range 200 {
		match := drawn(r, "", "", "OPTIONAL ", "UNWIND [1, 2] AS x ") + "MATCH " + randomTree(r, 2+r.IntN(2)) +
			drawn(r, "", "", "", "", ", (n0)-->(n1)", ", (n2)--(n2)") +
			drawn(r, "", "", " WHERE n2.v > 1", " WHERE n0.v <> 2 AND r2.w > 0", " WHERE n0 <> n2", " WHERE n1 <> n2 AND n0 <> n1",
				" WHERE (n1)-[:Y]->(:B)")
		result := drawn(r, "count(*)", "count(n1), count(r1)", "n0.v, count(*)", "n1.k, count(n2)",
			"sum(n2.v), avg(n2.k), count(n2.v), min(n2.k), count(DISTINCT n2)",
			"n0.v, sum(n0.k / 4.0), round(avg(n0.k / 4.0), 7)", "sum(duration({days: 1})), sum(2)")
		if query := match + " RETURN " + result; m.plans(query, "CountPaths") {
			if m.Workers = nil; i%2 == 0 {
				m.Workers = &exec.Workers{Limit: 2, Rows: 1}
			}
			m.same(drawn(r, "", "", "PROFILE ")+query, match+" WITH * SKIP 0 RETURN "+result)
			counted++
		}
	}
	if counted < 60 {
		t.Errorf("only %d patterns were counted", counted)
	}
}

func TestCountingPathsTakesNoTimeInTheirNumber(t *testing.T) {
	m := newTangle(t, 10, 0)
	m.answer("MATCH (a {k: 0}), (b {k: 1}) UNWIND range(1, 2000) AS i UNWIND split('P Q R S T U', ' ') AS t CREATE (a)-[:$(t)]->(b)")
	m.same("MATCH ()-[:P]->()<-[:P]-()-[:P]->()<-[:Q]-() RETURN count(*)", "RETURN 2000 * 1999 * 1998 * 2000")
	_, err := m.Run(t.Context(), "MATCH ()-[:P]-()-[:Q]-()-[:R]-()-[:S]-()-[:T]-()-[:U]-() RETURN count(*)", nil)
	if err == nil || !strings.Contains(err.Error(), "too many matches") {
		t.Errorf("a count beyond 64 bits gave %v", err)
	}
}

func TestDisjunctionsOverSeveralNodesStartAtEach(t *testing.T) {
	m, r, split := newTangle(t, 200, 500), rand.New(rand.NewPCG(5, 6)), 0
	m.answer("CREATE INDEX FOR (n:N) ON (n.k)")
	m.answer("CALL db.awaitIndexes()")
	for range 80 {
		match := drawn(r, "", "OPTIONAL ") + "MATCH " +
			drawn(r, randomTree(r, 2), "(n0:N)-[:X|Y*0..3]->(n1)-->(n2:N)", "p = (n0:N)-[*0..2]-(n2:N)<--(n1)")
		where := drawn(r, "n0.k = 7 OR n2.k = 7", "n0.k IN [4, 9] AND n0.v > 1 OR n2.k = 8", "n0.k = 3 OR n1.k = 4 OR n2.k < 6",
			"n0.k = null OR n2.k = 9")
		result := drawn(r, " RETURN n0.k, n1.k, n2.k", " RETURN count(*)", " RETURN DISTINCT n2.k", " RETURN min(n0.k)")
		query := match + " WHERE " + where + result
		if m.same(query, match+" WHERE coalesce("+where+", false)"+result); m.plans(query, "Union") {
			split++
		}
	}
	if split < 30 {
		t.Errorf("only %d patterns were split", split)
	}
}

func TestNodesMatchedOnTheirOwnMakeNoProduct(t *testing.T) {
	m := newTangle(t, 60, 200)
	for _, query := range []string{
		"MATCH (a:A) MATCH (b:N) MATCH (a)-[r:X]->(b) RETURN a.k, r.w, b.k",
		"MATCH (a:A) WHERE a.v > 1 MATCH (b {v: a.v}) MATCH (a)--()--(b) WHERE b.k > 3 MATCH (b)--(c) RETURN a.k, count(c)",
	} {
		m.same(query, strings.ReplaceAll(query, " MATCH", " WITH * SKIP 0 MATCH"))
	}
	if m.plans("MATCH (a:A) MATCH (b:N) MATCH (a)-[r:X]->(b) RETURN a, r, b", "Expand(Into)") {
		t.Error("all pairs of nodes are tried")
	}
}

func classTree(t testing.TB) tangle {
	m := newTangle(t, 1, 0)
	m.answer(`UNWIND range(0, 70) AS i CREATE (c:Class {name: 'c' + i}) WITH collect(c) AS all
		CALL (all) { UNWIND range(1, 70) AS i WITH all[i] AS c, all[i / 4] AS parent CREATE (c)-[:SUBCLASS]->(parent) }
		UNWIND range(1, 16000) AS i WITH i, all[i % 71] AS c CREATE (:Tag {name: 't' + i})-[:TYPE]->(c)`)
	return m
}

func TestAWalkDownATreeStartsAtTheClass(t *testing.T) {
	const query = "MATCH (t:Tag)-[:TYPE|SUBCLASS*0..]->(c:Class) WHERE t.name = $n OR c.name = $n RETURN t"
	if !classTree(t).plans(query, "Union") {
		t.Error("the walks from all tags are tried")
	}
}

// BenchmarkTagsOfAClass is the opening of LDBC's interactive query 12, with the disjunction split and hidden.
func BenchmarkTagsOfAClass(b *testing.B) {
	m := classTree(b)
	for name, where := range map[string]string{"split": "", "hidden": "coalesce"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				m.result("MATCH (t:Tag)-[:TYPE|SUBCLASS*0..]->(c:Class) WHERE " + where +
					"(t.name = 'c9' OR c.name = 'c9') RETURN collect(t.name)")
			}
		})
	}
}

func TestCountedPairsEqualEnumeratedOnes(t *testing.T) {
	m, r, counted := newTangle(t, 100, 900), rand.New(rand.NewPCG(7, 8)), 0
	m.answer("MATCH (n) SET n.x = [0, 0.0, -0.0, 1, true, false, 'a', '', [1], [2], date('2020-01-01'), null][n.k % 12]")
	m.answer("CREATE INDEX FOR (n:N) ON (n.v)")
	m.answer("CALL db.awaitIndexes()")
	for i := range 150 {
		match := drawn(r, "", "", "OPTIONAL ", "UNWIND [1, 2] AS x ") + "MATCH " + randomTree(r, 2+r.IntN(2)) +
			drawn(r, "", "", "", ", (n0)-->(n1)", ", (n2)--(n2)") +
			drawn(r, "", "", " WHERE n0.v < n2.v", " WHERE n0.x = n2.x AND n1.v > 1", " WHERE n0 <> n2 AND r2.w > 0",
				" WHERE id(n0) < id(n2)", " WHERE n0.v = 1 OR n0.v = n2.v", " WHERE any(n1 IN [n0] WHERE n1.v = n2.v)")
		result := drawn(r, "count(n2)", "n0.v, n2.v, count(*)", "n0.v, n1.v, count(n2)", "n0, sum(n2.v), max(n2.k)",
			"valueType(n0.x), toStringOrNull(n2.x), n2.x = [1], sum(n2.v)", "n0.none, n2.none, count(*)",
			"labels(n0), count(DISTINCT n2.v), count(*)", "sum(CASE n0.v WHEN 1 THEN n2.v ELSE n0.k END)",
			"toStringOrNull(n2.x), n2.v, count(*)")
		if query := match + " RETURN " + result; m.plans(query, "CountPaths") {
			if m.Workers = nil; i%2 == 0 {
				m.Workers = &exec.Workers{Limit: 2, Rows: 1}
			}
			m.same(drawn(r, "", "", "PROFILE ")+query, match+" WITH * SKIP 0 RETURN "+result)
			counted++
		}
	}
	if counted < 25 {
		t.Errorf("only %d patterns were counted", counted)
	}
}

func TestCountedPairsWithManyDistinctValues(t *testing.T) {
	m := newTangle(t, 7000, 0)
	m.answer(`MATCH (n) SET n.k = n.k % 6000 WITH collect(n) AS all UNWIND range(0, 27999) AS i
		WITH all[i / 4] AS a, all[i * 31 % 6997] AS b CREATE (a)-[:X]->(b)`)
	const match, result = "MATCH (a)-->(c)-->()-->() WHERE a.k < c.k ", "RETURN a.v, sum(c.k), count(*)"
	if m.same(match+result, match+"WITH * SKIP 0 "+result); !m.plans(match+result, "CountPaths") {
		t.Error("the pattern was enumerated")
	}
	if m.plans("MATCH (a)-->()-->(c) WHERE a.k < c.k RETURN sum(c.k - a.k)", "CountPaths") {
		t.Error("nodes that all differ were classified, which is slower than enumerating")
	}
}

func TestCountedChainsEqualEnumeratedOnes(t *testing.T) {
	m, r, counted := newTangle(t, 100, 500), rand.New(rand.NewPCG(9, 10)), 0
	for range 80 {
		match := "MATCH p = (a)" + drawn(r, "-[*2]->", "-[*1..2]-", "<-[:X*..3]-", "-[:X*2..3]-", "-[:X]->{1,2}", "-[*0..2]->",
			"-[*2 {w: 1}]->", "-[:Y*1..2]->()<-[:X*1..2]-", "-[*1..2]->(:A)<--") + drawn(r, "(b)", "(b:A)") +
			drawn(r, "", "", "", " WHERE a <> b", " WHERE a.v < b.v", " WHERE all(n IN nodes(p) WHERE n.v > 1)",
				" WHERE all(x IN relationships(p) WHERE x.w > 0)", " WHERE length(p) = 2")
		result := " RETURN " + drawn(r, "count(p)", "b.v, count(p)", "a.v, sum(b.v)", "length(p), count(p)")
		if m.same(match+result, match+" WITH * SKIP 0"+result); m.plans(match+result, "CountPaths") {
			counted++
		}
	}
	if counted < 15 {
		t.Errorf("only %d patterns were counted", counted)
	}
}

func TestCountedRowsKeepTheirOrderOnSeveralWorkers(t *testing.T) {
	m := newTangle(t, 3000, 0)
	m.answer("CREATE INDEX FOR (n:N) ON (n.k)")
	m.answer("CALL db.awaitIndexes()")
	m.answer(`MATCH (n) SET n.g = n.k / 100 * 3 + n.k * n.k % 5 WITH collect(n) AS all UNWIND range(0, 23999) AS i
		WITH all[i / 8] AS a, all[i * i % 2999] AS b CREATE (a)-[:X]->(b)`)
	for _, query := range []string{
		"MATCH (a)-->(b)-->(c) RETURN a.g, c.g, count(*)",
		"MATCH (a:N)-->(b)-->(c) WHERE a.k > 1500 RETURN a.g, c.v, count(*)",
		"MATCH (a)-->(b)-->(c) RETURN c.g, count(*)",
		"MATCH (a)-->(b)-->(c) RETURN a.g, sum(c.v), avg(c.v)",
	} {
		m.Workers = nil
		text := func() (rows []string) {
			for _, row := range m.result(query).Rows {
				rows = append(rows, fn.Inspect(graph.List(row)))
			}
			return rows
		}
		want := text()
		m.Workers = &exec.Workers{Limit: 3, Rows: 1}
		if same := slices.Equal(text(), want); !same || m.Workers.Helped() == 0 || !m.plans(query, "CountPaths") {
			t.Errorf("%s: same order %v, %d parallel runs", query, same, m.Workers.Helped())
		}
	}
}

func TestCountedPathsWhereTypesImplyLabels(t *testing.T) {
	m := newTangle(t, 300, 2400)
	for _, change := range []string{
		"CREATE (:Other)-[:Z]->(:Other)", "MATCH (n {k: 290}) CREATE (n)-[:X]->(:Other)",
		"MATCH (n {k: 280}) CREATE (n)<-[:Y]-(:Other)",
	} {
		m.answer(change)
		for _, rel := range []string{"-[:X]->", "<-[:Y]-", "-[:X]-", "-[:Y]-", "-[:X|Y]->", "-->"} {
			match := "MATCH (:N)" + rel + "(b)" + rel + "(:N) "
			query := match + "RETURN b.v, count(*)"
			if m.same(query, match+"WITH * SKIP 0 RETURN b.v, count(*)"); !m.plans(query, "CountPaths") {
				t.Errorf("%s was enumerated", query)
			}
		}
	}
}

func TestConditionsOnTwoUniqueValuesAreCounted(t *testing.T) {
	m, r, sieved := newTangle(t, 200, 1800), rand.New(rand.NewPCG(11, 12)), 0
	for range 60 {
		match := "MATCH " + randomTree(r, 2+r.IntN(2)) + " WHERE " + drawn(r, "n0.k < n2.k", "id(n0) <= id(n2)",
			"n0.k + n0.v > n2.k AND n0.v <> n2.v", "toString(n0.k) < toString(n2.k)", "any(x IN [n0] WHERE x.k < n2.k)")
		result := " RETURN " + drawn(r, "count(n1)", "n0.v, count(n2)", "sum(n0.k)")
		if m.same(match+result, match+" WITH * SKIP 0"+result); m.plans(match+result, "CountPaths") && !m.plans(match+result, "Filter") {
			sieved++
		}
	}
	if sieved < 10 {
		t.Errorf("only %d patterns were counted without rows", sieved)
	}
	const match, divides = "MATCH (a)-[:X]->()-[:Y]->(c) WHERE ", "3 / (a.k - c.k) > 0 RETURN count(*)"
	m.same(match+"a <> c AND "+divides, match+"a.k - c.k IN [1, 2, 3] WITH * SKIP 0 RETURN count(*)")
	if _, err := m.Run(t.Context(), match+divides, nil); err == nil || !m.plans(match+"a <> c AND "+divides, "CountPaths") {
		t.Errorf("a division by zero in a counted pattern: %v", err)
	}
}

func TestCountsFollowChangesOfDegreesAndLoops(t *testing.T) {
	m := newTangle(t, 1500, 4000)
	for _, change := range []string{
		"RETURN 1", "MATCH (n) WHERE n.k % 97 = 0 CREATE (n)-[:X]->(n)", "MATCH (n)-[r]->(n) WHERE n.k % 41 = 0 DELETE r",
		"MATCH (a {k: 5}), (b) WHERE b.k < 600 CREATE (a)-[:X]->(b), (b)-[:Y]->(b)", "MATCH (a {k: 5}) DETACH DELETE a",
	} {
		m.answer(change)
		for _, match := range []string{"MATCH ()-->(b)-->() ", "MATCH ()-[:X]-(b)-[:X]->() ", "MATCH ()-[:Y]-(b)<--() "} {
			m.same(match+"RETURN b.v, count(*)", match+"WITH * SKIP 0 RETURN b.v, count(*)")
		}
	}
}

func TestScatteredColumnsEqualRows(t *testing.T) {
	m := newTangle(t, 5000, 0)
	m.answer(`MATCH (n) WITH collect(n) AS all UNWIND range(0, 29999) AS i
		WITH all[i / 100] AS a, all[i * i % 4999] AS b CREATE (a)-[:X]->(b)`)
	for _, change := range []string{
		"RETURN 1", "MATCH (n) WHERE n.k % 1700 < 9 SET n.k = -n.k", "MATCH (n) WHERE n.k % 400 = 1 SET n.k = 0.5",
		"MATCH (n) SET n.k = CASE WHEN n.k % 300 > 0 THEN n.k + 1 END",
	} {
		m.answer(change)
		const query = "MATCH (a) WITH a MATCH (a)-->(b) RETURN sum(b.k), count(b.k), sum(b.v)"
		m.same(query, "PROFILE "+query) // which reads row by row
	}
}
