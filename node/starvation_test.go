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
	c := startCluster(t, "eu", "eu") // the leader and a secondary
	leader := c.driver("bolt", c.members[0])
	c.run(leader, "CREATE INDEX FOR (i:Item) ON (i.id)", nil)
	c.run(leader, "UNWIND range(1, 3000) AS id CREATE (:Item {id: id, n: 0})", nil)
	stopInserts := c.writeSteadily(leader, "CREATE (:Item {id: 0, n: 0})")
	defer stopInserts()
	stopUpdates := c.writeSteadily(leader, "MATCH (i:Item {id: 3000}) SET i.n = i.n + 1")
	defer stopUpdates()

	const bulk = "MATCH (i:Item) SET i.n = i.n + 1"
	var runs int64
	for _, m := range c.members {
		d := c.driver("bolt", m)
		for _, query := range []string{
			bulk,
			bulk + " RETURN i.n", // more rows than the driver pulls at once
			"CALL () { " + bulk + " } IN TRANSACTIONS",
		} {
			if _, _, err := c.autoCommit(d, query); err != nil {
				t.Fatalf("%s at %s: %v", query, m.cfg.Name, err)
			}
			runs++
		}
		c.run(d, bulk+" RETURN sum(i.n)", nil) // its result differs each time, so only the driver can retry it
		runs++
	}
	stopInserts()
	want := fmt.Sprint([][]any{{runs}, {runs + stopUpdates()}})
	if got := c.run(leader, "MATCH (i:Item) WHERE i.id IN [1, 3000] RETURN i.n ORDER BY i.id", nil); fmt.Sprint(got) != want {
		t.Errorf("counters are %v, want %s", got, want)
	}
}

func TestAnUpdatePulledInPartsCommitsBesideInserts(t *testing.T) {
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
