package cypher_test

import (
	"bytes"
	"strings"
	"testing"

	"graticule/graph"
)

func byteParams() *graph.Map {
	params := &graph.Map{}
	params.Put("b", graph.Bytes([]byte{6}))
	params.Put("minus", graph.Bytes([]byte{200}))
	params.Put("empty", graph.Bytes(nil))
	params.Put("mid", graph.Bytes(bytes.Repeat([]byte{1}, 10_000)))
	params.Put("long", graph.Bytes(bytes.Repeat([]byte{1}, 100_000)))
	return params
}

func TestByteArraysEqualLists(t *testing.T) {
	d := newDatabase(t)
	for _, holds := range []string{
		"$b = [6]", "[6.0] = $b", "$minus = [-56]", "$minus <> [200]", "$empty = []", "($b = [null]) IS NULL",
		"$b <> [6, null]", "$b IN [[6]]", "[6] IN [$b]", "[$b] = [[6]]", "{a: $b} = {a: [6]}",
		"$b < [7]", "[5] < $b", "$b <= [6]", "$minus < $b", "($b < ['a']) IS NULL", "$b > []",
		"CASE $b WHEN [6] THEN true END", "nullIf($b, [6]) IS NULL",
		"COUNT { UNWIND [$b, [6], [6.0], $empty, []] AS x RETURN DISTINCT x } = 2",
		"COUNT { UNWIND [{a: [$mid]}, {a: [[i IN $mid | i]]}, $long, [i IN $long | i]] AS x RETURN DISTINCT x } = 2",
		"COLLECT { UNWIND [$b, 'a', [7], [5], $minus] AS x RETURN x ORDER BY x } = [[-56], [5], [6], [7], 'a']",
	} {
		if got, _, err := d.run("RETURN "+holds, byteParams()); err != nil || got != "true" {
			t.Errorf("%s gives %s, %v", holds, got, err)
		}
	}
}

func TestIndexesFindByteArraysAsLists(t *testing.T) {
	for _, schema := range []string{
		"RETURN 1", "CREATE INDEX FOR (n:B) ON (n.v)", "CREATE INDEX FOR (n:B) ON (n.v, n.w)",
		"CREATE INDEX FOR ()-[r:R]-() ON (r.v)",
	} {
		d := newDatabase(t)
		for _, step := range [][2]string{
			{schema},
			{"WITH [$b, [6], $minus, [7], 'a', $empty] AS all UNWIND range(0, 5) AS i " +
				"CREATE (n:B {i: i, v: all[i], w: $b})-[:R {i: i, v: all[i]}]->(n)"},
			{"CALL db.awaitIndexes()"},
			{"MATCH (n:B {v: [6]}) RETURN n.i ORDER BY n.i", "0; 1"},
			{"MATCH (n:B {v: $b, w: [6]}) RETURN n.i ORDER BY n.i", "0; 1"},
			{"MATCH (n:B) WHERE n.v IN [[-56], []] RETURN n.i ORDER BY n.i", "2; 5"},
			{"MATCH (n:B) WHERE n.v > [5] RETURN n.i ORDER BY n.i", "0; 1; 3"},
			{"MATCH (n:B) WHERE n.v < $b RETURN n.i ORDER BY n.i", "2; 5"},
			{"MATCH (n:B) WHERE n.v IS NOT NULL RETURN n.i ORDER BY n.v, n.i LIMIT 6", "5; 2; 0; 1; 3; 4"},
			{"MATCH ()-[r:R {v: [6]}]->() RETURN r.i ORDER BY r.i", "0; 1"},
			{"MERGE (n:B {v: [-56]}) RETURN n.i", "2"},
		} {
			if got, _, err := d.run(step[0], byteParams()); err != nil || step[1] != "" && got != step[1] {
				t.Errorf("after %s: %s gives %q, %v; want %q", schema, step[0], got, err, step[1])
			}
		}
	}
}

func TestConstraintsTakeByteArraysForLists(t *testing.T) {
	d := newDatabase(t)
	for _, step := range [][2]string{
		{"CREATE CONSTRAINT FOR (n:U) REQUIRE n.v IS UNIQUE"},
		{"CREATE CONSTRAINT FOR (n:U) REQUIRE n.v IS :: LIST<INTEGER NOT NULL>"},
		{"CREATE (:U {v: $b}), (:U {v: [-56]}), (:V {v: $b}), (:V {v: [6]})"},
		{"CREATE (:U {v: [6]})", "already exists"},
		{"CREATE (:U {v: $minus})", "already exists"},
		{"MATCH (n:U {v: [6]}) SET n.v = [6]"},
		{"CREATE CONSTRAINT FOR (n:V) REQUIRE n.v IS UNIQUE", "Unable to create"},
	} {
		_, _, err := d.run(step[0], byteParams())
		if (err == nil) != (step[1] == "") || err != nil && !strings.Contains(err.Error(), step[1]) {
			t.Errorf("%s: %v; want %q", step[0], err, step[1])
		}
	}
}

func TestSchemaNamesVectorsInCypher5(t *testing.T) {
	d := newDatabase(t)
	if _, _, err := d.run("CYPHER 25 CREATE (:V {v: vector([1, 2, 3], 3, INTEGER8)})", nil); err != nil {
		t.Fatal(err)
	}
	got, _, err := d.run("CALL db.schema.nodeTypeProperties() YIELD propertyTypes RETURN propertyTypes[0]", nil)
	if err != nil || !strings.Contains(got, "VECTOR<INTEGER8") {
		t.Errorf("the type is %s, %v", got, err)
	}
}
