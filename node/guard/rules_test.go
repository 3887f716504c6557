package guard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"graticule/catalog/privilege"
	"graticule/catalog/propertyrule"
	"graticule/cypher/ast"
	"graticule/cypher/cyphertest"
	"graticule/cypher/parser"
)

// granted returns the rights of a role that may write, and has the privileges of GRANT and DENY commands without TO.
func granted(t testing.TB, commands ...string) *Rights {
	t.Helper()
	all := slices.DeleteFunc(privilege.OfBuiltIn(privilege.Publisher), func(p privilege.Privilege) bool {
		return p.Action == "match"
	})
	for _, text := range commands {
		stmt, err := parser.Parse(text+" TO r", parser.Config{Version: 5})
		if err != nil {
			t.Fatal(err)
		}
		cmd := stmt.Command.(*ast.GrantPrivilege)
		p := privilege.Privilege{Deny: cmd.Verb == "DENY", Action: cmd.Action, Graph: "*"}
		if cmd.Rule != nil {
			cmd.Segments = []string{""}
			if p.Rule, cmd.Segments[0], err = propertyrule.Compile(cmd.Rule, nil, cyphertest.Now); err != nil {
				t.Fatal(err)
			}
		}
		for _, p.Resource = range cmd.Resources {
			for _, p.Segment = range cmd.Segments {
				all = append(all, p)
			}
		}
	}
	return NewRights(privilege.NewSet(all).Graph("g", true), func(string) bool { return true }, "g", "user 'u'")
}

func open(t testing.TB, statements ...string) *cyphertest.Database {
	t.Helper()
	d, err := cyphertest.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return load(t, d, statements...)
}

// load runs statements on a new database, and closes it with the test.
func load(t testing.TB, d *cyphertest.Database, statements ...string) *cyphertest.Database {
	t.Helper()
	t.Cleanup(func() { d.Close() })
	for _, s := range statements {
		if _, err := run(d, nil, s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
	return d
}

// model is a privilege that can be written both as a command and as a condition in Cypher, which is the judge.
type model struct {
	deny, relationship bool
	action             string // TRAVERSE, READ or MATCH
	key                string // of READ and MATCH; * for all
	names              []string
	predicate          string // on e; may be empty
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func randomModel(r *rand.Rand, deny, relationship, rule bool) model {
	m := model{deny: deny, relationship: relationship, action: pick(r, "TRAVERSE", "READ", "MATCH", "MATCH")}
	m.key = pick(r, "*", "*", "n", "text", "title", "region", "at", "vec")
	m.names = pick(r, nil, nil, []string{"A"}, []string{"B"}, []string{"A", "C"})
	if relationship {
		m.names = pick(r, nil, []string{"R"}, []string{"R", "Unused"}, []string{"S"})
	}
	if rule {
		m.predicate = pick(r, "", "", "NOT ") + pick(r,
			"e.region = 'eu'", "e.region <> 'us'", "e.region IN ['eu', 'ap']", "e.region IS NULL", "e.n IS NOT NULL",
			"e.n < 12", "e.n <= 30.5", "e.n > 25", "e.n >= 8", "e.n = 7.0", "e.n IN [1, 2.0, 3, 'a']", "e.n IN [4, null]",
			"e.n IN []", "e.region > 3", "e.day < date('2020-01-15')", "e.nowhere = 1", "e.nowhere IS NULL")
	}
	return m
}

func (m model) command() string {
	text := map[bool]string{false: "GRANT ", true: "DENY "}[m.deny] + m.action
	if m.action != "TRAVERSE" {
		text += " {" + m.key + "}"
	}
	labels, shape, kind := "", "(e%s) WHERE %s", "NODES "
	if m.relationship {
		shape, kind = "()-[e%s WHERE %s]-()", "RELATIONSHIPS "
	}
	if m.names != nil {
		labels = ":" + strings.Join(m.names, "|")
	}
	switch {
	case m.predicate != "":
		return text + " ON GRAPH * FOR " + fmt.Sprintf(shape, labels, m.predicate)
	case m.names == nil:
		return text + " ON GRAPH * " + kind + "*"
	}
	return text + " ON GRAPH * " + kind + strings.Join(m.names, ", ")
}

// allowed is the condition for e to be seen or, with a key, for that property to be.
func allowed(models []model, relationship bool, key string) string {
	terms := map[bool]string{false: "false", true: "false"}
	for _, m := range models {
		traverses := m.action == "TRAVERSE" || m.action == "MATCH" && (!m.deny || m.key == "*")
		reads := m.action != "TRAVERSE" && (m.key == "*" || m.key == key)
		if m.relationship != relationship || key == "" && !traverses || key != "" && !reads {
			continue
		}
		term := "true"
		if m.names != nil {
			term = "e:" + strings.Join(m.names, "|")
		}
		if m.predicate != "" {
			term += " AND coalesce(" + m.predicate + ", false)"
		}
		terms[m.deny] += " OR (" + term + ")"
	}
	return "(" + terms[false] + ") AND NOT (" + terms[true] + ")"
}

// removal deletes what the models hide. It marks everything first, because rules test hidden values too.
func removal(models []model) []string {
	var mark, remove []string
	for _, match := range []string{"MATCH ()-[e]->()", "MATCH (e)"} {
		relationship := match != "MATCH (e)"
		set := "e.gone = NOT (" + allowed(models, relationship, "") + ")"
		drop := "e.gone = null"
		for _, key := range []string{"id", "n", "region", "text", "title", "day", "at", "vec"} {
			set += fmt.Sprintf(", e.keep_%s = %s", key, allowed(models, relationship, key))
			drop += fmt.Sprintf(", e.%[1]s = CASE WHEN e.keep_%[1]s THEN e.%[1]s END, e.keep_%[1]s = null", key)
		}
		mark = append(mark, match+" SET "+set)
		remove = append(remove, match+" WHERE e.gone DETACH DELETE e", match+" SET "+drop)
	}
	return append(mark, remove...)
}

func randomGraph(r *rand.Rand, nodes int) []string {
	words := func() string {
		var out []string
		for range 1 + r.IntN(5) {
			out = append(out, pick(r, "red", "green", "blue", "read", "glue", "sky", "sea"))
		}
		return "'" + strings.Join(out, " ") + "'"
	}
	properties := func(id int) string {
		all := []string{
			"n: " + pick(r, fmt.Sprint(r.IntN(40)), fmt.Sprint(r.IntN(40)), fmt.Sprint(r.IntN(40), ".5")),
			"region: " + pick(r, "'eu'", "'eu'", "'us'", "'ap'", "5"), "text: " + words(), "title: " + words(),
			fmt.Sprintf("day: date('2020-01-%02d')", 1+r.IntN(28)),
			fmt.Sprintf("at: point({x: %d, y: %d})", r.IntN(100), r.IntN(100)),
			fmt.Sprintf("vec: [%f, %f]", r.Float64()+.1, r.Float64()),
		}
		all = slices.DeleteFunc(all, func(string) bool { return r.IntN(7) == 0 })
		return "{" + strings.Join(append(all, fmt.Sprint("id: ", id)), ", ") + "}"
	}
	var parts []string
	for i := range nodes {
		parts = append(parts, fmt.Sprintf("(n%d%s %s)", i, pick(r, ":A", ":A", ":A:B", ":B", ":C", ""), properties(i)))
	}
	for i := range 2 * nodes {
		parts = append(parts, fmt.Sprintf("(n%d)-[:%s %s]->(n%d)", r.IntN(nodes), pick(r, "R", "R", "S"), properties(i), r.IntN(nodes)))
	}
	out := []string{"CREATE " + strings.Join(parts, ", ")}
	for name, on := range map[string]string{"nodes": "(e:A)", "rels": "()-[e:R]-()"} {
		out = append(out, "CREATE INDEX FOR "+on+" ON (e.n)", "CREATE INDEX FOR "+on+" ON (e.region, e.n)",
			"CREATE CONSTRAINT unique_"+name+" FOR "+on+" REQUIRE e.id IS UNIQUE",
			"CREATE TEXT INDEX FOR "+on+" ON (e.text)", "CREATE POINT INDEX FOR "+on+" ON (e.at)",
			"CREATE FULLTEXT INDEX text_"+name+" FOR "+on+" ON EACH [e.text, e.title]",
			"CREATE VECTOR INDEX vec_"+name+" FOR "+on+" ON (e.vec) OPTIONS {indexConfig: "+
				"{`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}}")
	}
	return append(out, "CALL db.awaitIndexes()")
}

func restrictedQueries() []string {
	out := []string{
		"MATCH (e) RETURN id(e), labels(e), properties(e)",
		"MATCH (a)-[e]->(b) RETURN id(a), id(e), id(b), type(e), properties(e)",
		"MATCH (e) RETURN count(*)", "MATCH (e:B) RETURN count(e)", "MATCH (e) RETURN sum(e.n), count(e.region)",
		"MATCH ()-[e]->() RETURN count(*)", "MATCH (:A)-[e:R]->() RETURN count(*)", "MATCH ()-[e:S]->(:B) RETURN count(*)",
		"MATCH (:A)-[e]->(:B) RETURN count(*)", "MATCH (a)-->()-->(c) RETURN count(*), count(DISTINCT c)",
		"MATCH (a)--(b)--(c)--(a) RETURN count(*)", "MATCH (e) RETURN e.region, count(*)",
		"MATCH (e) RETURN id(e), COUNT { (e)--() }, COUNT { (e)-[:R]->(:A) }, EXISTS { (e)<-[:S]-() }",
		"UNWIND range(0, 50) AS i MATCH (e) WHERE id(e) = i RETURN i, e.n",
		"UNWIND range(0, 50) AS i MATCH ()-[e]->() WHERE id(e) = i RETURN i, e.n",
		"MATCH (a:C)-[*1..3]->(b) RETURN id(a), count(*), count(DISTINCT b)",
		"MATCH (a:C), (b) WHERE (a)-[:R]-(b) RETURN id(a), id(b)",
		"MATCH (a) OPTIONAL MATCH (a)-[e]->(:B) RETURN id(a), count(e)",
		"UNWIND range(0, 40) AS v OPTIONAL MATCH (a)-[e:S]->() WHERE a.n + e.n = v RETURN v, id(e)",
		"MATCH (a:C) ((x)-[e:R]-(y) WHERE e.n > 5){1,2} (b) RETURN id(a), id(b)",
		"MATCH (a:C), (b:C) WHERE a <> b AND id(a) < 30 MATCH p = shortestPath((a)-[*]-(b)) RETURN id(a), id(b), length(p)",
		"MATCH (a:C) WHERE id(a) < 30 MATCH p = ALL SHORTEST (a)-->+(b:B) RETURN id(a), id(b), length(p)",
		"MATCH (a:B) OPTIONAL MATCH (a)-[e:S]->(b) RETURN id(a), id(b), e.n",
		"CALL db.labels() YIELD label WHERE label <> 'A' RETURN label",
		"CALL db.relationshipTypes() YIELD relationshipType AS t WHERE t <> 'R' RETURN t",
		"CALL db.schema.nodeTypeProperties()", "CALL db.schema.relTypeProperties()",
		"CALL apoc.meta.stats() YIELD nodeCount, relCount, labels, relTypes RETURN *",
		"MATCH (a:C) CALL apoc.path.subgraphNodes(a, {maxLevel: 2}) YIELD node RETURN id(a), count(node)",
		"MATCH (e) RETURN id(e), apoc.node.degree(e), apoc.coll.sort(apoc.node.relationship.types(e))",
		"CALL apoc.export.json.all(null, {stream: true}) YIELD data RETURN data",
		"CALL apoc.export.csv.all(null, {stream: true}) YIELD data RETURN data",
		"CALL apoc.export.graphml.all(null, {stream: true}) YIELD data RETURN data",
		"CALL apoc.export.cypher.all(null, {stream: true}) YIELD cypherStatements RETURN cypherStatements",
		"CALL apoc.export.json.query('MATCH p = (:C)-->() RETURN p ORDER BY p', null, {stream: true}) YIELD data RETURN data",
		"UNWIND range(0, 90) AS v MATCH (e:A {id: v}) RETURN id(e)",
		"UNWIND range(0, 90) AS v MATCH ()-[e:R {id: v}]->() RETURN id(e)",
		"CYPHER 25 MATCH (e:A) SEARCH e IN (VECTOR INDEX vec_nodes FOR [0.5, 0.5] LIMIT 5) SCORE AS s RETURN id(e), s",
		"CYPHER 25 MATCH (e:A) SEARCH e IN (VECTOR INDEX vec_nodes FOR [0.5, 0.5] WHERE e.n > 9 LIMIT 5) RETURN id(e)",
		"MATCH (a:C), (b:B) WHERE id(a) < 30 AND id(b) < 30 CALL apoc.algo.allSimplePaths(a, b, '', 3) YIELD path RETURN count(*)",
		"MATCH (a:C) CALL apoc.neighbors.tohop(a, 'R|S', 2) YIELD node RETURN id(a), count(node)",
		"CALL apoc.cypher.run('MATCH (e) RETURN sum(e.n) AS n', {}) YIELD value RETURN value",
		"CALL apoc.graph.fromDB('g', {}) YIELD graph RETURN size(graph.nodes), size(graph.relationships)",
		"CALL apoc.nodes.group(['*'], ['region']) YIELD node RETURN DISTINCT labels(node), properties(node)",
		"CALL apoc.meta.data({sample: -1})", "CALL apoc.meta.schema({sample: -1})", "CALL apoc.stats.degrees()",
		"CALL apoc.meta.nodeTypeProperties({sample: -1})", "CALL apoc.meta.relTypeProperties({sample: -1})",
		"CALL apoc.meta.graph() YIELD nodes UNWIND nodes AS e RETURN properties(e)",
		"CALL apoc.schema.properties.distinctCount()", "RETURN apoc.hashing.fingerprintGraph(), apoc.meta.nodes.count()",
		"CALL apoc.schema.nodes() YIELD name, size, valuesSelectivity RETURN *",
		"CALL db.stats.retrieve('GRAPH COUNTS') YIELD data RETURN data.nodes, data.relationships, data.indexes",
		"MATCH (a:C), (b:C) RETURN id(a), sum(gds.alpha.linkprediction.commonNeighbors(a, b))",
	}
	out = append(out, projections...)
	for name, match := range map[string]string{"Nodes": "MATCH (e:A) ", "Relationships": "MATCH ()-[e:R]->() "} {
		for _, rest := range []string{
			"WHERE e.n IN range(0, 20) RETURN id(e)", "WHERE e.n > 20 RETURN id(e), e.n",
			"WHERE e.n IS NOT NULL RETURN count(*)", "WHERE e.n IS NULL RETURN id(e)", "RETURN min(e.n), max(e.n)",
			"RETURN e.n ORDER BY e.n LIMIT 5", "RETURN e.n ORDER BY e.n DESC LIMIT 25", "RETURN e.n ORDER BY e.n LIMIT 500",
			"WHERE e.n > 3 RETURN e.n, count(*) ORDER BY e.n LIMIT 4", "WHERE e.region = 'eu' AND e.n < 20 RETURN id(e)",
			"WHERE e.text CONTAINS 'lue s' RETURN id(e)", "WHERE e.text STARTS WITH 'red' RETURN id(e)",
			"WHERE point.distance(e.at, point({x: 50, y: 50})) < 30 RETURN id(e)",
		} {
			out = append(out, match+rest)
		}
		out = append(out, "UNWIND range(0, 40) AS v "+match+"WHERE e.n = v RETURN id(e)")
		index, entity := "nodes", "node"
		if name != "Nodes" {
			index, entity = "rels", "relationship"
		}
		yield := " YIELD " + entity + " AS e, score RETURN id(e), score"
		for _, search := range []string{"'red'", `'"red sky" OR title:sea'`, "'blue~1 -sky'", "'re*'", "'*:*'", "'sea', {skip: 2, limit: 3}"} {
			out = append(out, "CALL db.index.fulltext.query"+name+"('text_"+index+"', "+search+")"+yield)
		}
		out = append(out, "CALL db.index.vector.query"+name+"('vec_"+index+"', 5, [0.5, 0.5])"+yield)
	}
	slices.Sort(out)
	return out
}

func randomPrivileges(r *rand.Rand) (models []model, commands []string) {
	for _, relationship := range []bool{false, true} {
		if r.IntN(3) > 0 {
			models = append(models, model{relationship: relationship, action: pick(r, "MATCH", "MATCH", "TRAVERSE"), key: "*"})
		}
		for range 1 + r.IntN(3) {
			models = append(models, randomModel(r, false, relationship, r.IntN(4) > 0))
		}
	}
	for i := range 1 + r.IntN(3) {
		models = append(models, randomModel(r, true, r.IntN(3) == 0, i == 0 || r.IntN(2) == 0))
	}
	for _, m := range models {
		commands = append(commands, m.command())
	}
	return models, commands
}

func TestAnswersEqualThoseOnACopyWithoutTheHiddenData(t *testing.T) {
	restricted := map[string]bool{} // queries that have had rows, but not those of an unrestricted user
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 1))
		statements := randomGraph(r, 120)
		models, commands := randomPrivileges(r)
		rights, whole := granted(t, commands...), openWithGDS(t, statements...)
		reduced := openWithGDS(t, append(statements, removal(models)...)...)
		for _, query := range restrictedQueries() {
			want, err := answer(reduced, nil, query)
			if err != nil {
				t.Fatalf("%s: %v", query, err)
			}
			answered := len(want) > 0 && !strings.HasPrefix(want[len(want)-1], refused)
			// The second run finds the plan of an unrestricted one, and verdicts of its own.
			for _, as := range []*Rights{rights, nil, rights} {
				got, err := answer(whole, as, query)
				restricted[query] = restricted[query] || as == nil && answered && !slices.Equal(got, want)
				if err != nil || as != nil && !slices.Equal(got, want) {
					t.Fatalf("seed %d: %s\n%s\ngot  %.600q, %v\nwant %.600q", seed, query, strings.Join(commands, "\n"),
						strings.Join(got, "|"), err, strings.Join(want, "|"))
				}
			}
		}
	}
	for query, differed := range restricted {
		if !differed && !strings.HasPrefix(query, "CALL db.labels") && !strings.HasPrefix(query, "CALL db.relationshipTypes") {
			t.Errorf("no seed hides a part of the answer: %s", query)
		}
	}
}

func TestWritesUnderARule(t *testing.T) {
	d := open(t, "UNWIND range(1, 1000) AS i CREATE (:Doc {i: i, region: ['eu', 'us'][i % 2]})")
	eu := granted(t, "GRANT MATCH {*} ON GRAPH * FOR (:Doc {region: 'eu'})", "DENY TRAVERSE ON GRAPH * NODES Secret",
		"GRANT MATCH {*} ON GRAPH * FOR ()-[r]-() WHERE r.open = true")
	for _, step := range []struct {
		as          *Rights
		query, want string
	}{
		{eu, "MATCH (n:Doc) RETURN count(*)", "500"},
		{nil, "CREATE (:Other)-[:R]->(:Other)", ""},
		{eu, "CALL db.labels() YIELD label RETURN label UNION CALL db.relationshipTypes() YIELD relationshipType AS label RETURN label", "'Doc'"},
		{nil, "MATCH (n:Other) DETACH DELETE n", ""},
		{nil, "MATCH (n:Doc {i: 2}) SET n.region = 'us'", ""},
		{eu, "MATCH (n:Doc) RETURN count(*)", "499"},
		{eu, "MATCH (n:Doc) WHERE n.i < 5 SET n.region = 'us' SET n.i = n.i + 1 RETURN n.i, n.region", "5 'us'"},
		{eu, "MATCH (n:Doc) RETURN count(*)", "498"},
		{eu, "CREATE (a:Doc {region: 'us'})-[r:R {w: 1}]->(:Doc) RETURN a.region, r.w, COUNT { (a)-->() }", "'us' 1 1"},
		{eu, "MATCH ()-->() RETURN count(*)", "0"},
		{eu, "MATCH (a:Doc {i: 6}), (b:Doc {i: 8}) MERGE (a)-[r:R {open: true}]->(b) RETURN r.open", "true"},
		{eu, "MATCH (a)-[r]->(b) DELETE a, b, r RETURN count(*)", "1"},
		{eu, "MATCH (n:Doc) WHERE n.i > 900 SET n:Secret WITH count(*) AS k MATCH (m:Doc) RETURN k, count(m)", "50 446"},
		{eu, "MATCH (n) DETACH DELETE n RETURN count(*)", "446"},
		{nil, "MATCH (n) RETURN count(*)", "554"},
	} {
		if got, err := run(d, step.as, step.query); err != nil || strings.Join(got, "|") != step.want {
			t.Fatalf("%s: %q, %v; want %q", step.query, got, err, step.want)
		}
	}
}

func TestADamagedRuleShowsNothing(t *testing.T) {
	d := newWorld(t)
	damaged := privilege.Rule{Property: "name", Operator: "=", Value: "?"}
	p := privilege.Privilege{Action: "match", Resource: "all_properties", Graph: "*", Segment: "FOR()", Rule: damaged}
	onlyGrant := NewRights(privilege.NewSet([]privilege.Privilege{p}).Graph("g", true), nil, "g", "u")
	p.Deny = true
	for _, r := range []*Rights{onlyGrant, rights(p)} {
		if got, err := run(d, r, "MATCH (n) RETURN n"); err != nil || len(got) > 0 {
			t.Errorf("%q, %v", got, err)
		}
	}
}
