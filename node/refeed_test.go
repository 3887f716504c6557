package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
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
