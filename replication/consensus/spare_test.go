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

// lag gives the time until a member has applied what g has; that is no use of it.
func (w *world) lag(g *Group, member string) time.Duration {
	began := time.Now()
	if err := w.data[member].WaitApplied(w.t.Context(), g.Committed()); err != nil {
		w.t.Fatal(err)
	}
	return time.Since(began)
}

func TestOnlyAMajoritySyncsEachCommit(t *testing.T) {
	for _, members := range [][]string{{"a", "b"}, {"a", "b", "c"}, {"a", "b", "c", "d"}, {"a", "b", "c", "d", "e"}} {
		nearby(t, members, func(t *testing.T, w *world, g *Group) {
			needed := len(members) / 2
			longest, syncs := w.commits(g, 500)
			if want := 2 * hop * time.Duration(needed); longest != want {
				t.Errorf("a commit of %v took %v, want %v", members, longest, want)
			}
			for i, s := range members {
				if i <= needed && syncs[s] != 500 || i > needed && syncs[s] > 25 {
					t.Errorf("%s of %v synced %d times for 500 commits", s, members, syncs[s])
				}
				if lag := w.lag(g, s); lag > spareRest+ms {
					t.Errorf("%s of %v applied the last commit after %v", s, members, lag)
				}
			}
		})
	}
}

func TestASpareMemberStandsIn(t *testing.T) {
	for name, lose := range map[string]func(*world, *Group){
		"cut off": func(w *world, _ *Group) { w.sever("quick") },
		"stopped": func(w *world, _ *Group) { w.stop("quick") },
		"slowed": func(w *world, _ *Group) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.delay[[2]string{"leader", "quick"}] = 3 * ms
		},
		"without a vote": func(w *world, g *Group) { g.raft.DemoteVoter("quick", 0, 0) },
	} {
		nearby(t, three, func(t *testing.T, w *world, g *Group) {
			lose(w, g)
			if longest, _ := w.commits(g, 20); longest > spareRest+ms {
				t.Errorf("%s: a commit took %v", name, longest)
			}
			if longest, _ := w.commits(g, 200); longest != 4*hop {
				t.Errorf("%s: a later commit took %v, want %v", name, longest, 4*hop)
			}
		})
	}
}

func TestAMemberInUseIsNotSpare(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		w.up["slow"].Use()
		w.commits(g, 200)
		for n := range 30 {
			w.commits(g, n+1)
			if lag := w.lag(g, "slow"); lag > noticeDelay+2*hop {
				t.Fatalf("it applied the last of %d commits after %v", n+1, lag)
			}
		}
		time.Sleep(usedFor)
		w.commits(g, 100)
		if _, syncs := w.commits(g, 500); syncs["slow"] > 25 {
			t.Errorf("it synced %d times for 500 commits, long after it was used", syncs["slow"])
		}
	})
}

func TestAMemberThatStandsByAppliesInBatches(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		w.up["slow"].Use()
		w.commits(g, 500)
		j := w.data["quick"]
		j.mu.Lock()
		defer j.mu.Unlock()
		if j.batches > steadyRun+30 {
			t.Errorf("it applied %d entries in %d batches", len(j.entries), j.batches)
		}
	})
}

func TestALoneCommitIsToldAtOnce(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		time.Sleep(time.Second)
		w.commits(g, 1)
		if lag := w.lag(g, "slow"); lag != 2*hop {
			t.Errorf("a spare member applied it after %v, want %v", lag, 2*hop)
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

// More entries come during one rest than a message takes.
func TestASpareMemberKeepsUp(t *testing.T) {
	nearby(t, three, func(t *testing.T, w *world, g *Group) {
		for range 100 {
			for range 30 {
				g.Propose([]byte("x"))
			}
			w.commits(g, 1)
		}
		if lag := w.lag(g, "slow"); lag > spareRest+ms {
			t.Errorf("it applied the last commit after %v", lag)
		}
	})
}

func TestAFarMemberIsNotSpare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, three, hop, 20*ms, 20*ms)
		defer w.end()
		g := w.led("leader")
		for n := range 10 {
			time.Sleep(time.Second)
			w.commits(g, n+1)
			if lag := w.lag(g, "slow"); lag > 20*ms {
				t.Errorf("it applied the last of %d commits after %v", n+1, lag)
			}
		}
		time.Sleep(time.Minute)
	})
}

func TestNothingIsLostWithSpareMembers(t *testing.T) { neverLost(t, hop, 2*hop, 3*hop) }
