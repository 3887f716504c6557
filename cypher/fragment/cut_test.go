package fragment_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"graticule/cypher/ast"
	"graticule/cypher/fragment"
	"graticule/cypher/parser"
	"graticule/status"
)

func cut(t *testing.T, text string) (*fragment.Statement, error) {
	t.Helper()
	stmt, err := parser.Parse(text, parser.Config{Version: 25})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return fragment.Cut(stmt, fragment.Config{
		Composite:           "shop",
		ProcedureNeedsGraph: func(name string) bool { return !strings.HasPrefix(name, "dbms.") },
		FunctionNeedsGraph:  func(name string) bool { return name == "apoc.node.degree" },
	})
}

// fragments returns those of a statement in the order of its text.
func fragments(t *testing.T, text string) (s *fragment.Statement, all []*fragment.Fragment) {
	t.Helper()
	s, err := cut(t, text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	for _, part := range slices.SortedFunc(maps.Keys(s.Parts), func(a, b *ast.SingleQuery) int { return a.Start - b.Start }) {
		all = append(all, s.Parts[part])
	}
	return s, all
}

func TestStatementsAreCutAtUse(t *testing.T) {
	for text, want := range map[string]string{
		"RETURN 1":                      "",
		"USE shop RETURN 1":             "",
		"USE shop.a RETURN 1":           "whole shop.a: RETURN 1",
		"USE graph.byName($g) RETURN 1": "whole graph.byName($g): RETURN 1",
		"USE shop.a SHOW INDEXES":       "whole shop.a: SHOW INDEXES",

		"EXPLAIN USE shop.a CALL () { USE SHOP.a RETURN 1 AS x } RETURN x": "whole shop.a: EXPLAIN CALL () { RETURN 1 AS x } RETURN x",
		"USE shop.a RETURN 1 AS x UNION USE shop.b RETURN 2 AS x":          "shop.a: RETURN 1 AS x | shop.b: RETURN 2 AS x",
		"USE shop.a RETURN 1 AS x NEXT USE shop.b RETURN x":                "shop.a: RETURN 1 AS x | shop.b: RETURN x",
		"UNWIND [1] AS i CALL { WITH i USE shop.a CREATE ({i: i}) }":       "shop.a: CREATE ({i: i})",
		"UNWIND [1] AS i CALL { USE shop.a WITH i CREATE ({i: i}) }":       "shop.a: CREATE ({i: i})",
		"UNWIND [1] AS i CALL (i) { USE shop.a WITH i CREATE () }":         "shop.a: WITH i CREATE ()",
		"CALL () { CALL () { USE shop.a CREATE () } }":                     "shop.a: CREATE ()",
		"CALL () { USE shop.a RETURN 'USE shop.b' AS x } RETURN x":         "shop.a: RETURN 'USE shop.b' AS x",

		"USE shop.a RETURN graph.propertiesByName(graph.names()[0])": "whole shop.a: " +
			"RETURN $`composite properties`[toLower($`composite names`[0])]",
	} {
		s, all := fragments(t, text)
		prefix := ""
		if s.Whole != nil {
			prefix, all = "whole ", []*fragment.Fragment{s.Whole}
		}
		var parts []string
		for _, f := range all {
			parts = append(parts, f.Graph.Text+": "+strings.Join(strings.Fields(f.Body), " "))
		}
		if got := prefix + strings.Join(parts, " | "); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestWhatCannotRunIsRefused(t *testing.T) {
	const rel = "CALL () { USE shop.a MATCH ()-[r]->(n) RETURN r, n } RETURN "
	for text, want := range map[string]string{
		"MATCH (n) RETURN n":          "42NA1",
		"CALL () { MERGE (:A) }":      "42NA1",
		"RETURN EXISTS { (a) }":       "42NA1",
		rel + "[(n)-->(m) | m]":       "42NA1",
		rel + "apoc.node.degree(n)":   "42NA1",
		rel + "startNode(r).x":        "42NA1",
		rel + "startNode(r) = n":      "",
		rel + "elementId(endNode(r))": "",
		"CALL db.labels()":            "42NA1",
		"CALL dbms.components()":      "",
		"CALL gds.graph.list()":       "42NA0",
		"CALL db.cdc.current()":       "42NA2",
		"CALL db.awaitIndexes()":      "42NA3",
		"DROP INDEX i":                "42NA3",

		"CALL apoc.periodic.commit('')":                         "42NA4",
		"PROFILE USE shop.a RETURN 1":                           "",
		"PROFILE CALL () { USE shop.a CREATE () }":              "42N06",
		"USE shop.a CALL () { USE shop.b CREATE () }":           "42001",
		"USE graph.byName($a) CALL () { USE shop.a CREATE () }": "42001",
		"USE graph.byName(toString(COUNT { (n) })) RETURN 1":    "42NA1",
	} {
		got := ""
		if _, err := cut(t, text); err != nil {
			got = status.As(err).GQLStatus
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestPositionsInAWholeStatementStay(t *testing.T) {
	s, _ := fragments(t, "USE `shop.🙂`\n  RETURN x")
	if want := strings.Repeat(" ", 13) + "\n  RETURN x"; s.Whole.Body != want {
		t.Errorf("got %q, want %q", s.Whole.Body, want)
	}
}

func TestALimitIsSeenOnlyThroughProjections(t *testing.T) {
	for rest, want := range map[string]bool{
		"RETURN x LIMIT 1":                    true,
		"WITH x AS y RETURN y SKIP 1 LIMIT 1": true,
		"RETURN x":                            false,
		"RETURN x ORDER BY x LIMIT 1":         false,
		"RETURN DISTINCT x LIMIT 1":           false,
		"RETURN count(x) LIMIT 1":             false,
		"WITH x WHERE x > 0 RETURN x LIMIT 1": false,
		"UNWIND x AS y RETURN y LIMIT 1":      false,
	} {
		if _, all := fragments(t, "CALL () { USE shop.a RETURN 1 AS x } "+rest); (all[0].Limit != nil) != want {
			t.Errorf("%s: want a limit: %v", rest, want)
		}
	}
}

func TestEveryUseOfAVariableIsAMention(t *testing.T) {
	for _, body := range []string{
		"MATCH (v) RETURN 1 AS x", "MATCH ()((a)-[v]->())+ RETURN 1 AS x", "MERGE ({k: v})", "RETURN v {.k} AS x",
		"FOREACH (i IN [1] | CREATE ({k: v}))", "CALL (v) { CREATE () }", "RETURN COUNT { (v) } AS x",
		"RETURN [(a WHERE a.k = v)-->() | 1] AS x", "RETURN 1 AS x ORDER BY v", "CALL db.any(v)",
	} {
		_, all := fragments(t, "CALL (*) { USE shop.a "+body+" } FINISH")
		if !all[0].Mentions("v") || all[0].Mentions("w") {
			t.Errorf("%s: v %v, w %v", body, all[0].Mentions("v"), all[0].Mentions("w"))
		}
	}
}

func TestNamesSurviveInTheTextForAConstituent(t *testing.T) {
	_, all := fragments(t, "CALL (*) { USE shop.a RETURN 1 AS x // to the end of the line\n } RETURN x")
	for _, name := range []string{"x", "a b", "a`b", `a\u0060b`, `\`, "} RETURN 1 //"} {
		for _, fed := range []bool{false, true} {
			shape := fragment.Shape{Version: 25, Imports: []string{name}, Fed: fed, Columns: []string{name}}
			text := all[0].Batched(shape)
			stmt, err := parser.Parse(text, parser.Config{})
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			clauses := stmt.Query.Parts[0].Clauses
			if got := clauses[len(clauses)-1].(*ast.Return).Items[1].Expr.(*ast.Variable).Name; got != name {
				t.Errorf("%s returns %q, want %q", text, got, name)
			}
		}
	}
}
