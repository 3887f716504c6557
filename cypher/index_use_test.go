package cypher_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"graticule/cypher"
	"graticule/cypher/fn"
	"graticule/internal/testing/testseed"
)

// TestIndexesChangeNoAnswer asks the same of a graph before and after it has
// indexes, and while it changes.
func TestIndexesChangeNoAnswer(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 2))
	plain, indexed := newDatabase(t), newDatabase(t)
	both := func(query string) {
		t.Helper()
		a, err := plain.Run(context.Background(), query, nil)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		b, err := indexed.Run(context.Background(), query, nil)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		if x, y := texts(a), texts(b); !slices.Equal(x, y) {
			t.Errorf("%s\nwithout an index %v\nwith one         %v\nplan %s", query, x, y, plan(indexed.explain(query)))
		}
	}
	for _, x := range []string{
		"CREATE TEXT INDEX FOR (n:A) ON (n.s)", "CREATE TEXT INDEX FOR ()-[r:R]-() ON (r.s)", "CREATE POINT INDEX FOR (n:A) ON (n.p)", "CREATE POINT INDEX FOR ()-[r:R]-() ON (r.p)",
		"CREATE INDEX FOR (n:A) ON (n.v)", "CREATE INDEX FOR ()-[r:R]-() ON (r.v)",
	} {
		if _, err := indexed.Run(context.Background(), x, nil); err != nil {
			t.Fatal(err)
		}
	}
	word := func() string {
		parts := []string{"ab", "abc", "é", "x", "€uro", "", "bc", "a"}
		var s string
		for range r.IntN(6) {
			s += parts[r.IntN(len(parts))]
		}
		return "'" + s + "'"
	}
	coordinate := func(most float64) float64 { return float64(r.IntN(int(most)*2*4))/4 - most }
	point := func() string {
		switch r.IntN(4) {
		case 0:
			return fmt.Sprintf("point({longitude: %v, latitude: %v})", coordinate(180), coordinate(90))
		case 1:
			return fmt.Sprintf("point({longitude: %v, latitude: %v, height: %v})", coordinate(180), coordinate(90), coordinate(5000))
		case 2:
			return fmt.Sprintf("point({x: %v, y: %v, z: %v})", coordinate(9), coordinate(9), coordinate(9))
		}
		return fmt.Sprintf("point({x: %v, y: %v})", coordinate(9), coordinate(9))
	}
	props := func() string {
		s := word()
		if r.IntN(20) == 0 {
			s = fmt.Sprintf("'%sabc'", strings.Repeat("long", 300))
		}
		return fmt.Sprintf("{s: %s, p: %s, v: %d}", []string{s, s, s, "7", "null"}[r.IntN(5)], []string{point(), point(), "null", "'a'"}[r.IntN(4)], r.IntN(9))
	}
	for i := range 200 {
		both(fmt.Sprintf("CREATE (:A:N%d %s)-[:R %s]->(:A %s)", i%3, props(), props(), props()))
	}
	conditions := func(x string) string {
		switch r.IntN(9) {
		case 0:
			return fmt.Sprintf("%s.s CONTAINS %s", x, word())
		case 1:
			return fmt.Sprintf("%s.s ENDS WITH %s", x, word())
		case 2:
			return fmt.Sprintf("%s.s STARTS WITH %s AND %s.s CONTAINS %s", x, word(), x, word())
		case 3:
			return fmt.Sprintf("point.distance(%s.p, %s) < %v", x, point(), []float64{0, 1, 4, 1e5, 3e6, 1e7, 3e7}[r.IntN(7)])
		case 4:
			return fmt.Sprintf("%v >= point.distance(%s, %s.p)", []float64{0, 2, 1e6, 9e6, -1}[r.IntN(5)], point(), x)
		case 5:
			return fmt.Sprintf("point.withinBBox(%s.p, %s, %s)", x, point(), point())
		case 6:
			return fmt.Sprintf("%s.v = %d", x, r.IntN(9))
		case 7:
			return fmt.Sprintf("%s.v > %d AND %s.v <= %d", x, r.IntN(9), x, r.IntN(9))
		}
		return fmt.Sprintf("%s.v IS NOT NULL AND %s.s CONTAINS 'abc'", x, x)
	}
	for range 6 {
		for range 50 {
			both(fmt.Sprintf("MATCH (n:A) WHERE %s RETURN n.v, n.s, n.p", conditions("n")))
			both(fmt.Sprintf("MATCH (a)%s[r:R]%s(b) WHERE %s RETURN r.v, r.s, a.v, b.v", []string{"-", "<-"}[r.IntN(2)], "-", conditions("r")))
		}
		for range 20 {
			both(fmt.Sprintf("MATCH (n:A) WITH n ORDER BY id(n) SKIP %d LIMIT 1 SET n = %s", r.IntN(300), props()))
			both(fmt.Sprintf("MATCH ()-[r:R]->() WITH r ORDER BY id(r) SKIP %d LIMIT 1 SET r += %s", r.IntN(180), props()))
		}
		both(fmt.Sprintf("MATCH (n:A) WITH n ORDER BY id(n) SKIP %d LIMIT 2 DETACH DELETE n", r.IntN(300)))
		both(fmt.Sprintf("MATCH (n:A) WITH n ORDER BY id(n) SKIP %d LIMIT 2 REMOVE n:A", r.IntN(300)))
	}
}

// TestIndexOrderIsThatOfOrderBy compares rows that an index gives in order with sorted ones.
func TestIndexOrderIsThatOfOrderBy(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 3))
	kinds := map[string][]string{
		"i": {"1", "2", "3", "-7", "9223372036854775807", "0"}, "f": {"1", "1.5", "-0.0", "0", "0.0/0.0", "1.0/0.0", "-1.0/0.0", "9007199254740993", "9007199254740992.0"},
		"s": {"'a'", "'B'", "''", "'é'", "'\\uD83D\\uDE00'", "'\\uFFFD'", "'ab'"}, "d": {"date('2024-01-01')", "date('-0001-01-01')", "date('2023-12-31')"},
		"t": {"datetime('2024-01-01T00:00Z')", "datetime('2024-01-01T01:00+02:00')", "datetime('2024-01-01T00:00[Europe/Paris]')"}, "b": {"true", "false"},
		"m": {"1", "'a'", "true", "2.5", "date('2024-01-01')", "time('10:00+01:00')", "localtime('10:00')", "datetime('2024-01-01T00:00Z')"}, "n": {"1", "2", "null"},
		"g": {"1", "1.5", "-0.0", "0", "1.0/0.0", "-1.0/0.0", "9007199254740993", "9007199254740992.0"}, // f without NaN
		"x": {"duration('P1M')", "duration('P40D')", "[1, 2]", "['a']", "point({x: 1, y: 2})", "1", "null", "date('2024-01-01')"},
	}
	plain, indexed := newDatabase(t), newDatabase(t)
	for k := range kinds {
		if _, err := indexed.Run(context.Background(), fmt.Sprintf("CREATE INDEX FOR (n:A) ON (n.%s)", k), nil); err != nil {
			t.Fatal(err)
		}
	}
	both := func(query string) {
		t.Helper()
		a, _, err := plain.run(query, nil)
		b, _, err2 := indexed.run(query, nil)
		// The zeros are equal, so ORDER BY may give them in either order.
		if err != nil || err2 != nil || strings.ReplaceAll(a, "-0.0", "0") != strings.ReplaceAll(b, "-0.0", "0") {
			t.Errorf("%s\nsorted   %s %v\nin order %s %v\nplan %s", query, a, err, b, err2, plan(indexed.explain(query)))
		}
	}
	u := 0
	for range 4 {
		for range 40 {
			var props []string
			for k, vs := range kinds {
				props = append(props, k+": "+vs[r.IntN(len(vs))])
			}
			u++
			both(fmt.Sprintf("CREATE (:A {u: %d, %s})-[:R {i: %d}]->(:B {i: %[3]d})", u, strings.Join(props, ", "), r.IntN(5)))
		}
		for k := range kinds {
			for _, direction := range []string{"", " DESC"} {
				both(fmt.Sprintf("MATCH (n:A) RETURN n.%s AS k ORDER BY k%s", k, direction))
				both(fmt.Sprintf("MATCH (n:A) RETURN n.%s ORDER BY n.%s%s SKIP %d LIMIT %d", k, k, direction, r.IntN(5), r.IntN(50)))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.%s IS NOT NULL RETURN n.%s ORDER BY n.%s%s LIMIT 7", k, k, k, direction))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.%s > %s RETURN n.%s ORDER BY n.%s%s LIMIT 7", k, kinds[k][0], k, k, direction))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.s STARTS WITH 'a' RETURN n.s ORDER BY n.s%s LIMIT 30", direction))
				both(fmt.Sprintf("MATCH (n:A)-->(b) WHERE b.i > 2 WITH n ORDER BY n.%s%s LIMIT 9 RETURN collect(n.%s) AS l", k, direction, k))
				both(fmt.Sprintf("UNWIND [1, 2] AS x MATCH (n:A) RETURN x, n.%s ORDER BY n.%s%s, x LIMIT 8", k, k, direction))
				both(fmt.Sprintf("CYPHER 25 UNWIND [1, 2] AS x RETURN x NEXT MATCH (n:A) RETURN n.%s ORDER BY n.%s%s", k, k, direction))
				both(fmt.Sprintf("MATCH (n:A) RETURN n.u ORDER BY n.%s%s, n.u %s SKIP %d LIMIT %d", k, direction, []string{"", "DESC"}[r.IntN(2)], r.IntN(5), r.IntN(50)))
				both(fmt.Sprintf("MATCH (m:A) WHERE m.i > 0 WITH m, m.%s AS v OPTIONAL MATCH (m)-[:R]->(b {i: 1}) WITH b.i AS i, v, m AS x RETURN x.u, i ORDER BY v%s, x.u LIMIT 20", k, direction))
				both(fmt.Sprintf("MATCH (n:A) MATCH (n)-->(b) UNWIND [1, 2] AS x CALL (n) { MATCH (n)-[r]->() RETURN r.i AS j } WITH * WHERE x < 2 OR b.i = 2 RETURN n.u, x, j ORDER BY n.%s%s, n.u, x LIMIT 30", k, direction))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.u > %d RETURN DISTINCT n.%s AS k, n.i ORDER BY k%s, n.i LIMIT 4", r.IntN(150), k, direction))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.u > %d RETURN max(n.%s)", r.IntN(150), []string{"i", "s", "d", "u", "x"}[r.IntN(5)]))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.u < %d WITH min(n.%s) AS m CREATE (:C {v: m}) RETURN m", r.IntN(150), []string{"i", "s", "d", "u", "x"}[r.IntN(5)]))
				both(fmt.Sprintf("MATCH (n:A), (b:B) WHERE b.i = n.i RETURN n.%s ORDER BY n.%[1]s%s LIMIT 25", k, direction))
				both(fmt.Sprintf("MATCH (n:A) WITH n ORDER BY n.%s%s, n.u LIMIT 3 SET n.%[1]s = %[3]s, n.w = 1 RETURN n.u", k, direction, kinds[k][r.IntN(len(kinds[k]))]))
				both(fmt.Sprintf("MATCH (n:A) WHERE n.%s IS NOT NULL WITH n.%[1]s AS v ORDER BY v%s LIMIT 3 CREATE (:C {v: v}) RETURN v", k, direction))
			}
		}
	}
	for query, want := range map[string]bool{
		"MATCH (n:A) RETURN n ORDER BY n.i LIMIT 3": true, "MATCH (n:A) RETURN n ORDER BY n.s DESC": true, "MATCH (n:A) WHERE n.i > 1 WITH n ORDER BY n.i RETURN n": true,
		"MATCH (n:A) RETURN n ORDER BY n.m LIMIT 3": true, "MATCH (n:A) RETURN n ORDER BY n.x LIMIT 3": false, "MATCH (n:A) RETURN n ORDER BY n.n": false,
		"MATCH (n:A) WITH n, n.i AS k OPTIONAL MATCH (n)-->(b) RETURN b ORDER BY k": true, "MATCH (n:A) WITH n LIMIT 3 RETURN n ORDER BY n.i": false, "MATCH (n:A {u: 7}) RETURN n ORDER BY n.i LIMIT 40": false, "MATCH (n:A) RETURN DISTINCT n.i ORDER BY n.i": false,
		"MATCH (n:A) WITH n ORDER BY n.i LIMIT 3 SET n.z = 1": true, "MATCH (n:A) WITH n ORDER BY n.i SET n.z = 1": false, "MATCH (n:A) RETURN n ORDER BY n.n LIMIT 3": true, "MATCH (n:A) RETURN n ORDER BY n.i, n.s": false, "MATCH (n) RETURN n ORDER BY n.i": false,
	} {
		got := plan(indexed.explain(query))
		if unsorted := !strings.Contains(got, "Sort") && !strings.Contains(got, "Top"); unsorted != want {
			t.Errorf("%s\n plan %s, want it without sorting: %v", query, got, want)
		}
	}
}

// TestJoinChecksBothSides joins nodes by a value while both have other conditions.
func TestJoinChecksBothSides(t *testing.T) {
	d := newDatabase(t)
	if _, _, err := d.run("UNWIND range(1, 60) AS i CREATE (:A {x: i % 7, z: i % 2}), (:B {x: i % 7, y: i % 3})", nil); err != nil {
		t.Fatal(err)
	}
	const query = "MATCH (a:A {z: 1}), (b:B {y: 1}) WHERE b.x = a.x RETURN a.z, b.y, count(*)"
	if got := plan(d.explain(query)); !strings.Contains(got, "ValueHashJoin") {
		t.Fatalf("the plan has no join: %s", got)
	}
	want := 0 // counted here
	for i := 1; i <= 60; i++ {
		for j := 1; j <= 60; j++ {
			if i%2 == 1 && j%3 == 1 && i%7 == j%7 {
				want++
			}
		}
	}
	for _, q := range []string{query, "PROFILE " + query} {
		if got, _, err := d.run(q, nil); err != nil || got != fmt.Sprintf("1, 1, %d", want) {
			t.Errorf("%s: %s, %v, want %d of them", q, got, err, want)
		}
	}
}

// TestPlansNameTheIndex looks for the operators by which Neo4j's users know indexes.
func TestPlansNameTheIndex(t *testing.T) {
	d := newDatabase(t)
	for _, q := range []string{
		"UNWIND range(1, 200) AS i CREATE (a:A {v: i, s: 'text ' + i, p: point({x: i, y: i}), u: i})-[:R {v: i, s: 'text ' + i, p: point({x: i, y: i})}]->(:B)",
		"CREATE TEXT INDEX FOR (n:A) ON (n.s)", "CREATE TEXT INDEX FOR ()-[r:R]-() ON (r.s)", "CREATE POINT INDEX FOR (n:A) ON (n.p)", "CREATE POINT INDEX FOR ()-[r:R]-() ON (r.p)",
		"CREATE INDEX FOR (n:A) ON (n.v)", "CREATE INDEX FOR ()-[r:R]-() ON (r.v)", "CREATE CONSTRAINT FOR (n:A) REQUIRE n.u IS UNIQUE",
	} {
		if _, err := d.Run(context.Background(), q, nil); err != nil {
			t.Fatal(err)
		}
	}
	for query, want := range map[string]string{
		"MATCH (n:A) WHERE n.v = 1 RETURN n":                                                         "NodeIndexSeek",
		"MATCH (n:A) WHERE n.v IN [1, 2] RETURN n":                                                   "NodeIndexSeek",
		"MATCH (n:A) WHERE n.u = 1 RETURN n":                                                         "NodeUniqueIndexSeek",
		"MATCH (n:A) WHERE n.v > 190 RETURN n":                                                       "NodeIndexSeekByRange",
		"MATCH (n:A) WHERE n.v IS NOT NULL RETURN n":                                                 "NodeIndexScan",
		"MATCH (n:A) WHERE n.s STARTS WITH 'text 1' RETURN n":                                        "NodeIndexSeekByRange",
		"MATCH (n:A) WHERE n.s CONTAINS 'ext 1' RETURN n":                                            "NodeIndexContainsScan",
		"MATCH (n:A) WHERE n.s ENDS WITH '99' RETURN n":                                              "NodeIndexEndsWithScan",
		"MATCH (n:A) WHERE point.distance(n.p, point({x: 1, y: 1})) < 5 RETURN n":                    "NodeIndexSeekByRange",
		"MATCH (n:A) WHERE point.withinBBox(n.p, point({x: 1, y: 1}), point({x: 2, y: 2})) RETURN n": "NodeIndexSeekByRange",
		"MATCH ()-[r:R]->() WHERE r.v = 1 RETURN r":                                                  "DirectedRelationshipIndexSeek",
		"MATCH ()-[r:R {v: 3}]-() RETURN r":                                                          "UndirectedRelationshipIndexSeek",
		"MATCH ()-[r:R]->() WHERE r.v > 190 RETURN r":                                                "DirectedRelationshipIndexSeekByRange",
		"MATCH ()-[r:R]->() WHERE r.s CONTAINS 'ext 7' RETURN r":                                     "DirectedRelationshipIndexContainsScan",
		"MATCH ()-[r:R]->() WHERE r.s ENDS WITH '7' RETURN r":                                        "DirectedRelationshipIndexEndsWithScan",
		"MATCH (n:A) RETURN n":                                                                       "NodeByLabelScan",
		"MATCH (n) RETURN n":                                                                         "AllNodesScan",
		"MATCH ()-[r:R]->() RETURN r":                                                                "DirectedRelationshipTypeScan",
		"MATCH (n) WHERE elementId(n) = 'x' RETURN n":                                                "NodeByElementIdSeek",
	} {
		if got := plan(d.explain(query)); !strings.Contains(got, "- "+want+"@") {
			t.Errorf("%s\n got %s\nwant %s", query, got, want)
		}
	}
}

func plan(o *cypher.PlanNode) string {
	if o == nil {
		return ""
	}
	details, _ := o.Arguments.Get("Details")
	out := o.Operator + "(" + fn.ToText(details) + ")"
	for _, c := range o.Children {
		out += " <- " + plan(c)
	}
	return out
}

// explain gives the plan of a query.
func (d *database) explain(query string) *cypher.PlanNode {
	res, err := d.Run(context.Background(), "EXPLAIN "+query, nil)
	if err != nil {
		return nil
	}
	return res.Plan
}

// TestReadingInOrderMeetsNewerCommits takes the first of a queue while another
// transaction commits: what was read up to there counts, and nothing behind it.
func TestReadingInOrderMeetsNewerCommits(t *testing.T) {
	for _, c := range []struct {
		meanwhile, want string
		again           bool
	}{
		{"CREATE (:Job {at: 1})", "1", true},
		{"MATCH (j:Job {at: 10}) SET j.at = 900", "11", true},
		{"MATCH (j:Job {at: 10}) SET j.done = true", "11", true},
		{"MATCH (j:Job {at: 11}) SET j.done = true", "10", false},
		{"CREATE (:Task {at: 1})", "10", false},
	} {
		d := newDatabase(t)
		for _, q := range []string{"CREATE INDEX FOR (j:Job) ON (j.at)", "UNWIND range(10, 500) AS i CREATE (:Job {at: i}), (:Task {done: true})"} {
			if _, _, err := d.run(q, nil); err != nil {
				t.Fatal(err)
			}
		}
		begun := 0
		d.Began = func() {
			if begun++; begun == 1 {
				if _, _, err := d.run(c.meanwhile, nil); err != nil {
					t.Error(err)
				}
			}
		}
		got, _, err := d.run("UNWIND [1] AS x CALL (x) { MATCH (j:Job) WHERE j.done IS NULL WITH j ORDER BY j.at LIMIT 1 SET j.done = true RETURN j.at AS at } IN TRANSACTIONS RETURN at", nil)
		if err != nil || got != c.want || begun > 1 != c.again {
			t.Errorf("%s: %s, %v after %d transactions, want %s, again %v", c.meanwhile, got, err, begun, c.want, c.again)
		}
	}
}

// TestPlansTellTheOrder looks for what Neo4j's plans say of the order of rows.
func TestPlansTellTheOrder(t *testing.T) {
	d := newDatabase(t)
	for _, q := range []string{"CREATE INDEX FOR (n:A) ON (n.v)", "UNWIND range(1, 500) AS i CREATE (:A {v: i / 3, w: i})"} {
		if _, _, err := d.run(q, nil); err != nil {
			t.Fatal(err)
		}
	}
	for query, want := range map[string]string{
		"MATCH (n:A) WHERE n.v > 5 RETURN n.w ORDER BY n.v DESC LIMIT 3":                 "ProduceResults n.v DESC, Limit n.v DESC, Projection n.v DESC, Filter n.v DESC, NodeIndexSeekByRange n.v DESC",
		"MATCH (n:A) WITH n, n.v AS k WITH n AS m, k RETURN m.w ORDER BY k, m.w LIMIT 3": "ProduceResults k ASC, m.w ASC, PartialTop k ASC, m.w ASC, Projection n.v ASC, Projection n.v ASC, NodeIndexScan n.v ASC",
		"MATCH (n:A) RETURN n.w ORDER BY n.w":                                            "ProduceResults n.w ASC, Sort n.w ASC, Projection , NodeByLabelScan ",
		"MATCH (n:A) WITH n ORDER BY n.v LIMIT 9 RETURN n.w AS w, count(*) AS c":         "ProduceResults , EagerAggregation , Limit n.v ASC, Projection n.v ASC, NodeIndexScan n.v ASC",
	} {
		var got []string
		for o := d.explain(query); ; o = o.Children[0] {
			order, _ := o.Arguments.Get("Order")
			text := ""
			if !order.IsNull() {
				text = order.AsString()
			}
			if got = append(got, strings.TrimSuffix(o.Operator, "@neo4j")+" "+text); len(o.Children) == 0 {
				break
			}
		}
		if text := strings.Join(got, ", "); text != want {
			t.Errorf("%s\n got %s\nwant %s", query, text, want)
		}
	}
}

// TestOrderedRowsEndEarly counts the rows of an index that are read where a few are wanted.
func TestOrderedRowsEndEarly(t *testing.T) {
	d := newDatabase(t)
	for _, q := range []string{
		"CREATE INDEX FOR (n:A) ON (n.v)", "CREATE INDEX FOR (n:A) ON (n.w)", "CREATE INDEX FOR ()-[r:R]-() ON (r.v)",
		"UNWIND range(1, 3000) AS i CREATE (:A {v: i / 3, w: i % 2, x: i})-[:R {v: i}]->(:B)", "UNWIND range(1, 2000) AS i CREATE (:A)",
	} {
		if _, _, err := d.run(q, nil); err != nil {
			t.Fatal(err)
		}
	}
	for query, want := range map[string]int64{
		"MATCH (n:A) WHERE n.v > 7 RETURN n.x ORDER BY n.v DESC LIMIT 4":                           4,
		"MATCH (n:A) RETURN n.x ORDER BY n.v, n.x DESC LIMIT 4":                                    6,
		"MATCH (n:A)-->(b) RETURN b ORDER BY n.v LIMIT 4":                                          4,
		"MATCH (n:A) WHERE n.w = 1 RETURN n.x ORDER BY n.v LIMIT 4":                                7,
		"MATCH ()-[r:R]->(b) WHERE r.v > 9 OPTIONAL MATCH (b)-->(c) RETURN c ORDER BY r.v LIMIT 4": 4,
		"MATCH (n:A) RETURN max(n.v)":                                                              1,
		"MATCH (n:A) WHERE n.w = 1 WITH min(n.v) AS m CREATE (:C {m: m})":                          1,
		"MATCH (n:A) RETURN DISTINCT n.v ORDER BY n.v LIMIT 4":                                     9,
		"MATCH (n:A) WITH n ORDER BY n.v LIMIT 4 SET n.x = 0":                                      4,
	} {
		got, err := d.Run(context.Background(), "PROFILE "+query, nil)
		if err != nil {
			t.Fatal(err)
		}
		o := got.Plan
		for len(o.Children) > 0 {
			o = o.Children[0]
		}
		if o.Rows > want {
			t.Errorf("%s: %s gave %d rows, want %d\n%s", query, o.Operator, o.Rows, want, plan(got.Plan))
		}
	}
}

// TestFewRowsFarBehindInOrder looks for rows that stand far behind in the order of an
// index, which gives it block by block then, and compares them with sorted ones.
func TestFewRowsFarBehindInOrder(t *testing.T) {
	d := newDatabase(t)
	d.mustRun(t, "CREATE INDEX FOR (n:A) ON (n.v)")
	d.mustRun(t, "UNWIND range(1, 80000) AS i CREATE (:A {v: i * 7919 % 80021 / 3, x: i % 900, i: i})")
	if p := plan(d.explain("MATCH (n:A {x: 1234}) RETURN n ORDER BY n.v LIMIT 3")); !strings.Contains(p, "Top") {
		t.Errorf("a rare node is looked for in order: %s", p)
	}
	for _, query := range []string{
		"MATCH (n:A) WHERE n.x + 0 = 7 RETURN n.v ORDER BY %s LIMIT 20", "MATCH (n:A) WHERE n.x + 0 = 8 RETURN n.i ORDER BY %s DESC, n.i SKIP 3 LIMIT 80", "MATCH (n:A) WHERE n.x + 0 = 9 AND n.i > 79000 RETURN max(%s)",
		"MATCH (n:A) WHERE n.x + 0 = 899 AND n.v > 9 RETURN DISTINCT n.v ORDER BY %s LIMIT 70", "MATCH (n:A) WHERE n.x + 0 = 10 WITH n ORDER BY %s DESC LIMIT 12 SET n.y = 1 RETURN n.v", "MATCH (n:A) WHERE n.x + 0 = 901 RETURN n.i ORDER BY %s LIMIT 3",
	} {
		if p := plan(d.explain(fmt.Sprintf(query, "n.v"))); !strings.Contains(p, "NodeIndex") && !strings.Contains(p, "max") {
			t.Errorf("%s does not read in order: %s", query, p)
		}
		got, _, err := d.run(fmt.Sprintf(query, "n.v"), nil)
		want, _, err2 := d.run(fmt.Sprintf(query, "n.v + 0"), nil)
		if err != nil || err2 != nil || got != want {
			t.Errorf("%s\nin order %s %v\nsorted   %s %v", query, got, err, want, err2)
		}
	}
}
