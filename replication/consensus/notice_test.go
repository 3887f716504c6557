package consensus

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// hop is the way from the leader to the nearest member in these tests; the next one is
// two hops away, and so on.
const hop = 100 * time.Microsecond

// nearby runs a test in a world whose first member leads and has committed for a while.
func nearby(t *testing.T, members []string, test func(*testing.T, *world, *Group)) {
	synctest.Test(t, func(t *testing.T) {
		ways := slices.Repeat([]time.Duration{hop}, len(members)*(len(members)-1)/2)
		for i := range members[1:] {
			ways[i] *= time.Duration(i + 1)
		}
		w := newWorld(t, members, ways...)
		defer w.end()
		g := w.led(members[0])
		w.commits(g, 100)
		test(t, w, g)
		for _, s := range members {
			w.join(s)
		}
		time.Sleep(time.Minute) // until every deadline has passed
	})
}

var three = []string{"leader", "quick", "slow"}

// commits has n entries committed one after the other. It gives the longest time of one,
// and how often each member has synced its log meanwhile.
func (w *world) commits(g *Group, n int) (longest time.Duration, syncs map[string]int64) {
	for _, count := range w.syncs {
		count.Store(0)
	}
	for range n {
		began := time.Now()
		if _, _, err := g.Propose([]byte("x")).Wait(w.t.Context()); err != nil {
			w.t.Fatal(err)
		}
		longest = max(longest, time.Since(began))
	}
	syncs = map[string]int64{}
	for s, count := range w.syncs {
		syncs[s] = count.Load()
	}
	return longest, syncs
}

// lag gives the time until a member has applied what g has.
func (w *world) lag(g *Group, member string) time.Duration {
	began := time.Now()
	if err := w.data[member].WaitApplied(w.t.Context(), g.Committed()); err != nil {
		w.t.Fatal(err)
	}
	return time.Since(began)
}

func TestEveryMemberGetsEachEntryAtOnce(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		if _, syncs := w.commits(g, 200); syncs["slow"] < 190 {
			t.Errorf("the member outside the quorum synced %d times for 200 commits", syncs["slow"])
		}
	})
}

func TestALoneCommitIsToldAtOnce(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		time.Sleep(time.Second)
		w.commits(g, 1)
		if lag := w.lag(g, "slow"); lag != 2*hop {
			t.Errorf("the slow member applied it after %v, want %v", lag, 2*hop)
		}
	})
}

func TestAFewCommitsAreNotHeldBack(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		for _, s := range three[1:] {
			time.Sleep(time.Second)
			w.commits(g, 5)
			if lag := w.lag(g, s); lag > noticeDelay+2*hop {
				t.Errorf("%s applied the last one after %v", s, lag)
			}
		}
	})
}

func TestNothingIsLostOnALAN(t *testing.T) { neverLost(t, hop, 2*hop, 3*hop) }

func TestParkedSendersDelayNothing(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		time.Sleep(2 * parkAfter)
		if took, _ := w.commits(g, 1); took != 2*hop {
			t.Errorf("the first commit after a pause took %v", took)
		}
		time.Sleep(2 * parkAfter)
		w.led("slow")
	})
}
