package node_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

var (
	splitSeed       = flag.Uint64("split.seed", 1, "seed of the statements over a split graph")
	splitStatements = flag.Int("split.statements", 150, "how many of them")
)

// A statement is written once with marks, and then for either database. «e» is USE of the shard of the customer with
// the id e, and ‹p.id IN g› says that a customer is in the shard g.
var (
	homeMark  = regexp.MustCompile(`«(.*?)»`)
	shardMark = regexp.MustCompile(`‹(.*?) IN (.*?)›`)
)

func onComposite(marked string) string {
	return shardMark.ReplaceAllString(homeMark.ReplaceAllString(marked, "USE graph.byName(graph.names()[($1) % 3])"), "true")
}

func onUnsplit(marked string) string {
	return shardMark.ReplaceAllString(homeMark.ReplaceAllString(marked, ""), "$1 % 3 = $2")
}

// statementMaker makes statements whose rows have an integer id and a value v at each step.
type statementMaker struct{ *rand.Rand }

func (m statementMaker) pick(options ...string) string {
	return strings.ReplaceAll(options[m.IntN(len(options))], "#", fmt.Sprint(m.IntN(5)))
}

func (m statementMaker) source() string {
	return m.pick(
		"UNWIND range(#, 70) AS id WITH id, id % 4 AS v",
		"UNWIND [5, 1, 5, 99, #] AS id WITH id, [id, 'x'] AS v",
		"UNWIND [0, 1, 2] AS g CALL (g) { «g» MATCH (c:C) WHERE ‹c.id IN g› AND c.score >= # RETURN c } WITH c.id AS id, c.score AS v",
		"CALL () { «0» MATCH (c:C) WHERE ‹c.id IN 0› RETURN c.id AS id, c.since AS v UNION ALL «2» MATCH (c:C) WHERE ‹c.id IN 2› "+
			"RETURN c.name AS v, c.id AS id } WITH id, v",
	)
}

func (m statementMaker) step() string {
	body := m.pick(
		"MATCH (c:C {id: id})-[k:KNOWS]->(f) RETURN f.id AS x, k.w AS y",
		"MATCH (c:C {id: id})-[k:KNOWS]->(f) WHERE k.w > # RETURN id + 1 AS x, count(f) AS y",
		"OPTIONAL MATCH (c:C {id: id})-[:BOUGHT]->(o) RETURN coalesce(c.score, 0) AS x, sum(o.total) AS y",
		"MATCH (c:C {id: id})-[:BOUGHT]->(o) WITH c, o, v ORDER BY o.total LIMIT 1 RETURN c.id AS x, [o.total, v] AS y",
		"MATCH (c:C {id: id}) WHERE EXISTS { (c)-[:KNOWS {w: #}]->() } RETURN c.id AS x, c {.name, .since} AS y",
	)
	return m.pick(
		"CALL (id, v) { «id» "+body+" } WITH x AS id, y AS v",
		"CALL (*) { «id» "+body+" } WITH x AS id, [y, id] AS v",
		"CALL { WITH id, v «id» "+body+" } WITH x AS id, y AS v",
		"OPTIONAL CALL (id, v) { «id» "+body+" } WITH coalesce(x, id) AS id, y AS v",
		"CALL (id, v) { «id» "+body+" "+m.pick("UNION", "UNION ALL")+" «id + #» RETURN id AS x, 1 AS y } WITH x AS id, y AS v",
		"CALL (id, v) { CALL (id, v) { «id» "+body+" } RETURN count(x) AS n, min(x) AS least } WITH coalesce(least, id) AS id, n AS v",
		"CALL (id, v) { CALL (id, v) { «id» "+body+" } WITH x LIMIT 1 RETURN count(x) AS n } WITH id, n AS v",
		"CALL (id) { «id» MATCH (c:C {id: id}) RETURN c } WITH c, count(*) AS n WITH c.id AS id, [c.name, labels(c), n] AS v",
		"CALL () { «1» MATCH (c:C) WHERE ‹c.id IN 1› RETURN max(c.score) AS top } WITH id + top AS id, v",
		"WITH id, v WHERE id % 5 <> #",
		"WITH DISTINCT id % 30 AS id, v",
		"WITH id, v ORDER BY id, v SKIP # LIMIT 40",
	)
}

func (m statementMaker) statement() string {
	if m.IntN(8) == 0 {
		return m.pick(
			"UNWIND range(0, 20) AS i WITH # + 3 * i AS id CALL (id) { «id» MATCH (c:C {id: id}) SET c.score = (c.score + id) % 7 "+
				"RETURN c.score AS v } RETURN id, v",
			"UNWIND range(#, 9) AS id CALL (id) { «id» MATCH (c:C {id: id}) MERGE (c)-[:BOUGHT]->(o:O {total: #}) RETURN o.total AS v } "+
				"IN TRANSACTIONS OF 2 ROWS RETURN id, v",
		)
	}
	parts := []string{m.source()}
	for range 1 + m.IntN(3) {
		parts = append(parts, m.step())
	}
	return m.pick("", "CYPHER 25 ") + strings.Join(parts, " ") + " " +
		m.pick("RETURN id, v", "RETURN id % 3, count(v), count(DISTINCT v)", "RETURN DISTINCT v")
}

// Customers are split by id. A relationship to a customer elsewhere ends at a stub with that one's id.
func (s *shop) testSplitGraph(t *testing.T) {
	split, unsplit := s.session(neo4j.SessionConfig{}), s.session(neo4j.SessionConfig{DatabaseName: "neo4j"})
	rows := func(session neo4j.SessionWithContext, query string) (out []string) {
		r, err := session.Run(t.Context(), query, nil)
		records, err := neo4j.CollectWithContext(t.Context(), r, err)
		if err != nil {
			t.Fatalf("seed %d: %s: %v", *splitSeed, query, err)
		}
		for _, record := range records {
			out = append(out, fmt.Sprint(record.Keys, record.Values))
		}
		return slices.Sorted(slices.Values(out))
	}
	const customers = "UNWIND range(0, 59) AS id WITH id ORDER BY id % 3 CALL (id) { «id» "
	for _, load := range []string{
		"CREATE (c:C:Key {id: id, score: id * 7 % 5, name: 'c' + id, since: date('2020-01-01') + duration({days: id})}) " +
			"WITH c UNWIND range(1, id % 4) AS i CREATE (c)-[:BOUGHT]->(:O {total: id * i % 11})",
		"MATCH (c:C {id: id}) UNWIND range(1, id % 5) AS i MERGE (f:Key {id: (id * 13 + i * 7) % 60}) CREATE (c)-[:KNOWS {w: i}]->(f)",
	} {
		rows(split, onComposite(customers+load+" } IN TRANSACTIONS"))
		rows(unsplit, onUnsplit(customers+load+" } IN TRANSACTIONS"))
	}
	maker, nonEmpty := statementMaker{rand.New(rand.NewPCG(*splitSeed, 0))}, 0
	for range *splitStatements {
		marked := maker.statement()
		got, want := rows(split, onComposite(marked)), rows(unsplit, onUnsplit(marked))
		if !slices.Equal(got, want) {
			t.Fatalf("seed %d: %s\n got %v\nwant %v", *splitSeed, onComposite(marked), got, want)
		}
		nonEmpty += min(len(want), 1)
	}
	if nonEmpty < *splitStatements/2 {
		t.Errorf("only %d of %d statements have rows", nonEmpty, *splitStatements)
	}
}
