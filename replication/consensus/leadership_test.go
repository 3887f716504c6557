package consensus

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// withAwayVoter returns a leader and a voter that lags, and whose sender waits for it.
func withAwayVoter(t *testing.T) (c *cluster, leader *Group, away string) {
	c = newCluster(t, "a", "b", "c")
	c.stop("c")
	_, leader = c.leader()
	c.propose(leader, "missed")
	for tick := time.Tick(time.Millisecond); ; <-tick {
		_, leader = c.leader()
		leader.elector.away.mu.Lock()
		waits := leader.elector.away.back["c"] != nil
		leader.elector.away.mu.Unlock()
		if waits {
			return c, leader, "c"
		}
	}
}

func TestFailedTransfersLeaveTheLeaderWritable(t *testing.T) {
	t.Parallel()
	_, g, away := withAwayVoter(t)
	for range 3 {
		if g.StepDownTo(away) == nil && g.IsLeader() {
			t.Fatal("a member that is down has taken over")
		}
	}
	until := time.Now().Add(awayMax / 3)
	for tick := time.Tick(transferPoll); errors.Is(g.raft.Barrier(0).Error(), raft.ErrLeadershipTransferInProgress); <-tick {
		if time.Now().After(until) {
			t.Fatal("the leader still refuses proposals")
		}
	}
}

func TestALeaderBecomesReadyAfterAFailedTransfer(t *testing.T) {
	t.Parallel()
	_, g, away := withAwayVoter(t)
	term := g.Term()
	g.ready.Store(0) // as when the transfer overtakes the first barrier
	g.raft.LeadershipTransferToServer(raft.ServerID(away), raft.ServerAddress(away))
	for until := time.Now().Add(heartbeatTimeout(0)); g.raft.Barrier(0).Error() == nil && time.Now().Before(until); {
		continue // until the transfer has begun
	}
	g.becomeReady()
	if _, ready := g.LeaderReady(); !ready && g.IsLeader() && g.Term() == term {
		t.Error("the member leads and never becomes ready")
	}
}

func TestStepDownPassesOverADeadVoter(t *testing.T) {
	t.Parallel()
	for dead := range 2 { // raft would pick the first of two with the same log
		c := newCluster(t, "a", "b", "c")
		name, g := c.leader()
		index := c.propose(g, "everywhere")
		others := slices.DeleteFunc(g.Voters(), func(id string) bool { return id == name })
		if err := c.data[others[dead]].WaitApplied(t.Context(), index); err != nil {
			t.Fatal(err)
		}
		c.stop(others[dead])
		if err := g.StepDown(); err != nil {
			t.Errorf("with %s down: %v", others[dead], err)
		}
	}
}

func TestATransferDoesNotWaitForAnUnpluggedVoter(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b", "c")
	name, g := c.leader()
	gone := slices.DeleteFunc(g.Voters(), func(id string) bool { return id == name })[0]
	if err := c.data[gone].WaitApplied(t.Context(), c.propose(g, "everywhere")); err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	c.unplugged = gone
	c.mu.Unlock()
	c.stop(gone)
	g.wire.mu.Lock()
	delete(g.wire.idle, raft.ServerAddress(gone)) // the stop has closed these links, which would fail at once
	g.wire.mu.Unlock()
	_ = g.StepDownTo(gone)
	if err := g.StepDown(); err != nil {
		t.Fatalf("the next transfer: %v", err)
	}
}

func TestADeposedLeaderSendsNothingUnderItsOldTerm(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b", "c")
	name, g := c.leader()
	old := g.Term()
	if err := g.StepDown(); err != nil {
		t.Fatal(err)
	}
	_, next := c.leader()
	if err := c.data[name].WaitApplied(t.Context(), c.propose(next, "later")); err != nil {
		t.Fatal(err)
	}
	to, sender := next.cfg.Server, guardedTransport{g.elector, g.log, &g.followers}
	q := &raft.AppendEntriesRequest{Term: old, PrevLogEntry: 1}
	err := sender.AppendEntries(raft.ServerID(to), raft.ServerAddress(to), q, &raft.AppendEntriesResponse{})
	if !errors.Is(err, errTermOver) {
		t.Errorf("the sender gets %v", err)
	}
}

func TestAMemberOpensWithEntriesBeyondItsTerm(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a")
	_, g := c.leader()
	c.propose(g, "applied")
	term := g.Term()
	c.stop("a")
	if err := g.log.SetUint64([]byte("CurrentTerm"), term-1); err != nil {
		t.Fatal(err)
	}
	c.start("a")
	if _, g = c.leader(); g.Term() <= term {
		t.Errorf("it leads in term %d, and has entries of term %d", g.Term(), term)
	}
}

func TestTheTermIsRaisedToThatOfASnapshotOrAnUnappliedEntry(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a")
	_, g := c.leader()
	term := g.Term()
	c.stop("a")
	last, _ := g.log.LastIndex()
	if err := g.log.StoreLog(&raft.Log{Index: last + 1, Term: term + 2, Type: raft.LogNoop}); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ snapshot, want uint64 }{{0, term + 2}, {term + 5, term + 5}, {0, term + 5}} {
		if err := g.log.raiseTerm(step.snapshot); err != nil {
			t.Fatal(err)
		}
		if got, err := g.log.GetUint64([]byte("CurrentTerm")); got != step.want {
			t.Errorf("with a snapshot of term %d, the term is %d (%v), not %d", step.snapshot, got, err, step.want)
		}
	}
}

func TestAnOldSenderDoesNotDisplaceThePipeline(t *testing.T) {
	t.Parallel()
	var f followers
	old, current := &pipeline{}, &pipeline{}
	current.stored.Store(7)
	f.opened("b", old, false)
	f.opened("b", current, true)
	f.opened("b", old, false)
	f.closed("b", old)
	if got := f.stored("b"); got != 7 {
		t.Errorf("the member is known to have stored %d", got)
	}
}
