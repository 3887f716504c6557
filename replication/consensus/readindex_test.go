package consensus

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"graticule/replication"
)

// simulate runs test on a group in virtual time. The first member leads and has committed an entry.
func simulate(t *testing.T, members []string, oneWay []time.Duration, test func(*testing.T, *world, *Group)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, members, oneWay...)
		defer w.end()
		g := w.led(members[0])
		w.propose(g)
		test(t, w, g)
		time.Sleep(time.Minute) // until every deadline has passed
	})
}

var (
	abc        = []string{"a", "b", "c"}
	lanDelays  = []time.Duration{ms, ms, ms}
	nearAndFar = []time.Duration{20 * ms, 60 * ms, 40 * ms}
)

type delayedJournal struct {
	*journal
	delay time.Duration
}

func (d delayedJournal) Apply(es []replication.Entry) ([]replication.Result, error) {
	time.Sleep(d.delay)
	return d.journal.Apply(es)
}

// expectRead fails unless a leader read that begins once member has applied index sees it.
func (w *world) expectRead(g *Group, member string, index uint64) {
	w.t.Helper()
	if err := errors.Join(w.up[member].WaitCommitted(w.t.Context(), index), g.Settled(w.t.Context())); err != nil {
		w.t.Error(err)
	}
	if seen := g.Committed(); seen < index {
		w.t.Errorf("%s has applied %d, a later leader read sees %d", member, index, seen)
	}
}

func TestReadWaitsForALeaderThatAppliesLast(t *testing.T) {
	for _, delay := range []time.Duration{30 * ms, 2 * confirmTimeout} {
		simulate(t, abc, lanDelays, func(t *testing.T, w *world, g *Group) {
			index := g.Committed() + 1
			g.fsm.mu.Lock()
			g.fsm.machine = delayedJournal{w.data["a"], delay}
			g.fsm.mu.Unlock()
			g.Propose([]byte("x"))
			time.Sleep(5 * ms)
			g.Propose([]byte("carries the commit index"))
			w.expectRead(g, "b", index)
		})
	}
}

func TestReadSeesAnEarlyCommitWhenLatencyDrops(t *testing.T) {
	simulate(t, abc, nearAndFar, func(t *testing.T, w *world, g *Group) {
		w.mu.Lock()
		w.delay[[2]string{"a", "c"}] = ms
		w.mu.Unlock()
		index := g.Committed() + 1
		g.Propose([]byte("x"))
		w.expectRead(g, "c", index)
	})
}

func TestReadDoesNotWaitForABarrier(t *testing.T) {
	simulate(t, abc, lanDelays, func(t *testing.T, w *world, g *Group) {
		if err := g.Barrier(); err != nil {
			t.Error(err)
		}
		if r, err := g.ReadIndex(); err != nil || r.Index != g.Committed() {
			t.Errorf("read index %+v (%v), want the applied index %d", r, err, g.Committed())
		}
	})
}

func TestReadFailsWhenAnEarlyCommitIsInDoubt(t *testing.T) {
	simulate(t, abc, nearAndFar, func(t *testing.T, w *world, g *Group) {
		w.sever("a")
		g.Propose([]byte("x"))
		time.Sleep(ms)
		if err := g.Settled(t.Context()); !errors.Is(err, ErrNotLeader) {
			t.Errorf("got %v, want ErrNotLeader", err)
		}
		w.join("a")
	})
}
