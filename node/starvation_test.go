package node_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// writeSteadily repeats a statement without a pause. The returned function stops that and gives the number of commits.
func (c *cluster) writeSteadily(d neo4j.DriverWithContext, query string) (stop func() int64) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var commits atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil {
			if _, _, err := c.autoCommit(d, query); err != nil {
				c.t.Errorf("%s: %v", query, err)
				return
			}
			commits.Add(1)
		}
	})
	eventually(c.t, time.Minute, "the writer has begun", func() bool { return commits.Load() > 0 })
	return func() int64 {
		cancel()
		wg.Wait()
		return commits.Load()
	}
}

func TestBulkTransactionsCommitBesideSteadyWriters(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "eu", "eu") // the leader and a secondary
	leader := c.driver("bolt", c.members[0])
	c.run(leader, "CREATE INDEX FOR (i:Item) ON (i.id)", nil)
	c.run(leader, "UNWIND range(1, 3000) AS id CREATE (:Item {id: id, n: 0})", nil)
	stopInserts := c.writeSteadily(leader, "CREATE (:Item {id: 0, n: 0})")
	defer stopInserts()
	stopUpdates := c.writeSteadily(leader, "MATCH (i:Item {id: 3000}) SET i.n = i.n + 1")
	defer stopUpdates()

	const bulk = "MATCH (i:Item) SET i.n = i.n + 1"
	const batch = "CALL () { CREATE (:Batch) } IN TRANSACTIONS "
	var runs int64
	for _, m := range c.members {
		d := c.driver("bolt", m)
		for _, query := range []string{
			bulk,
			bulk + " RETURN i.n", // more rows than the driver pulls at once
			"CALL () { " + bulk + " } IN TRANSACTIONS",
			batch + bulk,
			"CYPHER 25 " + batch + "RETURN 1 AS one NEXT " + bulk,
			"CALL apoc.periodic.iterate('MATCH (i:Item) RETURN i', 'SET i.n = i.n + 1', {})",
			"CALL apoc.periodic.commit('" + bulk + " RETURN 0 * count(*) LIMIT 1')",
			batch + bulk + " RETURN i.n ORDER BY i.n",
		} {
			if _, _, err := c.autoCommit(d, query); err != nil {
				t.Fatalf("%s at %s: %v", query, m.cfg.Name, err)
			}
			runs++
		}
		c.run(d, bulk+" RETURN sum(i.n)", nil) // its result differs each time, so the server can retry it only early
		runs++
	}
	if got := c.value(leader, "MATCH (b:Batch) RETURN count(b)"); got != int64(6) {
		t.Errorf("%v batches were committed for 6 statements", got)
	}
	stopInserts()
	want := fmt.Sprint([][]any{{runs}, {runs + stopUpdates()}})
	if got := c.run(leader, "MATCH (i:Item) WHERE i.id IN [1, 3000] RETURN i.n ORDER BY i.id", nil); fmt.Sprint(got) != want {
		t.Errorf("counters are %v, want %s", got, want)
	}
}

func TestAnUpdatePulledInPartsCommitsBesideInserts(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "UNWIND range(1, 3000) AS id CREATE (:Item {id: id})", nil)
	defer c.writeSteadily(d, "CREATE (:Item {id: 0})")()
	if rows, _, err := c.autoCommit(d, "MATCH (i:Item) SET i.seen = true RETURN i.id"); err != nil || len(rows) <= 3000 {
		t.Errorf("%d rows, %v", len(rows), err)
	}
}

// The client is slower than the other writer, so without a reservation what it has read is always outdated.
func TestARetriedReadModifyWriteCommitsBesideAHotWriter(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE (:Counter {n: 0})", nil)
	defer c.writeSteadily(d, "MATCH (c:Counter) SET c.n = c.n + 1")()
	attempt := func() error {
		tx := c.begin(d)
		defer func() { _ = tx.Close(t.Context()) }()
		for _, query := range []string{"MATCH (c:Counter) RETURN c.n", "MATCH (c:Counter) SET c.n = 0"} {
			if _, err := c.in(tx, query); err != nil {
				return err
			}
			time.Sleep(50 * time.Millisecond) // the client's own work
		}
		return tx.Commit(t.Context())
	}
	if attempt() != nil {
		if err := attempt(); err != nil {
			t.Errorf("the retry: %v", err)
		}
	}
}

func TestSmallUpdatesThatDriversDoNotRetryCommitBesideAHotWriter(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "eu", "eu")
	leader := c.driver("bolt", c.members[0])
	c.run(leader, "CREATE (:Counter {n: 0})", nil)
	const increment = "MATCH (c:Counter) SET c.n = c.n + 1"
	stop := c.writeSteadily(leader, increment)
	defer stop()
	var runs int64
	for _, m := range c.members {
		d := c.driver("bolt", m)
		eventually(t, time.Minute, "the counter is replicated", func() bool {
			return c.value(d, "MATCH (c:Counter) RETURN count(c)") == int64(1)
		})
		for query, want := range map[string]int{
			increment + " WITH c UNWIND range(1, 2500) AS i RETURN c.n":                                    2500, // pulled in parts
			"CALL () { CREATE (:Batch) } IN TRANSACTIONS " + increment + " RETURN c.n, COUNT { (:Batch) }": 1,
		} {
			for range 5 {
				rows, summary, err := c.autoCommit(d, query)
				if err != nil || len(rows) != want || summary.Counters().PropertiesSet() != 1 {
					t.Fatalf("%s at %s: %d rows, %v", query, m.cfg.Name, len(rows), err)
				}
				runs++
			}
		}
	}
	if want, got := runs+stop(), c.value(leader, "MATCH (c:Counter) RETURN c.n"); got != want {
		t.Errorf("the counter is %v after %d increments", got, want)
	}
}

func TestAnOutdatedBulkStatementRunsAgainBeforeItsResultIsSent(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "UNWIND range(1, 3000) AS id CREATE (:Item {n: 0})", nil)
	for i, returned := range []string{"", " RETURN count(*)"} {
		tx := c.begin(d)
		if _, err := c.in(tx, "CREATE (:Run)"); err != nil { // takes the snapshot
			t.Fatal(err)
		}
		c.run(d, "CREATE (:Item {n: $n})", map[string]any{"n": i})
		if _, err := c.in(tx, "MATCH (i:Item) SET i.n = i.n + 1"+returned); err != nil {
			t.Fatal(err)
		}
		if err := tx.Commit(t.Context()); err != nil {
			t.Fatalf("the transaction needs the driver's retry: %v", err)
		}
	}
	if got := fmt.Sprint(c.run(d, "RETURN COUNT { (:Item {n: 2}) }, COUNT { (:Run) }", nil)); got != "[[3002 2]]" {
		t.Errorf("updated items and runs: %s", got)
	}
}
