package node_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// What a leader has shown is not confirmed once it leads no more: another one may have
// led, and committed something newer, when it was read.
func TestReadsOfALostLeaderFail(t *testing.T) {
	if simulated(t, TestReadsOfALostLeaderFail) {
		return
	}
	c := startCluster(t, "north", "south", "west")
	name := leaderOf(c)
	var leader *member
	var others []*member
	for _, m := range c.members {
		if m.cfg.Name == name {
			leader = m
		} else {
			others = append(others, m)
		}
	}
	d := c.driver("bolt", leader)
	c.run(d, "CREATE (:X {n: 0})", nil)
	open := map[string]neo4j.ExplicitTransaction{}
	for _, query := range []string{"MATCH (x:X) RETURN x.n", "MERGE (x:X {n: 0}) RETURN x.n"} {
		open[query] = c.begin(d)
		if _, err := c.in(open[query], query); err != nil {
			t.Fatal(err)
		}
	}
	var wg sync.WaitGroup
	for _, m := range others {
		wg.Go(m.stop)
	}
	wg.Wait()
	eventually(t, 20*time.Second, "the leader without a majority gives up", func() bool {
		r, err := http.Get("http://" + leader.cfg.HTTP.Listen + "/db/neo4j/cluster/writable")
		if err != nil {
			return false
		}
		r.Body.Close()
		return r.StatusCode != http.StatusOK
	})
	for query, tx := range open {
		if err := tx.Commit(t.Context()); codeOf(err) != "Neo.TransientError.Transaction.LeaderSwitch" {
			t.Errorf("%s: %v", query, err)
		}
	}
}

// A client that takes the first rows and discards the others has read too.
func TestADiscardedReadOfALostLeaderFails(t *testing.T) {
	if simulated(t, TestADiscardedReadOfALostLeaderFails) {
		return
	}
	w := simulatedWires
	c := startCluster(t, "north", "south", "west")
	d := c.driver("neo4j", c.members[0])
	c.run(d, "UNWIND range(1, 10) AS n CREATE (:X {n: n})", nil, neo4j.ExecuteQueryWithDatabase("neo4j"))
	for i, m := range c.members {
		w.set(m, c.members[(i+1)%3], true)
	}
	s := d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "neo4j", FetchSize: 2})
	defer s.Close(t.Context())
	r, err := s.Run(t.Context(), "MATCH (x:X) RETURN x.n", nil)
	if err == nil { // else it has given up leading already
		r.Next(t.Context())
		_, err = r.Consume(t.Context())
	}
	if err == nil {
		t.Error("a leader that reaches nobody has confirmed a read")
	}
}
