package gds_test

import (
	"fmt"
	"testing"

	"graticule/node/internal/gds"
	"graticule/status"
)

func TestGeneratedGraphs(t *testing.T) {
	s := newServer(t, gds.Limits{Memory: 64 << 20, Threads: 2})
	generate := func(name, config string) string {
		s.expect(fmt.Sprintf("CALL gds.graph.generate('%s', 4000, 5, {%s}) YIELD relationships", name, config), "[[20000]]")
		rows := "CALL gds.graph.relationships.stream('" + name + "') YIELD sourceNodeId AS a, targetNodeId AS b "
		s.expect(rows+"WHERE a = b RETURN a", "[]")
		return s.rows(rows + "RETURN sum(a * b)")
	}
	if generate("a", "relationshipSeed: 1") != generate("b", "relationshipSeed: 1, readConcurrency: 1") {
		t.Error("one seed gave two graphs")
	}
	generate("c", "relationshipSeed: 1, relationshipDistribution: 'RANDOM'")
	generate("d", "relationshipSeed: 1, relationshipDistribution: 'POWER_LAW'")
	s.expect("CALL gds.graph.list() YIELD degreeDistribution AS d RETURN floor(log10(d.max))", "[[0] [0] [1] [3]]")
	s.expect("CALL gds.graph.generate('lone', 1, 5) YIELD relationships", "[[0]]")
	s.refuses("CALL gds.graph.generate('huge', 2000000000, 2000000000)", "needs an estimated")
	s.rows("CALL gds.graph.sample.rwr('part', 'a')")
	s.refuses("CALL gds.graph.nodeLabel.write('part', 'L', {nodeFilter: '*'})", "does not support the `write` mode")
	s.refuses("CALL gds.graph.export.csv('a', {exportName: 'copy'})", "gds.list() shows")
}

func TestSamplesFollowWeightedRelationships(t *testing.T) {
	s := newServer(t, gds.Limits{})
	s.rows(`UNWIND range(0, 199) AS i UNWIND range(1, 20) AS d
		RETURN gds.graph.project('parity', i, (i + d * 7) % 200, {relationshipProperties: {w: 1 - d % 2}})`)
	s.ring(50)
	for _, method := range []string{"rwr", "cnarw"} {
		sample := "CALL gds.graph.sample." + method + "('s', '%s', {relationshipWeightProperty: 'w', randomSeed: 1, %s}) "
		s.expect(fmt.Sprintf(sample, "parity", "startNodes: [1, 1]")+"YIELD startNodeCount", "[[1]]")
		s.expect("CALL gds.wcc.stream('s') YIELD nodeId, componentId RETURN nodeId % 2, count(*), count(DISTINCT componentId)",
			"[[1 30 1]]")
		s.rows("CALL gds.graph.drop('s')")
		s.expect(fmt.Sprintf(sample, "g", "samplingRatio: 1, restartProbability: 0")+"YIELD relationshipCount", "[[100]]")
		s.rows("CALL gds.graph.drop('s')")
	}
	s.rows("CALL gds.graph.drop(['parity', 'g'])")
	s.await("all was dropped", idle)
}

func TestEstimateOfQueriesSufficesToProjectThem(t *testing.T) {
	const queries = `'UNWIND range(0, 4999) AS id RETURN id, 1 AS x',
		'UNWIND range(0, 19999) AS i RETURN i / 4 AS source, i % 5000 AS target, 0.5 AS w')`
	rows, err := newServer(t, gds.Limits{}).run(t.Context(),
		"CALL gds.graph.project.cypher.estimate("+queries+" YIELD bytesMax", nil)
	must(t, err)
	peak, project := int64(rows[0].([]any)[0].(float64)), "CALL gds.graph.project.cypher('g', "+queries
	newServer(t, gds.Limits{Memory: peak * 11 / 10}).expect(project+" YIELD relationshipCount", "[[20000]]")
	newServer(t, gds.Limits{Memory: peak * 9 / 10}).refuses(project, "gds.memory.max")
}

func FuzzFilter(f *testing.F) {
	for _, seed := range []string{
		"*", "", "n:N|!N AND NOT 1 < n.k <= $p", "r:R XOR r.w <> -0.5", "degree('R', 1) = degree()", "n.v = [1]", "n:%",
		"true UNION RETURN 1", "*, true", "n.k IN [1]", "$q = null", "true; SHOW USERS",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, filter string) {
		s := newServer(t, gds.Limits{})
		s.ring(5)
		for _, args := range []string{"'a', 'g', $f, '*'", "'b', 'g', '*', $f"} {
			_, err := s.run(t.Context(), "CALL gds.graph.filter("+args+", {parameters: {p: 3}})", map[string]any{"f": filter})
			if e := status.As(err); err != nil && (e == nil || e.Code != status.ProcedureCallFailed) {
				t.Error(err)
			}
		}
	})
}
