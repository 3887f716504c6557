package respell

import (
	"slices"
	"testing"
)

func TestSpellings(t *testing.T) {
	const write = "FOREACH (nothing IN [] | CREATE (:Respelled)-[:RESPELLED]->(:Respelled)) "
	for text, want := range map[string][]Spelling{
		"MATCH (a)-[:R]->(b)<-[:Q]-(c) WHERE a.x = 1 MATCH (d) RETURN d": {
			{"split MATCH", "MATCH (a)-[:R]->(b) MATCH (b)<-[:Q]-(c) WHERE a.x = 1 MATCH (d) RETURN d"},
			{"joined MATCH", "MATCH (a)-[:R]->(b)<-[:Q]-(c), (d) WHERE ( a.x = 1) RETURN d"},
			{"moved predicate", "MATCH (a)-[:R]->(b)<-[:Q]-(c) WITH * WHERE a.x = 1 MATCH (d) RETURN d"},
			{"reversed pattern", "MATCH (c)-[:Q]->(b)<-[:R]-(a) WHERE a.x = 1 MATCH (d) RETURN d"},
			{"added write", "MATCH (a)-[:R]->(b)<-[:Q]-(c) WHERE a.x = 1 MATCH (d) " + write + "RETURN d"},
		},
		// Both could be the same relationship, and the direction of p can be seen.
		"MATCH p = (a)-[:R]->(b), (b)-[:R]->(c) FINISH": nil,
		"MATCH (": nil,
	} {
		if got := All(text); !slices.Equal(got, want) {
			t.Errorf("%s\n got %q\nwant %q", text, got, want)
		}
	}
}
