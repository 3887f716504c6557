package migrate

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/cmd/graticule/internal/seed"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/internal/boltclient"
	"graticule/internal/testing/freeport"
	"graticule/node"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // before any goroutine reads it
	os.Exit(m.Run())
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t testing.TB, uri string) *source {
	t.Helper()
	driver, err := (&options{from: uri}).connect()
	must(t, err)
	t.Cleanup(func() { _ = driver.Close(context.Background()) })
	return &source{driver: driver}
}

// serve starts a server, which stands in for Neo4j; `make interop-migrate` uses the real one.
func serve(t *testing.T) (uri string, src *source) {
	t.Helper()
	cfg := node.Config{DataDir: t.TempDir(), User: "neo4j", Password: "migration"}
	cfg.Bolt.Listen, cfg.HTTP.Listen = freeport.Address(t, "tcp"), freeport.Address(t, "tcp")
	cfg.Cluster.Listen = freeport.Address(t, "udp")
	n, err := node.New(cfg)
	must(t, err)
	done := make(chan error, 1)
	go func() { done <- n.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
	uri = "bolt://neo4j:migration@" + cfg.Bolt.Listen
	src = connect(t, uri)
	for began, poll := time.Now(), time.Tick(50*time.Millisecond); ; <-poll {
		if _, err := src.state(t.Context()); err == nil || time.Since(began) > 2*time.Minute {
			must(t, err)
			return uri, src
		}
	}
}

func migrate(t testing.TB, args ...string) (lines []string, err error) {
	var out strings.Builder
	c := Command()
	c.SetOut(&out)
	c.SetErr(io.Discard)
	c.SetArgs(append(args, "--to-path", t.TempDir()))
	err = c.ExecuteContext(t.Context())
	return strings.Split(strings.TrimSpace(out.String()), "\n"), err
}

func TestMigration(t *testing.T) {
	uri, src := serve(t)
	run := func(database, query string) (rows string) {
		t.Helper()
		r, err := neo4j.ExecuteQuery(t.Context(), src.driver, query, map[string]any{"bytes": []byte{0, 255}},
			neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase(database))
		must(t, err)
		for _, record := range r.Records {
			rows += fmt.Sprintln(record.Values...)
		}
		return rows
	}
	script, err := os.ReadFile("../../../cypher/testdata/every_type.cypher")
	must(t, err)
	for _, statement := range parser.Split(string(script) +
		"UNWIND range(1, 600) AS i CREATE (:A {i: i, b: $bytes})-[:R]->({i: -i}); MATCH (n {i: 7}) DETACH DELETE n") {
		run("neo4j", statement)
	}
	lines, err := migrate(t, "--from", uri, "copy")
	if err != nil || !strings.HasPrefix(lines[1], "verified: 1203 nodes, 603 relationships") {
		t.Fatal(lines, err)
	}
	run("system", lines[2])
	for _, query := range []string{
		"SHOW INDEXES YIELD createStatement",
		`MATCH (a) OPTIONAL MATCH (a)-[r]->(b)
		 RETURN apoc.coll.sort(labels(a)), type(r), properties(a), properties(r), properties(b) ORDER BY id(a), r.n`,
	} {
		if got, want := run("copy", query), run("neo4j", query); got != want {
			t.Errorf("%s:\n got %.3000s\nwant %.3000s", query, got, want)
		}
	}

	before, err := src.state(t.Context())
	must(t, err)
	run("neo4j", "MATCH (n {i: 1}) SET n.i = 0")
	after, err := src.state(t.Context())
	must(t, err)
	c := copier{received: hasher{digest: digest{nodes: before.nodes, relationships: before.relationships}}}
	if c.complete(before, after) == nil {
		t.Error("a write that leaves the counts as they are goes unnoticed")
	}

	run("neo4j", "CYPHER 25 MATCH (n {i: 2}) SET n.v = vector([1], 1, INT8)")
	for flag, want := range map[string]string{"-dneo4j": `property "v"`, "-dnone": "DatabaseNotFound", "-pwrong": "Unauthorized"} {
		_, err := migrate(t, "--from", uri, flag)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "migration@") {
			t.Errorf("%s: %v, want %s", flag, err, want)
		}
	}
}

func TestACopyThatDiffersIsRefused(t *testing.T) {
	s, err := seed.New(t.TempDir(), "copy")
	must(t, err)
	c := &copier{builder: s.Builder, ids: s.IDs, progress: seed.StartProgress(io.Discard)}
	defer c.progress.Stop()
	c.received.part("lost", graph.Int(1))
	must(t, c.node([]any{int64(5), []any{"A"}, map[string]any{"kept": true}}))
	if _, err := c.finish(t.Context(), s, nil); err == nil || !strings.Contains(err.Error(), "but the source sent") {
		t.Error(err)
	}
	must(t, s.Close())
}

// BenchmarkRate compares a whole migration with reading the same rows and dropping them: through the driver, and
// through a client that decodes nothing.
func BenchmarkRate(b *testing.B) {
	uri := os.Getenv("MIGRATE_FROM")
	if uri == "" {
		b.Skip("MIGRATE_FROM names no Neo4j; see make interop-migrate")
	}
	src, ctx := connect(b, uri), b.Context()
	raw, err := boltclient.Dial(ctx, strings.TrimPrefix(uri, "neo4j://"), boltclient.Login{})
	must(b, err)
	seconds := map[string]float64{}
	timed := func(name string, work func() error) {
		began := time.Now()
		must(b, work())
		seconds[name] += time.Since(began).Seconds()
	}
	for b.Loop() {
		for _, query := range []string{nodeQuery, relationshipQuery} {
			statement, err := boltclient.NewStatement(boltclient.Access{Read: true}, query)
			must(b, err)
			timed("raw", func() error { _, err := raw.Do(statement); return err })
			timed("driver", func() error {
				return src.read(ctx, func(tx neo4j.ExplicitTransaction) error {
					return stream(ctx, tx, query, func([]any) error { return nil })
				})
			})
		}
		timed("migration", func() error { _, err := migrate(b, "--from", uri); return err })
	}
	must(b, raw.Close())
	for name, s := range seconds {
		b.ReportMetric(s/float64(b.N), name+"-s")
	}
}
