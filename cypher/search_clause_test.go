package cypher_test

import "testing"

func TestSearchClause(t *testing.T) {
	const (
		nearestTwo = " SEARCH m IN (VECTOR INDEX nodes FOR [1, 0] LIMIT 2) "
		wrongIndex = "ClientError.Statement.TypeError | 22NCG: Expected the index "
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

		{search("(m)", "rels", "[1, 0]"), wrongIndex + "`rels` to be a node index but was a relationship index."},
		{search("()-[m]->()", "nodes", "[1, 0]"), wrongIndex + "`nodes` to be a relationship index but was a node index."},
		{search("(m)", "ordered", "[1, 0]"), wrongIndex + "`ordered` to be a vector index but was a range index."},
		{search("(m)", "nodes", "[0, 0]"), noVector},
		{search("(m)", "nodes", "[0.0 / 0.0, 1]"), noVector},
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
