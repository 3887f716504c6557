package gds_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"graticule/node/internal/gds"
	"graticule/status"
)

// ring stores a cycle of n nodes and projects it as g.
func (s *server) ring(n int) {
	s.rows(fmt.Sprintf(`UNWIND range(1, %d) AS k CREATE (n:N {k: k, v: [k, 0.5], ragged: range(0, k %% 2)}) WITH collect(n) AS all
		UNWIND range(0, size(all) - 1) AS i WITH all[i - 1] AS a, all[i] AS b, i
		CREATE (a)-[:R {w: [1, 0, -1, null, 1.0 / 0][i %% 5]}]->(b)`, n))
	s.rows(`CALL gds.graph.project('g', {N: {properties: ['k', 'v', 'ragged']}}, {R: {orientation: 'UNDIRECTED', properties: 'w'}})`)
}

func (s *server) await(what string, holds func(gds.Stats) bool) {
	s.t.Helper()
	for began := time.Now(); !holds(s.Stats()); runtime.Gosched() {
		if time.Since(began) > time.Minute {
			s.t.Fatalf("%s: still %+v", what, s.Stats())
		}
	}
}

func idle(s gds.Stats) bool { return s.Bytes == 0 && s.Running+s.Queued+s.Graphs == 0 }

func TestOversizedJobsAreRefusedAndMemoryComesBack(t *testing.T) {
	s := newServer(t, gds.Limits{Memory: 1 << 20})
	s.ring(1000)
	s.refuses("CALL gds.fastRP.stream('g', {embeddingDimension: 2000000000, sudo: true})", "needs an estimated 21 TiB")
	s.refuses("CALL gds.nodeSimilarity.stats('g', {topK: 1000, similarityCutoff: 0})", "gds.memory.max")
	s.refuses("UNWIND range(1, 100000) AS i RETURN gds.graph.project('h', i, i + 1)", "gds.memory.max")
	s.refuses("UNWIND [1, 0] AS i RETURN gds.graph.project('h', 1 / i)", "by zero")
	s.refuses("UNWIND range(1, 200) AS i CALL gds.graph.project('n' + i, '*', '*') YIELD nodeCount RETURN 1", "gds.memory.max")
	s.expect("CALL gds.degree.stream('g') YIELD score RETURN score LIMIT 1", "[[2]]")
	s.rows("CALL gds.degree.mutate('g', {mutateProperty: 'd'})")
	s.rows("CALL gds.graph.list() YIELD graphName AS name CALL gds.graph.drop(name) YIELD nodeCount RETURN 1")
	s.await("all was dropped", idle)
}

func TestJobsQueueAndEndWithTheirStatement(t *testing.T) {
	s := newServer(t, gds.Limits{Threads: 1})
	s.ring(10)
	start := func(ctx context.Context, query string) chan error {
		done := make(chan error, 1)
		go func() { _, err := s.run(ctx, query, nil); done <- err }()
		return done
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	before := s.Stats().Bytes
	endless := start(ctx, "CALL gds.pageRank.stats('g', {jobId: 'a', maxIterations: 2e9, dampingFactor: 0.999999999, tolerance: 0})")
	s.await("the first job computes", func(s gds.Stats) bool { return s.Bytes > before })
	waiting := start(t.Context(), "CALL gds.wcc.stats('g', {jobId: 'b'})")
	s.await("the second job waits", func(s gds.Stats) bool { return s.Queued == 1 })

	other := join(t, s.network, "b", gds.Limits{})
	other.expect("CALL gds.listProgress() YIELD jobId, status, server", "[[a RUNNING server-a] [b PENDING server-a]]")
	other.expect("CALL gds.graph.drop('g') YIELD nodeCount", "[[10]]") // the jobs keep their graph
	other.caller = user("bob")
	other.refuses("CALL gds.listProgress('a')", "No task with job id `a` was found")
	cancel()
	if err := <-endless; !errors.Is(err, context.Canceled) {
		t.Errorf("the cancelled job ended with %v", err)
	}
	must(t, <-waiting)
	s.await("all has ended", idle)
}

func TestWriteBackCommitsInBatchesAndSurvivesOtherWriters(t *testing.T) {
	s := newServer(t, gds.Limits{WriteBatch: 10})
	s.ring(25)
	batches := 0
	s.db.Began = func() {
		if batches++; batches == 2 {
			s.rows("MATCH (n:N {k: 15}) DETACH DELETE n") // after the snapshot of its batch, which must run again
		}
	}
	s.expect(`CALL gds.degree.write('g', {writeProperty: 'd'}) YIELD nodePropertiesWritten AS written
		MATCH (n:N) RETURN written, sum(n.d)`, "[[24 48]]")
	if batches != 4 {
		t.Errorf("%d batches, want three and one retry", batches)
	}
}

func TestGraphsBelongToTheirUser(t *testing.T) {
	s := newServer(t, gds.Limits{})
	s.ring(3)
	s.caller = user("bob")
	s.expect("CALL gds.graph.list()", "[]")
	s.refuses("CALL gds.wcc.stats('g', {username: 'ada'})", "does not exist")
	s.refuses("CALL gds.graph.drop('g', true, '', 'ada')", "does not exist")
	s.rows("RETURN gds.graph.project('g', 1)")
	s.caller = user("admin")
	s.expect("CALL gds.graph.list() YIELD nodeCount", "[[3] [1]]")
	s.refuses("CALL gds.wcc.stats('g')", "Several users")
	s.expect("CALL gds.graph.drop('g', true, '', 'bob') YIELD nodeCount", "[[1]]")
	s.Maintain(t.Context(), func(o gds.Owner) (bool, bool) { return o.UserID != "ada", true })
	s.await("its user was dropped", idle)
}

func TestNamesResolveAcrossServers(t *testing.T) {
	a := newServer(t, gds.Limits{})
	b, c := join(t, a.network, "b", gds.Limits{}), join(t, a.network, "c", gds.Limits{})
	candidates := []gds.Candidate{{Server: "b", Distance: 2}, {Server: "c", Distance: 1}}
	routes := func(query, want string) {
		t.Helper()
		p, err := a.db.Engine.Prepare(query, 5)
		must(t, err)
		got, err := a.Route(t.Context(), a.caller, gds.NeedsOf(p.Calls(), nil), candidates)
		if err != nil {
			got = status.As(err).Code
		}
		if got != want {
			t.Errorf("%s goes to %s, want %s", query, got, want)
		}
	}
	const project, use = "RETURN gds.graph.project('g', 1)", "CALL gds.wcc.stats('g') YIELD componentCount"
	routes(project, "c")
	b.ring(3)
	routes(project, "b")
	candidates[1].Tagged = true
	routes(project, "c")
	routes(use, "b")
	routes("CALL gds.graph.filter('h', 'g', '*', '*')", "b")
	routes("CALL gds.graph.sample.rwr('h', 'g')", "b")
	routes("CALL gds.graph.generate('h', 10, 2)", "c")
	routes("WITH 'g' AS name RETURN gds.util.nodeProperty(name, 0, 'k')", "b")
	c.refuses(project, "already exists")
	c.refuses(use, "held by server server-b")

	a.network["b"] = nil
	c.refuses(use, "server server-b, which is unreachable")
	c.rows(project)
	a.network["b"] = b
	routes(use, "c")
	a.expect("CALL gds.graph.list() YIELD nodeCount, configuration RETURN nodeCount, configuration.server", "[[1 server-c]]")
	c.Maintain(t.Context(), func(gds.Owner) (bool, bool) { return true, true })
	b.await("the name was taken over", idle)

	c = join(t, a.network, "c", gds.Limits{}) // a restart
	c.refuses(use, "Project it again")
	a.expect("CALL gds.graph.drop('g', false)", "[]")
	c.refuses(use, "It might exist on another database")
	a.network["b"], a.network["c"] = nil, nil
	routes(project, status.DatabaseUnavailable)
}

// TestNoArgumentCausesAFault gives each key of each algorithm, and each argument of the other procedures, odd values.
func TestNoArgumentCausesAFault(t *testing.T) {
	s := newServer(t, gds.Limits{Memory: 64 << 20})
	s.ring(7)
	odd := []any{
		nil, true, int64(-1), int64(0), int64(3), int64(1 << 62), 0.5, "", "*", "k", "v", "w", "ragged", "R",
		[]any{}, []any{nil}, []any{int64(1), int64(1)}, map[string]any{}, map[string]any{"k": nil},
	}
	try := func(query string, params map[string]any) error {
		_, err := s.run(t.Context(), query, params)
		if e := status.As(err); err != nil && (e == nil || e.Classification() != "ClientError") {
			t.Errorf("%s with %v: %v", query, params, err)
		}
		return err
	}
	required := map[string]any{
		"sourceNode": int64(0), "targetNode": int64(3), "k": int64(3), "embeddingDimension": int64(4), "nodeProperties": "v",
		"latitudeProperty": "k", "longitudeProperty": "k", "writeProperty": "out", "writeRelationshipType": "OUT",
		"communityProperty": "k", "nodeProperty": "v", "scaler": "max",
	}
	for _, p := range s.Procedures() {
		if p.Hidden { // an old name of another
			continue
		}
		if strings.HasPrefix(p.Name, "gds.graph.") && !strings.HasSuffix(p.Name, ".drop") {
			query := fmt.Sprintf("CALL %s($g%s)", p.Name, strings.Repeat(", $x", max(len(p.Inputs)-max(p.Optional, 1)-1, 0)))
			for i, x := range odd {
				_ = try(query, map[string]any{"g": "g", "x": x})
				_ = try(query, map[string]any{"g": fmt.Sprint(p.Name, i), "x": x})
			}
		} else if strings.HasSuffix(p.Name, ".stream") || strings.HasSuffix(p.Name, ".write") {
			cfg := map[string]any{"?": true}
			query, params := "CALL "+p.Name+"('g', $cfg)", map[string]any{"cfg": cfg}
			keys := regexp.MustCompile(`'(\w+)'`).FindAllStringSubmatch(try(query, params).Error(), -1)
			clear(cfg)
			for _, key := range keys {
				cfg[key[1]] = required[key[1]]
			}
			must(t, try(query, params))
			for _, key := range keys {
				for _, cfg[key[1]] = range odd {
					_ = try(query, params)
				}
				cfg[key[1]] = required[key[1]]
			}
		}
	}
}
