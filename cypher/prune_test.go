package cypher_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"graticule/cypher"
	"graticule/graph"
)

// rewritten is a database and its copy, which runs clause by clause, has no indexes and enumerates every path.
type rewritten struct {
	t           *testing.T
	fast, plain *database
	*rand.Rand
}

func newRewritten(t *testing.T, seed uint64) rewritten {
	d := rewritten{t, newDatabase(t), newDatabase(t), rand.New(rand.NewPCG(seed, 41))}
	d.plain.Engine.Stepwise()
	return d
}

func (d rewritten) pick(choices ...string) string { return choices[d.IntN(len(choices))] }

func mustRun(t *testing.T, d *database, query string) string {
	t.Helper()
	rows, _, err := d.run(query, nil)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return rows
}

// agree runs a statement on both. Rows are compared in order if it has ORDER BY.
func (d rewritten) agree(query string) {
	d.t.Helper()
	got, want := strings.Split(mustRun(d.t, d.fast, query), "; "), strings.Split(mustRun(d.t, d.plain, query), "; ")
	if !strings.Contains(query, "ORDER BY") {
		slices.Sort(got)
		slices.Sort(want)
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("%s\n gives %v\n want  %v\n plan %s", query, got, want, plan(d.fast.explain(query)))
	}
}

// walkQuery makes a query of which only the ends of a variable-length relationship matter.
func (d rewritten) walkQuery() string {
	least := d.IntN(5)
	most := fmt.Sprint(least + d.IntN(4-least/2))
	if d.IntN(5) == 0 {
		most = ""
	}
	left, right, _ := strings.Cut(d.pick("- ->", "- ->", "<- -", "- -"), " ")
	types := d.pick("", ":R", ":R|Q")
	if most == "" {
		types = ":Q" // of which there are few enough to enumerate
	}
	walk, lists := fmt.Sprintf("%s[rs%s*%d..%s]%s", left, types, least, most, right), true
	if d.IntN(4) == 0 && most != "0" {
		where := d.pick("", " WHERE y.w > 0", " WHERE x.w <= y.w", " WHERE rs.w > 0", " WHERE rs.w <> x.w")
		walk, lists = fmt.Sprintf("((x)%s[rs%s]%s(y)%s){%d,%s}", left, types, right, where, least, most), false
	}
	where := d.pick("", "", "all(n IN nodes(p) WHERE n.w > 0)", "none(r IN relationships(p) WHERE r.w = 0)",
		"NOT any(n IN nodes(p) WHERE n.w < a.w)", "all(r IN rs WHERE r.w >= a.w)", "all(n IN nodes(p) WHERE n.w <= b.w)",
		"NOT c IN nodes(p)", "all(r IN relationships(p) WHERE r.w <> c.w) AND a <> b", "length(p) <> 3")
	if where != "" {
		where = " WHERE " + where
	}
	path := "p = " + d.pick("(a)", "(a:S)", "(a {i: 0})", "(a:S)-[:R]->()", "(a:S)-[:T]-()") + walk +
		d.pick("(b)", "(b)", "(b:S)", "(b {i: 1})", "()-[:T]->(b)", "()-[:R]->(b:S)")
	before := "MATCH (c {i: 2}) " + d.pick("", "", "MATCH (a:S), (b) WHERE b.i < 4 WITH a, b, c ")
	shortest := "min(length(p))"
	if lists && d.IntN(2) == 0 {
		shortest = "min(size(rs))"
	}
	match := before + d.pick("", "", "OPTIONAL ") + "MATCH " + path + where
	return d.pick(
		match+" RETURN DISTINCT a.i, b.i",
		match+" RETURN a.i, b.i, "+shortest,
		match+" RETURN a.i, count(DISTINCT b), "+shortest,
		match+" WITH a, b MATCH (b)-[:T]-(z) RETURN DISTINCT a.i, z.i",
		match+" UNWIND [1, 2] AS k RETURN k, a.i, collect(DISTINCT b.i)[0] IS NULL, max(b.i)",
		match+" WITH * RETURN a.i, count(*)",
		match+" RETURN [r IN rs | startNode(r).i], [n IN nodes(p) | n.i]",
		match+" RETURN a.i AS i, b.i AS k UNION RETURN 0 AS i, 0 AS k",
		"MATCH (c {i: 2}), (a:S), (b) WHERE EXISTS { MATCH "+path+where+" } RETURN a.i, b.i",
		"MATCH (c {i: 2}), (a:S) RETURN a.i, EXISTS { MATCH "+path+where+" MATCH (b)-[:T]->() }",
	)
}

func TestPruningKeepsTrailSemantics(t *testing.T) {
	for seed := range uint64(10) {
		d := newRewritten(t, seed)
		n := 4 + d.IntN(14)
		var parts []string
		for i := range n {
			parts = append(parts, fmt.Sprintf("(n%d%s {i: %d, w: %d})", i, d.pick("", "", ":S"), i, min(d.IntN(5), 2)))
		}
		for k := range 2*n + 4 {
			typ := d.pick("R", "R", "R", "T")
			if k < 9 {
				typ = "Q"
			}
			parts = append(parts, fmt.Sprintf("(n%d)-[:%s {w: %d}]->(n%d)", d.IntN(n), typ, min(d.IntN(5), 2), d.IntN(n)))
		}
		d.agree("CREATE " + strings.Join(parts, ", "))
		for range 60 {
			d.agree(d.walkQuery())
		}
	}
}

// rowsMade returns how many rows all operators of a plan made.
func rowsMade(o *cypher.PlanNode) int64 {
	rows, _ := o.Arguments.Get("Rows")
	n := rows.AsInt()
	for _, child := range o.Children {
		n += rowsMade(child)
	}
	return n
}

func profiledRows(t *testing.T, d *database, query string, params *graph.Map) int64 {
	t.Helper()
	r, err := d.Run(t.Context(), "PROFILE "+query, params)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return rowsMade(r.Plan)
}

// Enumerating any of these would take longer than a test may.
func TestEndsOfLongWalksAreFoundQuickly(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "UNWIND range(0, 39) AS i CREATE (:V {id: i, ok: true})")
	mustRun(t, d, "MATCH (a:V), (b:V) WHERE (b.id - a.id + 40) % 40 IN [1, 3, 5, 9, 13, 21, 35, 37] CREATE (a)-[:E]->(b)")
	mustRun(t, d, "MATCH (a:V {id: 0}) CREATE (a)-[:E]->(:Leaf), (:Alone)")
	const from, ends = "MATCH p = (a:V {id: 0})", " RETURN count(DISTINCT b)"
	for query, want := range map[string]string{
		from + "-[:E*1..20]->(b)" + ends:                                                         "41",
		from + "-[:E*2..]->(b)" + ends:                                                           "41",
		from + "-[:E*15]->(b)" + ends:                                                            "21", // each step changes the parity
		from + "-[:E*3..20]-(b)" + ends:                                                          "41",
		from + "-[:E*..20]->(b) WHERE all(n IN nodes(p) WHERE n.ok)" + ends:                      "40",
		from + "-[:E*..20]->(b) WHERE all(n IN nodes(p) WHERE n.ok = a.ok)" + ends:               "40",
		from + "-[:E*..20]->(b) WHERE none(r IN relationships(p) WHERE r.x IS NOT NULL)" + ends:  "41",
		from + "((x)-[r:E]->(y) WHERE y.ok){2,20}(b)" + ends:                                     "40",
		from + "-[:E*..20]->(m) MATCH (m)-[:E]->(b:Leaf)" + ends:                                 "1",
		from + "-[:E*4..20]->(b) WITH b, min(length(p)) AS d RETURN min(d), max(d)":              "4, 5",
		"MATCH (a:V {id: 0}), (b:Alone) RETURN EXISTS { (a)-[*]-(b) }, (a)-[*2..]->(b) OR false": "false, false",
	} {
		if got := mustRun(t, d, query); got != want {
			t.Errorf("%s gives %s, want %s", query, got, want)
		}
	}
}

func TestDenseNodesAreNotExpandedTowardsKeys(t *testing.T) {
	d := newRewritten(t, 1)
	for _, schema := range []string{
		"CREATE CONSTRAINT FOR (n:Item) REQUIRE n.id IS UNIQUE", "CREATE INDEX FOR (n:Item) ON (n.k)",
		"CREATE INDEX FOR ()-[r:HAS]-() ON (r.at)",
	} {
		mustRun(t, d.fast, schema)
	}
	d.agree("CREATE (h {hub: 1}), (g {hub: 2})-[:HAS {at: 3}]->(g) WITH h, g UNWIND range(1, 600) AS i " +
		"CREATE (h)-[:HAS {at: i}]->(n:Item {id: i, k: i / 3}) " +
		"FOREACH (x IN range(1, i % 3) | CREATE (n)-[:HAS {at: i}]->(g))")
	mustRun(t, d.fast, "CALL db.awaitIndexes()")
	const hubs = "MATCH (h) WHERE h.hub > 0 WITH collect(h) AS hubs UNWIND hubs AS h UNWIND range(1, 20) AS i "
	scan := profiledRows(t, d.fast, hubs+"RETURN count(*)", nil)
	for _, clause := range []string{
		"MATCH (h)-[r:HAS]-(n:Item {id: i})", "OPTIONAL MATCH (h)-[r:HAS]->(n:Item {id: i})",
		"MATCH (h)<-[r]-(n:Item) WHERE n.k = i", "MATCH (h)-[r]-(n:Item) WHERE n.id IN [i, i + 1, i]",
		"MATCH (h)-[r]-(n:Item) WHERE i <= n.k < i + 2", "MATCH (h)-[r:HAS {at: i}]-(n)",
		"MATCH (h)-[r]-(n) WHERE id(n) = i", "CALL (h, i) { MATCH (h)-[r:HAS]-(n:Item {id: i}) RETURN r, n }",
		"MATCH (h)-[r]-(n:Item {id: i})-[q]-(:Item)",
	} {
		query := hubs + clause + " RETURN h.hub, i, r.at, n.id"
		d.agree(query)
		if rows := profiledRows(t, d.fast, query, nil) - scan; rows > 2000 {
			t.Errorf("%s makes %d rows", clause, rows)
		}
	}
	d.agree(hubs + "MERGE (h)-[r:HAS]-(n:Item {id: i * 3 + 1}) RETURN h.hub, n.id, r.at")
	d.agree(hubs + "MERGE (h)-[:HAS]->(n:Item {id: 1000 * h.hub + i % 5}) RETURN h.hub, n.id")
	d.agree("MATCH (n:Item) RETURN count(*)")
}

func TestOrderedGroupsStopAtTheLimit(t *testing.T) {
	d := newRewritten(t, 1)
	mustRun(t, d.fast, "CREATE INDEX FOR (p:Post) ON (p.at)")
	d.agree("UNWIND range(1, 3000) AS i CREATE (p:Post {id: i, at: CASE WHEN i > 4 THEN i * 7 % 1500 END}) " +
		"FOREACH (k IN range(1, i % 4) | CREATE (p)<-[:LIKES]-(:User {k: k}))")
	d.agree("MATCH (p:Post) WHERE p.id % 5 = 0 AND p.at < 4 SET p.at = p.at + 0.5")
	mustRun(t, d.fast, "CALL db.awaitIndexes()")
	const liked = "MATCH (p:Post)<-[:LIKES]-(u) WHERE p.at > 0 "
	for _, query := range []string{
		liked + "RETURN p.at, count(u) ORDER BY p.at LIMIT 10",
		liked + "RETURN p.at AS at, u.k, count(*), sum(p.id) ORDER BY at DESC, u.k SKIP 3 LIMIT 7",
		liked + "WITH p, count(DISTINCT u.k) AS n RETURN p.id, n ORDER BY p.at, n, p.id LIMIT 9",
		liked + "WITH p.at AS at, count(*) AS n WHERE n > 3 RETURN at, n ORDER BY at LIMIT 5",
		"MATCH (p:Post) OPTIONAL MATCH (p)<-[:LIKES]-(u) WITH p, size(collect(u)) AS n " +
			"RETURN p.at, p.id, n ORDER BY p.at, p.id LIMIT 10",
		"MATCH (p:Post) WHERE p.at IS NOT NULL WITH p.at AS at, max(p.id) AS m ORDER BY at DESC LIMIT 4 RETURN at, m",
	} {
		d.agree(query)
		if rows := profiledRows(t, d.fast, query, nil); rows > 1000 {
			t.Errorf("%s makes %d rows: %s", query, rows, plan(d.fast.explain(query)))
		}
	}
	d.agree("MATCH (p:Post) RETURN p.at, count(*) ORDER BY p.at DESC LIMIT 3") // null comes first
	d.agree(liked + "RETURN p.at, count(u) AS n ORDER BY n DESC, p.at LIMIT 3")
	d.agree(liked + "RETURN u.k, min(p.at) AS at ORDER BY at, u.k LIMIT 2")
}

func TestLaterClausesGiveTheStart(t *testing.T) {
	d := newRewritten(t, 1)
	mustRun(t, d.fast, "CREATE CONSTRAINT FOR (n:V) REQUIRE n.id IS UNIQUE")
	d.agree("UNWIND range(0, 299) AS i CREATE (:V {id: i, w: i % 3})")
	d.agree("MATCH (a:V) UNWIND [a.id, (a.id + 1) % 300, a.id * 7 % 300] AS id MATCH (b:V {id: id}) CREATE (a)-[:R]->(b)")
	for _, clauses := range []string{
		"MATCH (a:V) MATCH (a)-[:R]->(b:V {id: 7})",
		"MATCH (a:V)-[:R]-(m) MATCH (m)-[:R]-(b:V) WHERE b.id = 7", // which may use one relationship twice
		"MATCH (a:V)-[:R]-()-[:R]-(m) MATCH (m)-[:R*1..2]->(b:V {id: 7})",
		"MATCH (a:V)-[:R]-(m) MATCH (m)-[:R]-(k) MATCH (k)--(a), (k)--(b:V {id: 7})",
	} {
		for _, result := range []string{" RETURN a.id, b.id", " RETURN DISTINCT a.id", " RETURN count(*)"} {
			d.agree(clauses + result)
			if rows := profiledRows(t, d.fast, clauses+result, nil); rows > 3000 || rows > 100 && len(clauses) < 50 {
				t.Errorf("%s makes %d rows", clauses+result, rows)
			}
		}
	}
	d.agree("MATCH (a:V)-[r]->() MATCH ()-[r]->(b:V {id: 7}) RETURN a.id")
	d.agree("MATCH (a:V {id: 1})-->(m) WHERE m.w > 0 MATCH (m)-->(b:V {id: 2}) WHERE 6 / m.w > 0 RETURN m.id")
	d.agree("MATCH (a:V)-->(m) WITH DISTINCT m RETURN m.id ORDER BY m.id DESC LIMIT 3")
}

func TestWalksWithinARareLabelAreNotTakenForSelective(t *testing.T) {
	d := newRewritten(t, 1)
	d.agree("UNWIND range(0, 39) AS i CREATE (t:Tag {id: i}) WITH collect(t) AS tags " +
		"FOREACH (i IN range(1, 39) | FOREACH (t IN [tags[i]] | FOREACH (up IN [tags[(i - 1) / 3]] | CREATE (t)-[:IN]->(up)))) " +
		"WITH tags UNWIND range(0, 1999) AS i WITH i, tags[i % 40] AS t CREATE (:Post {name: 'n' + i})-[:HAS]->(t)")
	for _, walk := range []string{"<-[:IN]-{0,2}", "((x)<-[:IN]-(y) WHERE x.id < y.id){0,2}"} {
		query := "MATCH (p:Post)-[:HAS]->(:Tag)-[:IN]-(t:Tag) WHERE p.name = 'n7' MATCH (t)" + walk +
			"(u:Tag) WHERE u.id <> 2 RETURN count(u)"
		d.agree(query)
		if rows := profiledRows(t, d.fast, query, nil); rows > 5000 {
			t.Errorf("%s makes %d rows, more than one pass over the posts", query, rows)
		}
	}
}

func TestPlansFollowTheLengthOfAList(t *testing.T) {
	d := newRewritten(t, 1)
	mustRun(t, d.fast, "CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.id IS UNIQUE")
	d.agree("CREATE (a:A) WITH a UNWIND range(1, 2000) AS i CREATE (t:Tag {id: i})<-[:HAS]-(p:Post) " +
		"FOREACH (x IN CASE WHEN i % 50 = 0 THEN [1] ELSE [] END | CREATE (a)-[:WROTE]->(p))")
	const query = "WITH range(1, $n) AS ids MATCH (:A)-[:WROTE]->(:Post)-[:HAS]->(t:Tag) WHERE t.id IN ids RETURN count(*)"
	for _, c := range [][2]int64{{2, 20}, {2000, 300}, {2, 20}} {
		params := &graph.Map{}
		params.Put("n", graph.Int(c[0]))
		if rows := profiledRows(t, d.fast, query, params); rows > c[1] {
			t.Errorf("a list of %d makes %d rows", c[0], rows)
		}
	}
	for _, list := range []string{"collect(t.id)", "collect(t.id) + [null]", "collect(t.id * 1.0)", "collect(t)"} {
		held := "MATCH (t:Tag) WHERE t.id % 3 = 0 WITH " + list + " AS l MATCH (t:Tag) "
		got := mustRun(t, d.fast, held+"RETURN t.id IN l AS a, t IN l AS b, t.x IN l AS c, count(*) ORDER BY a, b")
		want := mustRun(t, d.fast, held+"RETURN t.id IN l[0..] AS a, t IN l[0..] AS b, "+
			"t.x IN l[0..] AS c, count(*) ORDER BY a, b")
		if got != want {
			t.Errorf("IN %s gives %s, want %s", list, got, want)
		}
	}
}

func TestSearchesFromManyStartsFindTheSameEnds(t *testing.T) {
	for seed := range uint64(12) {
		d := newRewritten(t, seed)
		n := 6 + d.IntN(14)
		var parts []string
		for i := range n {
			parts = append(parts, fmt.Sprintf("(n%d%s {i: %d, w: %d})", i, d.pick("", ":S"), i, d.IntN(3)))
		}
		for k := range n + 4 {
			typ := []string{"R", "R", "T"}[k%3]
			parts = append(parts, fmt.Sprintf("(n%d)-[:%s {w: %d}]->(n%d)", d.IntN(n), typ, d.IntN(3), d.IntN(n)))
		}
		d.agree("CREATE " + strings.Join(parts, ", "))
		for range 60 {
			left, right, _ := strings.Cut(d.pick("- ->", "<- -", "- -"), " ")
			match := fmt.Sprintf("MATCH %s%s[rs:R*%s..%s%s]%s(b%s) %s",
				d.pick("(a:S)", "(a)", "(:S)-[:T]-(a)"), left, d.pick("0", "1"), d.pick("1", "2", "3", "5", ""),
				d.pick("", "", " {w: a.w}"), right, d.pick("", "", " {w: a.w}", " {w: c}"),
				d.pick("", "", "WHERE a.w <> c", "WHERE b.w > a.w", "WHERE all(r IN rs WHERE r.w <> c)",
					"WHERE all(r IN rs WHERE r.w >= a.w)"))
			d.agree("UNWIND [0, 1, 1] AS c " + d.pick(
				match+" RETURN DISTINCT c, b.i",
				match+" RETURN c, count(DISTINCT b)",
				"CALL (c) { "+match+" RETURN DISTINCT b } RETURN c, b.i",
				"RETURN c, COUNT { "+match+" RETURN DISTINCT b }",
			))
		}
	}
}

func TestSearchesFromManyStartsShareTheirWork(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "UNWIND range(0, 499) AS i CREATE (:V {id: i})")
	mustRun(t, d, "MATCH (a:V), (b:V) WHERE b.id IN [(a.id + 1) % 500, a.id * 7 % 500] CREATE (a)-[:E]->(b)")
	for _, bounds := range []string{"1..", "1..12"} {
		if rows := profiledRows(t, d, "MATCH (:V)-[:E*"+bounds+"]->(b) RETURN count(DISTINCT b)", nil); rows > 20_000 {
			t.Errorf("*%s makes %d rows", bounds, rows)
		}
	}
}

func TestAnOrderIsNotReadForARareValueOfAnotherNode(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "CREATE INDEX FOR (n:Post) ON (n.rank)")
	mustRun(t, d, "UNWIND range(1, 20000) AS i CREATE (:User {name: 'n' + i})-[:LIKES]->(:Post {rank: i})")
	mustRun(t, d, "CALL db.awaitIndexes()")
	query := "MATCH (u:User {name: 'n7'})-[:LIKES]->(p:Post) RETURN p.rank ORDER BY p.rank DESC LIMIT 1"
	if p := plan(d.explain(query)); strings.Contains(p, "NodeIndexScan") {
		t.Errorf("the plan is %s", p)
	}
}

func TestDroppingRevisitsKeepsTheRows(t *testing.T) {
	for seed := range uint64(10) {
		d := newRewritten(t, seed)
		n := 5 + d.IntN(8)
		var parts []string
		for i := range n {
			parts = append(parts, fmt.Sprintf("(n%d%s {i: %d, w: %d})", i, d.pick("", ":S"), i, d.IntN(3)))
		}
		for k := range 2*n + 4 {
			typ := []string{"R", "T", "Q"}[k%3]
			parts = append(parts, fmt.Sprintf("(n%d)-[:%s {w: %d}]->(n%d)", d.IntN(n), typ, d.IntN(3), d.IntN(n)))
		}
		d.agree("CREATE " + strings.Join(parts, ", "))
		hop := func(name, earlier string) string {
			left, right, _ := strings.Cut(d.pick("- ->", "<- -", "- -"), " ")
			typ := d.pick(":R", ":T", ":Q", ":R|T")
			if d.IntN(6) == 0 {
				return fmt.Sprintf("(()%s[%s]%s(%sy) WHERE %[4]sy.w <> %s){1,2}", left, typ, right, name, d.pick("0", "k", earlier))
			}
			if d.IntN(6) == 0 {
				return left + "[" + name + typ + " {w: " + earlier + "}]" + right
			}
			return left + "[" + name + typ + "]" + right + d.pick("", "", "", "{0,2}", "{1,2}", "{1,3}", "{2}")
		}
		next := func(node string) string { return d.pick("("+node+")", "("+node+")", "("+node+") MATCH ("+node+")") }
		for range 80 {
			match := "MATCH " + d.pick("(a)", "(a:S)") + hop("p", "k") + next("b") + hop("q", "a.w") + next("c") +
				hop("r", d.pick("a.w", "b.w")) + d.pick("(e)", "(e:S)", "(e {w: a.w})", "(e {w: k})", "(a) MATCH (e {i: 0})") +
				d.pick("", "", "", " WHERE a.w <> e.w", " WHERE b.w > k", " WHERE (a)-[:T]->(e)", " WHERE b <> c")
			d.agree("UNWIND [0, 1, 1] AS k " + d.pick(
				match+" RETURN DISTINCT k, e.i",
				match+" RETURN DISTINCT e.i ORDER BY e.i LIMIT 3",
				match+" RETURN DISTINCT b.i, e.i",
				match+" RETURN k, count(DISTINCT e), min(c.i)",
				match+" RETURN k, count(e)",
				"CALL (k) { "+match+" RETURN DISTINCT e } RETURN k, e.i",
			))
		}
	}
}

func TestAPatternGoesOnOnceFromEachNode(t *testing.T) {
	d := newDatabase(t)
	mustRun(t, d, "CREATE (hub:Person {id: -1}) WITH hub UNWIND range(0, 499) AS i "+
		"CREATE (hub)<-[:BY]-(:Post {id: i}), (hub)-[:KNOWS]->(:Person {id: i})<-[:BY]-(:Post {id: 500 + i})")
	for _, query := range []string{
		"MATCH (:Post)-[:BY]->(a)((x)-[:KNOWS]->(y) WHERE y.id <> 2){1,2}(b) RETURN count(DISTINCT b)",
		"MATCH (:Post)-[:BY]->(a) MATCH (a)-[:KNOWS]-{0,2}(b) MATCH (b)<-[:BY]-(p) RETURN DISTINCT p.id",
	} {
		if rows := profiledRows(t, d, query, nil); rows > 20_000 {
			t.Errorf("%s makes %d rows", query, rows)
		}
	}
}
