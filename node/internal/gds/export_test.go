package gds_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"graticule/node/internal/gds"
)

func TestExportCopiesTheGraphOrLeavesNothing(t *testing.T) {
	s := newServer(t, gds.Limits{})
	s.rows("CREATE (a:`A``b` {k: 1, name: 'a'})-[:R {w: 0.5}]->(b:`A``b`:C {k: 2}), (b)-[:R]->(b), (:C {k: 3})")
	s.rows("CALL gds.graph.project('g', ['A`b', 'C'], '*', {nodeProperties: 'k', relationshipProperties: 'w'})")
	const export = `CALL gds.graph.export('g', {dbName: 'copy', batchSize: 2, defaultRelationshipType: 'T',
		additionalNodeProperties: {title: {property: 'name', defaultValue: '?'}}})
		YIELD nodeCount, relationshipCount, nodePropertyCount, relationshipPropertyCount`
	s.refuses(export, "unreachable")
	if got := fmt.Sprint(s.commands); got != "[CREATE DATABASE $name WAIT DROP DATABASE $name]" {
		t.Errorf("after a failure: %s", got)
	}
	s.exported = newServer(t, gds.Limits{})
	s.expect(export, "[[3 2 6 1]]")
	s.exported.expect("MATCH (n) RETURN n.k, labels(n), n.title ORDER BY n.k", "[[1 [A`b] a] [2 [A`b C] ?] [3 [C] ?]]")
	s.exported.expect("MATCH (a)-[r:T]->(b) RETURN a.k, b.k, r.w ORDER BY a.k", "[[1 2 0.5] [2 2 <nil>]]")
}

func TestExportThatEndsWhileItsDatabaseStartsLeavesNothing(t *testing.T) {
	s := newServer(t, gds.Limits{})
	s.rows("CREATE ()")
	s.rows("CALL gds.graph.project('g', '*', '*')")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.commanded = cancel
	_, err := s.run(ctx, "CALL gds.graph.export('g', {dbName: 'copy'})", nil)
	if got := fmt.Sprint(s.commands); err == nil || got != "[CREATE DATABASE $name WAIT DROP DATABASE $name]" {
		t.Errorf("got %v after %s", err, got)
	}
}

func TestAlgorithmsTakeGraphsWithoutNodesOrRelationships(t *testing.T) {
	for _, nodes := range []int{0, 2} {
		s := newServer(t, gds.Limits{})
		s.rows("CREATE (n:A {c: 1, v: [1.0]}) REMOVE n:A")
		s.rows(fmt.Sprintf("UNWIND range(1, %d) AS c CREATE (:A {c: c, v: [1.0]})", nodes))
		s.rows("CALL gds.graph.project('g', 'A', {R: {type: '*', orientation: 'UNDIRECTED'}}, {nodeProperties: ['c', 'v']})")
		for call, rows := range map[string]int{
			"bridges.stream('g')": 0, "articulationPoints.stream('g')": 0, "triangles('g')": 0, "beta.listProgress()": 0,
			"randomWalk.stream('g')": 0,
			"k1coloring.stream('g')": nodes, "node2vec.stream('g')": nodes, "modularityOptimization.stream('g')": nodes,
			"kmeans.stream('g', {nodeProperty: 'v', k: 2, initialSampler: 'kmeans++', computeSilhouette: true})": nodes,
			"kmeans.stats('g', {nodeProperty: 'v'})": 1, "nodeSimilarity.filtered.stream('g')": 0,
			"modularity.stream('g', {communityProperty: 'c'})": nodes, "conductance.stream('g', {communityProperty: 'c'})": 0,
			"scaleProperties.stream('g', {nodeProperties: ['c', 'v'], scaler: 'stdscore'})": nodes,
			"knn.filtered.stream('g', {nodeProperties: 'v', targetNodeFilter: []})":         0,
			"collapsePath.mutate('g', {pathTemplates: [['R']], mutateRelationshipType: 'C'}) YIELD mutateMillis " +
				"CALL gds.graph.relationships.drop('g', 'C') YIELD graphName RETURN 1": 1,
		} {
			if got, err := s.run(t.Context(), "CALL gds."+call, nil); err != nil || len(got) != rows {
				t.Errorf("%s on %d nodes: %v, %v", strings.Split(call, "(")[0], nodes, got, err)
			}
		}
	}
}
