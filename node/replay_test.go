package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// begin opens an explicit transaction that no driver repeats.
func (c *cluster) begin(d neo4j.DriverWithContext) neo4j.ExplicitTransaction {
	c.t.Helper()
	s := d.NewSession(c.t.Context(), neo4j.SessionConfig{})
	c.t.Cleanup(func() { _ = s.Close(c.t.Context()) })
	tx, err := s.BeginTransaction(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return tx
}

// in runs a statement in a transaction and gives its rows.
func (c *cluster) in(tx neo4j.ExplicitTransaction, query string) ([][]any, error) {
	result, err := tx.Run(c.t.Context(), query, nil)
	if err != nil {
		return nil, err
	}
	records, err := result.Collect(c.t.Context())
	rows := make([][]any, len(records))
	for i, r := range records {
		rows[i] = r.Values
	}
	return rows, err
}

// An explicit transaction waits for another one that has written the same, then runs
// on what that one has committed, and commits.
func TestExplicitTransactionsWaitForEachOther(t *testing.T) {
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	for _, x := range []struct{ before, first, second, rows, after string }{
		{"CREATE (:X {n: 0})", "MATCH (x:X) SET x.n = x.n + 1", "MATCH (x:X) SET x.n = x.n + 1 RETURN x.n", "[[2]]", "[[2]]"},
		{"CREATE (:X {n: 0})", "MATCH (x:X) DELETE x", "MATCH (x:X) SET x.n = 7 RETURN x.n", "[]", "[]"},
		{"CREATE (:X {n: 0})", "MATCH (x:X) SET x.n = 5", "MATCH (x:X) DELETE x", "[]", "[]"},
		{"CREATE CONSTRAINT one IF NOT EXISTS FOR (x:X) REQUIRE x.id IS UNIQUE", "CREATE (:X {id: 1, n: 3})", "MERGE (x:X {id: 1}) ON MATCH SET x.n = x.n + 1 RETURN x.n", "[[4]]", "[[4]]"},
	} {
		c.run(d, "MATCH (x:X) DELETE x", nil)
		c.run(d, x.before, nil)
		one, two := c.begin(d), c.begin(d)
		if _, err := c.in(two, "CREATE (:Own) RETURN 1"); err != nil {
			t.Fatal(err)
		}
		if _, err := c.in(one, x.first); err != nil {
			t.Fatal(err)
		}
		var rows [][]any
		waited := make(chan error, 1)
		go func() {
			var err error
			rows, err = c.in(two, x.second)
			waited <- err
		}()
		eventually(t, 10*time.Second, "the second statement waits", func() bool {
			const blocked = "SHOW TRANSACTIONS YIELD currentQuery, status WHERE currentQuery = $q AND status STARTS WITH 'Blocked'"
			return len(c.run(d, blocked+" RETURN 1", map[string]any{"q": x.second})) == 1
		})
		if err := errors.Join(one.Commit(t.Context()), <-waited, two.Commit(t.Context())); err != nil {
			t.Errorf("%s beside %s: %v", x.second, x.first, err)
		}
		if got := fmt.Sprint(rows); got != x.rows {
			t.Errorf("%s behind %s gave %s, want %s", x.second, x.first, got, x.rows)
		}
		if got := fmt.Sprint(c.run(d, "MATCH (x:X) RETURN x.n", nil)); got != x.after {
			t.Errorf("after %s and %s there is %s, want %s", x.first, x.second, got, x.after)
		}
	}
	if got := c.run(d, "MATCH (o:Own) RETURN count(o)", nil)[0][0]; got != int64(4) {
		t.Errorf("%v nodes of statements that ran again, want 4", got)
	}
}

// A transaction that read what a newer commit has changed runs again by itself, unless
// its client has seen the old.
func TestATransactionRunsAgainUnlessItsClientSawTheOld(t *testing.T) {
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE (:X {n: 0})", nil)
	for _, x := range []struct {
		query string
		ok    bool
	}{
		{"MATCH (x:X) CREATE (y:Y {n: x.n}) RETURN elementId(y)", true},
		{"MATCH (x:X) CREATE (:Y {n: x.n}) RETURN x.n", false},
		{"MATCH (x:X) CREATE (:Y {n: x.n, at: datetime()}) RETURN datetime(), rand() < 2", true},
	} {
		c.run(d, "MATCH (y:Y) DELETE y", nil)
		tx := c.begin(d)
		if _, err := c.in(tx, x.query); err != nil {
			t.Fatal(err)
		}
		c.run(d, "MATCH (x:X) SET x.n = x.n + 1", nil)
		err := tx.Commit(t.Context())
		if x.ok != (err == nil) {
			t.Errorf("%s: %v, want success: %v", x.query, err, x.ok)
		}
		if got := c.run(d, "MATCH (x:X), (y:Y) RETURN x.n = y.n", nil); err == nil && fmt.Sprint(got) != "[[true]]" {
			t.Errorf("%s wrote what was outdated: %v", x.query, got)
		}
	}
}

// Explicit transactions on all servers that count in one node all commit, without a
// driver that repeats them.
func TestContendedExplicitTransactionsCommit(t *testing.T) {
	c := startCluster(t, "north", "south", "west")
	leaderOf(c)
	c.run(c.driver("neo4j", c.members[0]), "CREATE (:Counter {n: 0})", nil)
	const clients, each = 4, 6
	var wg sync.WaitGroup
	for _, m := range c.members {
		d := c.driver("bolt", m)
		eventually(t, 30*time.Second, m.cfg.Name+" has the counter", func() bool {
			return len(c.run(d, "MATCH (c:Counter) RETURN c", nil, neo4j.ExecuteQueryWithReadersRouting())) == 1
		})
		for range clients {
			wg.Go(func() {
				for range each {
					tx := c.begin(d)
					_, err := c.in(tx, "MATCH (c:Counter) SET c.n = c.n + 1")
					if err == nil {
						_, err = c.in(tx, "CREATE (:Count)")
					}
					if err = errors.Join(err, tx.Commit(t.Context())); err != nil {
						t.Errorf("%s: %v", m.cfg.Name, err)
					}
				}
			})
		}
	}
	wg.Wait()
	got := c.run(c.driver("neo4j", c.members[0]), "MATCH (c:Counter) RETURN c.n, COUNT { (:Count) }", nil)[0]
	if want := int64(clients * each * len(c.members)); got[0] != want || got[1] != want {
		t.Errorf("the counter stands at %v of %d, with %v nodes beside", got[0], want, got[1])
	}
}

// A transaction whose copy was closed, because the database has moved, and which met a
// newer commit elsewhere, is refused and does not wait for that commit to come here.
func TestATransactionOnACopyThatLeftEnds(t *testing.T) {
	if simulated(t, TestATransactionOnACopyThatLeftEnds) {
		return
	}
	c := startCluster(t, "north", "south", "west")
	leaderOf(c)
	d := c.driver("neo4j", c.members[0])
	c.run(d, "CREATE (:X {n: 0})", nil)
	open := map[*member]neo4j.ExplicitTransaction{}
	for _, m := range c.members {
		own := c.driver("bolt", m)
		eventually(t, 10*time.Second, "the node is there", func() bool {
			return len(c.run(own, "MATCH (x:X) RETURN x", nil, neo4j.ExecuteQueryWithReadersRouting())) == 1
		})
		open[m] = c.begin(own)
		if _, err := c.in(open[m], "MATCH (x:X) SET x.n = x.n + 1"); err != nil {
			t.Fatal(err)
		}
	}
	c.run(d, "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY", nil, neo4j.ExecuteQueryWithDatabase("system"))
	holds := func(m *member) bool {
		r, err := http.Get("http://" + m.cfg.HTTP.Listen + "/db/neo4j/cluster/available")
		if err != nil {
			t.Fatal(err)
		}
		defer r.Body.Close()
		return r.StatusCode == http.StatusOK
	}
	eventually(t, 30*time.Second, "two copies are gone", func() bool {
		return len(slices.DeleteFunc(slices.Clone(c.members), holds)) == 2
	})
	for _, m := range c.members {
		if holds(m) {
			if err := open[m].Commit(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, m := range c.members {
		if holds(m) {
			continue
		}
		began := time.Now()
		err := open[m].Commit(t.Context())
		if took := time.Since(began); !neo4j.IsRetryable(err) || took > 15*time.Second {
			t.Errorf("after %v: %v", took, err)
		}
	}
}

func TestATransactionEndsWithItsDatabase(t *testing.T) {
	c := startCluster(t, "here")
	system := neo4j.ExecuteQueryWithDatabase("system")
	d := c.driver("bolt", c.members[0])
	for name, last := range map[string]func(tx neo4j.ExplicitTransaction) error{
		"statement": func(tx neo4j.ExplicitTransaction) error { _, err := c.in(tx, "RETURN 1"); return err },
		"commit":    func(tx neo4j.ExplicitTransaction) error { return tx.Commit(t.Context()) },
	} {
		tx := c.begin(d)
		if _, err := c.in(tx, "CREATE (:X)"); err != nil {
			t.Fatal(err)
		}
		c.run(d, "STOP DATABASE neo4j WAIT", nil, system)
		var e *neo4j.Neo4jError
		if err := last(tx); !errors.As(err, &e) || e.Code != "Neo.TransientError.General.DatabaseUnavailable" {
			t.Errorf("%s: %v", name, err)
		}
		c.run(d, "START DATABASE neo4j WAIT", nil, system)
	}
}

// An update that conflicts after its replica was closed cannot get a newer snapshot there. It is not run again and again.
func TestAnUpdateEndsWithItsReplica(t *testing.T) {
	if simulated(t, TestAnUpdateEndsWithItsReplica) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Triggers = true }, "north", "south", "west")
	system := neo4j.ExecuteQueryWithDatabase("system")
	d := c.driver("neo4j", c.members[0])
	// With a trigger an update is not forwarded to the leader.
	c.run(d, "CALL apoc.trigger.install('neo4j', 'any', 'RETURN 1', {phase: 'before'})", nil, system)
	c.run(d, "CREATE (:X {n: 0})", nil)
	time.Sleep(time.Second) // simulated; all have it
	began := time.Now()
	var updates sync.WaitGroup
	var committed atomic.Int64
	for _, m := range c.members {
		for _, scheme := range []string{"bolt", "neo4j"} {
			for _, change := range []string{"SET x.n = n + 1", "FOREACH (none IN [] | SET x.n = n)"} {
				own := c.driver(scheme, m)
				updates.Go(func() {
					_, _, err := c.autoCommit(own, "MATCH (x:X) WITH x, x.n AS n CALL apoc.util.sleep(8000) "+change)
					if err == nil && strings.HasPrefix(change, "SET") {
						committed.Add(1)
					}
					if took := time.Since(began); err != nil && !neo4j.IsRetryable(err) || took > 2*time.Minute { // they take turns
						t.Errorf("%s with %s on %s after %v: %v", change, scheme, m.cfg.Name, took, err)
					}
				})
			}
		}
	}
	time.Sleep(time.Second)
	c.run(d, "STOP DATABASE neo4j WAIT", nil, system)
	c.run(d, "START DATABASE neo4j WAIT", nil, system)
	c.run(d, "MATCH (x:X) SET x.n = x.n + 10", nil)
	updates.Wait()
	if n := c.run(d, "MATCH (x:X) RETURN x.n", nil)[0][0]; n != 10+committed.Load() {
		t.Errorf("the counter is %v after %d updates", n, committed.Load())
	}
}
