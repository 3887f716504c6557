package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

// A secondary does not wait the 5 s of its feed's timeout when its source was the leader, and another has been elected.
func TestASecondaryLeavesADeadLeaderAfterTheElection(t *testing.T) {
	if simulated(t, TestASecondaryLeavesADeadLeaderAfterTheElection) {
		return
	}
	c := startCluster(t, "north", "south", "west", "north", "south", "west")
	name := leaderOf(c)
	at := slices.IndexFunc(c.members, func(m *member) bool { return m.cfg.Name == name })
	leader, follower, secondary := c.members[at], c.driver("bolt", c.members[(at+1)%3]), c.driver("bolt", c.members[at+3])
	time.Sleep(3 * time.Second) // simulated; every secondary has moved to the primary of its region
	c.run(secondary, "CREATE (:Before)", nil)
	for _, m := range c.members {
		simulatedWires.set(leader, m, true)
	}
	began := time.Now()
	time.Sleep(2 * time.Second) // the election
	c.run(follower, "CREATE (:After)", nil)
	eventually(t, time.Minute, "the secondary has the commit of the new leader", func() bool {
		return len(c.run(secondary, "MATCH (n:After) RETURN n", nil, neo4j.ExecuteQueryWithReadersRouting())) == 1
	})
	if took := time.Since(began); took > 3500*time.Millisecond {
		t.Errorf("it took %v", took)
	}
}

// The first write of a server asks the leader for ids. It does not wait the 5 s of a call to a leader that is gone.
func TestAFirstWriteLeavesADeadLeaderAfterTheElection(t *testing.T) {
	if simulated(t, TestAFirstWriteLeavesADeadLeaderAfterTheElection) {
		return
	}
	c := startCluster(t, "north", "south", "west")
	name := leaderOf(c)
	at := slices.IndexFunc(c.members, func(m *member) bool { return m.cfg.Name == name })
	follower := c.driver("bolt", c.members[(at+1)%3])
	c.run(follower, "RETURN 1", nil)
	for _, m := range c.members {
		simulatedWires.set(c.members[at], m, true)
	}
	began := time.Now()
	if _, _, err := c.autoCommit(follower, "CREATE (:First)"); err != nil || time.Since(began) > 4*time.Second {
		t.Errorf("after %v: %v", time.Since(began), err)
	}
}

// A statement that times out while it waits for the leader says nothing about the leader: the next one goes there at once.
func TestAClientsTimeoutDoesNotMakeTheLeaderASuspect(t *testing.T) {
	if simulated(t, TestAClientsTimeoutDoesNotMakeTheLeaderASuspect) {
		return
	}
	const rtt = 100 * time.Millisecond
	addresses := []string{freeport.Address(t, "udp"), freeport.Address(t, "udp"), freeport.Address(t, "udp")}
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		cfg.Cluster.Listen, cfg.LeadersStay = addresses[i], true
		for j, address := range addresses {
			if j != i {
				cfg.Emulate = append(cfg.Emulate, node.PeerDelay{Addr: address, RTT: rtt})
			}
		}
	}, "north", "south", "west")
	name := leaderOf(c)
	follower := c.driver("bolt", c.members[slices.IndexFunc(c.members, func(m *member) bool { return m.cfg.Name != name })])
	c.run(follower, "RETURN 1", nil)
	for _, s := range []struct{ waitsFor, text string }{
		{"ids", "CREATE (:X)"}, {"the read index", "CALL gds.graph.project('g', '*', '*')"},
	} {
		session := follower.NewSession(t.Context(), neo4j.SessionConfig{})
		r, err := session.Run(t.Context(), s.text, nil, neo4j.WithTxTimeout(rtt/4))
		if err == nil {
			_, err = r.Consume(t.Context())
		}
		if _ = session.Close(t.Context()); !strings.Contains(codeOf(err), "TimedOut") {
			t.Fatalf("a statement that waits for %s gives %v", s.waitsFor, err)
		}
		began := time.Now()
		c.run(follower, "CREATE (:X)", nil)
		if took := time.Since(began); took > 10*rtt {
			t.Errorf("a write took %v after a statement that waited for %s and ended with %v", took, s.waitsFor, err)
		}
	}
}
