package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/telemetry"
)

// inTrace gives a transaction a trace of its own.
func inTrace(id string) func(*neo4j.TransactionConfig) {
	return neo4j.WithTxMetadata(map[string]any{"traceparent": "00-" + id + "-00f067aa0ba902b7-01"})
}

func (c *cluster) trace(t *testing.T, id string) (spans []telemetry.SpanInfo) {
	t.Helper()
	if text := get(t, c.members[0], "/traces/"+id, plainJSON); text[0] == '[' {
		if err := json.Unmarshal([]byte(text), &spans); err != nil {
			t.Fatal(err)
		}
	}
	return spans
}

// A transaction that fails, wherever it does, ends its trace with the code that its
// client is told; the trace shows statements without their data.
func TestTracesTellOfFailures(t *testing.T) {
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE CONSTRAINT FOR (n:Card) REQUIRE n.pin IS UNIQUE", nil)
	c.run(d, "CREATE (:Card {pin: 1234})", nil)
	for i, x := range []struct {
		query, code, shown string
		explicit           bool
	}{
		{"RETURN 'hunter2' +", "Neo.ClientError.Statement.SyntaxError", "", false},
		{"UNWIND [1, 0] AS x RETURN 1 / x", "Neo.ClientError.Statement.ArithmeticError", "UNWIND [?, ?] AS x RETURN ? / x", false},
		{"CREATE (:Card {pin: 1234})", "Neo.ClientError.Schema.ConstraintValidationFailed", "CREATE (:Card {pin: ?})", false},
		{"UNWIND [1, 0] AS x RETURN 1 / x", "Neo.ClientError.Statement.ArithmeticError", "UNWIND [?, ?] AS x RETURN ? / x", true},
		{"CREATE (:Card {pin: 1234})", "Neo.ClientError.Schema.ConstraintValidationFailed", "CREATE (:Card {pin: ?})", true},
		{"CREATE (:Card {pin: 5})", "", "CREATE (:Card {pin: ?})", true},
	} {
		id := fmt.Sprintf("%032x", 0xfa11+i)
		session := d.NewSession(t.Context(), neo4j.SessionConfig{})
		run := func() error {
			if !x.explicit {
				r, err := session.Run(t.Context(), x.query, nil, inTrace(id))
				if err == nil {
					_, err = r.Consume(t.Context())
				}
				return err
			}
			tx, err := session.BeginTransaction(t.Context(), inTrace(id))
			if err != nil {
				return err
			}
			r, err := tx.Run(t.Context(), x.query, nil)
			if err == nil {
				_, err = r.Consume(t.Context())
			}
			if err == nil {
				err = tx.Commit(t.Context())
			}
			return err
		}
		if err := run(); (err != nil) != (x.code != "") {
			t.Fatalf("%s: %v", x.query, err)
		}
		if err := session.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		var root, statement telemetry.SpanInfo
		eventually(t, 10*time.Second, "the trace has its root", func() bool {
			for _, s := range c.trace(t, id) {
				switch s.Name {
				case "bolt.run", "bolt.transaction":
					root = s
				case "cypher.execute":
					statement = s
				}
			}
			return root.Name != ""
		})
		if got, _ := root.Attributes["db.response.status_code"].(string); got != x.code || (root.Error == "") != (x.code == "") {
			t.Errorf("%s (explicit: %v): the trace ends with %q (%s), want %q", x.query, x.explicit, got, root.Error, x.code)
		}
		if root.Attributes["client.address"] != "127.0.0.1" || root.Attributes["db.system.name"] != "graticule" {
			t.Errorf("%s: whose trace is it? %v", x.query, root.Attributes)
		}
		if got, _ := statement.Attributes["db.query.text"].(string); got != x.shown {
			t.Errorf("%s is shown as %q", x.query, got)
		}
	}
}

// A contended update that a follower has the leader run is in one trace with its
// commit, as are updates that are committed together.
func TestTracesOfContendedUpdatesAreWhole(t *testing.T) {
	checkContendedUpdates(t, startCluster(t, "north", "south", "west"))
}

func TestContendedUpdatesAreForwardedAtLevel1(t *testing.T) {
	checkContendedUpdates(t, startClusterWith(t, func(_ int, cfg *node.Config) { cfg.MaxFormatLevel = 1 }, "north", "south", "west"))
}

func checkContendedUpdates(t *testing.T, c *cluster) {
	maker := c.driver("neo4j", c.members[0])
	c.run(maker, "CREATE (:Counter {n: 0})", nil)
	made, err := maker.ExecuteQueryBookmarkManager().GetBookmarks(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	forwarded, together, next := false, false, 1
	eventually(t, time.Minute, "updates were forwarded, and committed together", func() bool {
		var wg sync.WaitGroup
		first := next
		for _, m := range c.members {
			d := c.driver("bolt", m)
			for range 6 {
				id := fmt.Sprintf("%032x", next)
				next++
				wg.Go(func() {
					session := d.NewSession(t.Context(), neo4j.SessionConfig{Bookmarks: made})
					defer session.Close(context.Background())
					r, err := session.Run(t.Context(), "MATCH (c:Counter) SET c.n = c.n + 1", nil, inTrace(id))
					if err == nil {
						_, err = r.Consume(t.Context())
					}
					if err != nil {
						t.Error(err)
					}
				})
			}
		}
		wg.Wait()
		for ; first < next; first++ {
			spans := c.trace(t, fmt.Sprintf("%032x", first))
			has := func(name string, linked bool) bool {
				return slices.ContainsFunc(spans, func(s telemetry.SpanInfo) bool {
					return s.Name == name && (len(s.Links) > 0) == linked && s.Error == ""
				})
			}
			if !has("tx.commit", true) && !has("raft.append", false) {
				t.Fatalf("neither a commit nor a link to one: %+v", spans)
			}
			together = together || has("tx.commit", true)
			forwarded = forwarded || has("tx.forward", false)
		}
		return forwarded && together || t.Failed()
	})
	wantPrinted(t, "counter", c.run(maker, "MATCH (c:Counter) SET c.n = c.n + 1 RETURN c.n", nil), fmt.Sprintf("[[%d]]", next))
}

// The dashboard and the alerts ask for nothing that servers do not tell.
func TestWatchedMetricsAreThere(t *testing.T) {
	tls := ownAuthority(t, time.Now().Add(time.Hour)) // only certificates from files have an expiry
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.BoltTLS, cfg.Triggers = tls, true }, "north", "south", "north")
	d := c.driver("neo4j", c.members[0])
	c.run(d, "CREATE (:Counter {n: 0})", nil)
	if _, _, err := c.autoCommit(d, "RETURN 1 / 0"); err == nil {
		t.Fatal("division by zero")
	}
	leader := c.leader()
	if code, _ := c.backup(leader, "/db/neo4j/backup", "neo4j", testPassword); code != 200 {
		t.Fatalf("a backup gives %d", code)
	}
	a, b := c.begin(c.driver("bolt", leader)), c.begin(c.driver("bolt", leader))
	for _, tx := range []neo4j.ExplicitTransaction{a, b} { // b is run again
		if _, err := c.in(tx, "MATCH (c:Counter) RETURN count(c)"); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.in(a, "CREATE (:Counter)"); err != nil {
		t.Fatal(err)
	}
	if err := a.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := c.in(b, "CREATE (:Other)"); err != nil {
		t.Fatal(err)
	}
	if err := b.Commit(t.Context()); err == nil {
		t.Fatal("a transaction that saw another count was committed")
	}
	s, archive := site{c, d}, "file://"+t.TempDir()
	s.awaits("system", "CALL dbms.cluster.formatLevel() YIELD clusterLevel RETURN min(clusterLevel) >= 3", "[true]")
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI '%s'", archive)
	s.do("system", "CREATE REPLICA DATABASE standby OPTIONS {replicaConfig: {pullURI: '%s'}} WAIT", archive)
	s.awaits("system", "CALL dbms.archive.standbys() YIELD error RETURN error IS NULL", "[true]")
	s.do("system", "CALL apoc.trigger.install('neo4j', 'counted', 'RETURN 1', {phase: 'after'})")
	c.run(d, "CREATE (:Triggering)", nil)
	metric := regexp.MustCompile(`graticule_\w+`)
	told := map[string]bool{}
	for _, m := range c.members {
		for _, name := range regexp.MustCompile(`(?m)^graticule_\w+`).FindAllString(get(t, m, "/metrics", "text/plain"), -1) {
			told[name] = true
		}
	}
	c.run(d, "CREATE DATABASE short WAIT", nil, neo4j.ExecuteQueryWithDatabase("system"))
	c.run(d, "CREATE ()", nil, neo4j.ExecuteQueryWithDatabase("short"))
	c.run(d, "DROP DATABASE short WAIT", nil, neo4j.ExecuteQueryWithDatabase("system"))
	for _, m := range c.members {
		if text := get(t, m, "/metrics", "text/plain"); strings.Contains(text, `database="short"`) {
			t.Errorf("%s counts for a database that was dropped", m.cfg.Name)
		}
	}
	files, err := filepath.Glob("../docs/monitoring/*")
	if err != nil || len(files) < 2 {
		t.Fatalf("%v, %v: want a dashboard and alerts", files, err)
	}
	for _, file := range append(files, "../docs/telemetry.md") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range metric.FindAllString(string(text), -1) {
			if !told[name] && !told[name+"_count"] {
				t.Errorf("%s: no server tells %s", file, name)
			}
		}
	}
}
