package consensus

import (
	"sync/atomic"
	"testing"
	"time"
)

// restartAbstaining reopens a member that abstains until it has caught up, and counts the elections it was asked about.
func (c *cluster) restartAbstaining(s string) (asked *atomic.Int64) {
	c.stop(s)
	asked = &atomic.Int64{}
	var member atomic.Pointer[Group]
	g, err := Open(Config{
		Group: "db", Server: s, Log: c.logs[s], Dir: c.t.TempDir(), Machine: c.data[s], Network: c, Term: c.term,
		Abstain: func(string) bool {
			asked.Add(1)
			return member.Load() == nil || !member.Load().CaughtUp()
		},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	member.Store(g)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.up[s] = g
	return asked
}

func pollUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for late := time.After(time.Minute); !done(); {
		select {
		case <-tick.C:
		case <-late:
			t.Fatal("timed out: ", what)
		}
	}
}

func TestAMemberThatAbstainsElectsNobodyUntilItHasCaughtUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b", "c")
	_, g := c.leader()
	c.propose(g, "kept")
	c.stop("a")
	c.stop("b")
	c.stop("c")
	c.start("a")
	asked := c.restartAbstaining("b")
	pollUntil(t, "several elections fail", func() bool {
		if _, known := c.up["a"].Leader(); known {
			t.Fatal("a leader was elected with the vote of a member that abstains")
		}
		return asked.Load() >= 6
	})

	c.start("c")
	pollUntil(t, "it catches up", c.up["b"].CaughtUp)
	pollUntil(t, "the leader's barrier is no lag", func() bool { entries, _ := c.up["b"].Lag(); return entries == 0 })
	leader, _ := c.leader()
	c.stop(leader)
	_, g = c.leader()
	c.propose(g, "with its vote")
}

func TestOneOfTwoMembersNeedNotAbstain(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b")
	_, g := c.leader()
	c.propose(g, "kept")
	c.stop("a")
	c.restartAbstaining("b")
	c.start("a")
	_, g = c.leader()
	c.propose(g, "after the election")
}
