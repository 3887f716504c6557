package cypher_test

import "testing"

func TestSearchClause(t *testing.T) {
	const (
		nearestTwo = " SEARCH m IN (VECTOR INDEX nodes FOR [1, 0] LIMIT 2) "
		wrongIndex = "ClientError.Statement.ArgumentError | 22NCG: Expected the index "
		wrongKind  = "ClientError.Statement.TypeError | 22N01: Expected the value `m` to be of type "
		noVector   = "ClientError.Statement.ArgumentError | 22NBG: Invalid vector coordinates. A query vector must have " +
			"finite coordinates and a finite length, which for cosine similarity is not zero."
	)
	search := func(pattern, index, query string) string {
		return "CYPHER 25 MATCH " + pattern + " SEARCH m IN (VECTOR INDEX " + index + " FOR " + query + " LIMIT 2) RETURN m.i"
	}
	steps(t, []struct{ query, want string }{
		{"CREATE VECTOR INDEX nodes FOR (m:M) ON m.v", ""},
		{"CREATE VECTOR INDEX rels FOR ()-[m:R]-() ON m.v", ""},
		{"CREATE INDEX ordered FOR (m:M) ON m.i", ""},
		{"CREATE (:M {i: 1, v: [1.0, 0.0]})-[:R {i: 4, v: [1.0, 0.0]}]->(:M {i: 2, v: [0.0, 1.0]}), (:M {i: 3, v: [-1.0, 0.0]})", ""},
		{search("(m)", "nodes", "[1, 0]"), "1; 2"},
		{search("()-[m]->()", "rels", "[1, 0]"), "4"},

		{search("(m)", "rels", "[1, 0]"), wrongKind + "RELATIONSHIP, but was of type NODE."},
		{search("()-[m]->()", "nodes", "[1, 0]"), wrongKind + "NODE, but was of type RELATIONSHIP."},
		{search("(m)", "ordered", "[1, 0]"), wrongIndex + "`ordered` to be a vector index but was a range index."},
		{search("(m)", "nodes", "[0, 0]"), noVector},
		{search("(m)", "nodes", "[0.0 / 0.0, 1]"), noVector},
		{search("(m)", "nodes", "[1, null]"), noVector},
		{search("(m)", "nodes", "[1e30, 1]"), noVector},
		{"CALL db.index.vector.queryNodes('nodes', 1, [1e30, 1])", noVector},

		// A bound variable keeps its value.
		{"CYPHER 25 MATCH (m:M) WITH m, m.i AS i MATCH (m)" + nearestTwo + "RETURN i, m.i ORDER BY i", "1, 1; 2, 2"},
		{"CYPHER 25 MATCH (m:M) OPTIONAL MATCH (m) SEARCH m IN (VECTOR INDEX nodes FOR [1, 0] WHERE m.i > 1 LIMIT 1) " +
			"SCORE AS s RETURN m.i, s ORDER BY m.i", "1, null; 2, 0.5; 3, null"},

		// OPTIONAL MATCH yields the hits that fit, or else one row of nulls.
		{"CYPHER 25 UNWIND [2, 3] AS i OPTIONAL MATCH (m:M {i: i})" + nearestTwo + "SCORE AS s RETURN i, m.i, s",
			"2, 2, 0.5; 3, null, null"},
		{"CYPHER 25 OPTIONAL MATCH (m:M)" + nearestTwo + "WHERE m.i IN [3, 4] RETURN count(*), count(m)", "1, 0"},
		{"CYPHER 25 OPTIONAL MATCH (m:M) SEARCH m IN (VECTOR INDEX nodes FOR null LIMIT 2) RETURN m.i", "null"},
	})
}

// Each condition is put to SEARCH, which can take candidates from a range index, and to a plain scan.
func TestSearchConditionWithRangeIndexes(t *testing.T) {
	all := []struct{ query, want string }{
		{"CREATE VECTOR INDEX nodes FOR (m:M) ON m.v OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}", ""},
		{"CREATE VECTOR INDEX rels FOR ()-[m:R]-() ON m.v OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}", ""},
		{"CREATE INDEX FOR (m:M) ON m.i", ""},
		{"CREATE INDEX FOR (m:M) ON m.s", ""},
		{"CREATE INDEX FOR (m:Other) ON m.j", ""},
		{"CREATE INDEX FOR ()-[m:R]-() ON m.i", ""},
		{"UNWIND range(0, 1199) AS i WITH {i: i, j: i, s: 's' + i, v: [1.0 * i, 0.0]} AS p " +
			"CREATE (m:M)-[r:R]->() SET m = p, r = p", ""},
		{"CREATE (:M {i: 7})-[:R {i: 7}]->()", ""}, // they have no vector
	}
	for _, condition := range []string{
		"m.i = 7", "m.i = 7.0", "m.i = null", "m.i = 'x'", "m.i > 1190", "m.i > 5", "300 <= m.i < 320 AND m.j % 2 = 0",
		"m.i IN [900, 7, 7, null, 'x']", "m.i IN []", "m.i = 7 OR m.i = 800", "m.i = 7 OR m.j = 800", "m.j = 9",
		"m.s STARTS WITH 's99'", "m.s ENDS WITH '99' AND m.i < 1000", "m.i < n AND m.s IS NOT NULL", "NOT m.i < 1195",
		"m.i = m.j AND m.j > 1100", "m.missing IS NULL AND m.i = n + 1",
	} {
		for index, pattern := range map[string]string{"nodes": "(m:M)", "rels": "()-[m:R]->()"} {
			all = append(all, struct{ query, want string }{"CYPHER 25 WITH 4 AS n RETURN COLLECT { MATCH " + pattern +
				" SEARCH m IN (VECTOR INDEX " + index + " FOR [0, 0] WHERE " + condition + " LIMIT 5) RETURN m.j } = " +
				"COLLECT { MATCH " + pattern + " WHERE m.v IS NOT NULL AND (" + condition + ") RETURN m.j ORDER BY m.j LIMIT 5 }",
				"true"})
		}
	}
	steps(t, append(all, struct{ query, want string }{"CYPHER 25 MATCH (c:M {j: 50}) SET c.i = -1 WITH c " +
		"MATCH (m:M) SEARCH m IN (VECTOR INDEX nodes FOR [0, 0] WHERE m.i < 1 LIMIT 5) RETURN m.j", "0; 50"}))
}
