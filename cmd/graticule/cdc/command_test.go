package cdc

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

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

// serve starts a server whose default database captures changes.
func serve(t testing.TB) (uri string, run func(query string)) {
	uri, _, run = serveWithHTTP(t)
	return uri, run
}

func serveWithHTTP(t testing.TB) (uri, web string, run func(query string)) {
	cfg := node.Config{DataDir: t.TempDir(), User: "neo4j", Password: "captured"}
	cfg.Bolt.Listen, cfg.HTTP.Listen = freeport.Address(t, "tcp"), freeport.Address(t, "tcp")
	cfg.Cluster.Listen = freeport.Address(t, "udp")
	n, err := node.New(cfg)
	must(t, err)
	done := make(chan error, 1)
	go func() { done <- n.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
	uri = "bolt://neo4j:captured@" + cfg.Bolt.Listen
	driver, err := (&options{address: uri}).connect()
	must(t, err)
	t.Cleanup(func() { _ = driver.Close(t.Context()) })
	try := func(query string) error {
		session := driver.NewSession(t.Context(), neo4j.SessionConfig{})
		defer func() { _ = session.Close(t.Context()) }()
		result, err := session.Run(t.Context(), query, map[string]any{"bytes": []byte{0, 255}})
		if err == nil {
			_, err = result.Consume(t.Context())
		}
		return err
	}
	for began, poll := time.Now(), time.Tick(50*time.Millisecond); ; <-poll {
		if err := try("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'"); err == nil || time.Since(began) > 2*time.Minute {
			must(t, err)
			return uri, cfg.HTTP.Listen, func(query string) { must(t, try(query)) }
		}
	}
}

func TestSnapshotThenChanges(t *testing.T) {
	uri, run := serve(t)
	execute := func(args ...string) (string, error) {
		var out strings.Builder
		c := Command()
		c.SetOut(&out)
		c.SetErr(io.Discard)
		c.SetArgs(append(args, "-a", uri, "--once"))
		err := c.ExecuteContext(t.Context())
		return out.String(), err
	}
	events := func(args ...string) (all []any) {
		t.Helper()
		out, err := execute(args...)
		must(t, err)
		for line := range strings.Lines(out) {
			var row struct{ Event any }
			must(t, json.Unmarshal([]byte(line), &row))
			all = append(all, row.Event)
		}
		return all
	}
	run("CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS UNIQUE")
	run("CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS NOT NULL")
	run("CREATE CONSTRAINT FOR (p:P) REQUIRE p.optional IS UNIQUE")
	run("CREATE CONSTRAINT FOR ()-[r:R]-() REQUIRE r.w IS RELATIONSHIP KEY")
	run(`CREATE (:P {id: 1, optional: 1})-[:R {w: 2}]->(:Q {all: [1.0, 0.0 / 0], bytes: $bytes, text: 'é"\n', day: date('1960-01-02'),
		at: datetime('2020-06-01T12:00[Europe/Paris]'), clock: time('01:02:03+02:00'), local: localdatetime('2020-03-29T02:30'),
		long: duration('P1M2DT3S'), place: point({x: 1, y: 2})})`)

	cursor := filepath.Join(t.TempDir(), "cursor")
	snapshot, captured := events("--snapshot", "--cursor", cursor), events("--from", "earliest")
	if len(snapshot) != 3 || !reflect.DeepEqual(snapshot, captured) {
		t.Errorf("snapshot %v\ncaptured %v", snapshot, captured)
	}
	const values = `{"all":[1.0,"NaN"],"at":"2020-06-01T12:00:00+02:00[Europe/Paris]","bytes":"AP8=","clock":"01:02:03+02:00",` +
		`"day":"1960-01-02","local":"2020-03-29T02:30:00","long":"P1M2DT3S","place":{"srid":7203,"x":1.0,"y":2.0},"text":"é\"\n"}`
	if out, err := execute("--snapshot", "--selectors", `{"select":"n","labels":["Q"]}`); !strings.Contains(out, values) || strings.Count(out, "\n") != 1 {
		t.Errorf("%s%v", out, err)
	}
	run("UNWIND range(2, 6000) AS i CREATE (:P {id: i})")
	for _, want := range []int{5999, 0} {
		if got := events("--snapshot", "--cursor", cursor, "neo4j"); len(got) != want {
			t.Errorf("%d events, want %d", len(got), want)
		}
	}
	if got := events("--from", "earliest", "--selectors", `[{"select":"n","key":{"id":7}}]`); len(got) != 1 {
		t.Errorf("selected %v", got)
	}

	empty, unused := filepath.Join(t.TempDir(), "empty"), filepath.Join(t.TempDir(), "unused")
	must(t, os.WriteFile(empty, nil, 0o600))
	for want, args := range map[string][]string{
		"holds no change identifier":    {"--cursor", empty},
		"no such file":                  {"--snapshot", "--cursor", filepath.Join(unused, "cursor")},
		"not a valid change identifier": {"--from", "yesterday", "--cursor", unused},
		"by labels and type":            {"--snapshot", "--selectors", `{"select":"n","operation":"d"}`},
		"'select' must be":              {"--snapshot", "--selectors", `{"select":"x"}`},
		"--selectors":                   {"--selectors", `[`},
	} {
		if out, err := execute(args...); err == nil || !strings.Contains(err.Error(), want) || out != "" {
			t.Errorf("%v: %q, %v", args, out, err)
		}
	}
	if _, err := os.Stat(unused); err == nil {
		t.Error("a refused identifier was saved")
	}
}
