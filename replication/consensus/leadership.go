package consensus

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// transferPoll is how often a leader looks whether what holds up a barrier or a transfer is over.
const transferPoll = 20 * time.Millisecond

var (
	errTransferStuck = errors.New("this leader has been handing its leadership over for too long")
	errStillBehind   = errors.New("the member has not caught up since the last attempt")
	errNoSuccessor   = errors.New("there is no other voter")
)

// becomeReady commits the barrier of a new leader. Raft refuses it during a leadership transfer, even one of an earlier
// term. If that fails, this member goes on leading and nobody else would commit one.
func (g *Group) becomeReady() {
	term, began := g.raft.CurrentTerm(), time.Now()
	err := g.await(context.Background(), g.raft.Barrier(0))
	for errors.Is(err, raft.ErrLeadershipTransferInProgress) && g.raft.CurrentTerm() == term && g.pause(transferPoll) {
		if time.Since(began) > 2*answerMax+transferMax(g.elector.distance()) { // see handing
			g.cfg.Log.cfg.OnFatal(errTransferStuck)
			return
		}
		err = g.await(context.Background(), g.raft.Barrier(0))
	}
	if err != nil || g.raft.CurrentTerm() != term {
		return
	}
	g.floor.Store(g.cfg.Machine.Applied().Index)
	g.ready.Store(term)
	if g.cfg.Ready != nil {
		g.cfg.Ready()
	}
}

// transfers remembers the failed leadership transfers. The zero value is ready.
//
// A transfer to a member that lags leaves a request in the queue of its sender, which has room for one. While the sender
// waits for the member, for its disk, or sends it a snapshot, a second transfer blocks on that queue without a timeout, and raft refuses
// all proposals meanwhile.
type transfers struct {
	mu      sync.Mutex                             // held during a transfer
	failed  map[raft.ServerID]replication.Position // the end of the log at the last failure; each term has new senders
	awaited atomic.Bool                            // raft has yet to report on one, which it does within its own timeouts
}

// transferTo hands leadership to a member. After a failure it does so only once that member has caught up.
func (g *Group) transferTo(id raft.ServerID) error {
	t := &g.transfers
	for !t.mu.TryLock() { // its holder waits for the network
		if !g.pause(transferPoll) {
			return raft.ErrRaftShutdown
		}
	}
	defer t.mu.Unlock()
	term, until := g.raft.CurrentTerm(), time.Now().Add(heartbeatTimeout(g.elector.distance()))
	for failed := t.failed[id]; failed.Term == term && g.followers.stored(id) < failed.Index; {
		if time.Now().After(until) || !g.pause(transferPoll) {
			return errStillBehind
		}
	}
	transfer := func() error {
		t.awaited.Store(true)
		defer t.awaited.Store(false)
		return g.await(context.Background(), g.raft.LeadershipTransferToServer(id, raft.ServerAddress(id)))
	}
	until = time.Now().Add(2 * heartbeatTimeout(g.elector.distance()))
	err := transfer()
	for ; errors.Is(err, raft.ErrLeadershipTransferInProgress); err = transfer() { // raft reports a failure before its end
		if time.Now().After(until) || !g.pause(transferPoll) {
			return err
		}
	}
	g.handing.accepted() // raft has taken a new transfer, so it was not stuck in an earlier one
	if err != nil {
		if t.failed == nil {
			t.failed = map[raft.ServerID]replication.Position{}
		}
		t.failed[id] = replication.Position{Term: term, Index: g.raft.LastIndex()}
	}
	return err
}

// transferToAny tries the other voters in turn. Raft's own choice looks only at their logs, and in an idle group the
// log of a dead member is as long as any.
func (g *Group) transferToAny() error {
	type candidate struct {
		id     raft.ServerID
		stored uint64
		heard  time.Time
	}
	var all []candidate
	for _, voter := range g.Voters() {
		if id := raft.ServerID(voter); voter != g.cfg.Server {
			all = append(all, candidate{id, g.followers.stored(id), g.elector.away.lastHeard(id)})
		}
	}
	slices.SortFunc(all, func(a, b candidate) int { return cmp.Or(cmp.Compare(b.stored, a.stored), b.heard.Compare(a.heard)) })
	err := errNoSuccessor
	for _, c := range all {
		if err = g.transferTo(c.id); err == nil || !g.IsLeader() {
			return nil
		}
	}
	return err
}

// TimeoutNow gives a member less time to answer than other requests do. Raft refuses all proposals until it returns,
// even after it has reported the transfer as failed.
func (e *elector) TimeoutNow(
	id raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, _ *raft.TimeoutNowResponse,
) error {
	answered := make(chan error, 1)
	go func() { answered <- e.messenger.TimeoutNow(id, to, q, &raft.TimeoutNowResponse{}) }()
	select {
	case err := <-answered:
		return err
	case <-time.After(2 * heartbeatTimeout(e.distance())):
		return os.ErrDeadlineExceeded
	}
}

// pause waits, and reports whether the group is still open.
func (g *Group) pause(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-g.stop:
		return false
	}
}
