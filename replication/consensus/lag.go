package consensus

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication/internal/lag"
)

// standing is how this member compares with its leader, by the messages that it receives.
type standing struct {
	lag      lag.Tracker
	heard    atomic.Uint64 // the highest commit index that a leader has named
	caughtUp atomic.Bool   // see Group.CaughtUp
}

// sawAnswer notes a leader's message, also one that this member could not store.
func (s *standing) sawAnswer(r *raft.Raft, m raft.RPC, answer raft.RPCResponse) {
	q, ok := m.Command.(*raft.AppendEntriesRequest)
	a, answered := answer.Response.(*raft.AppendEntriesResponse)
	if !ok || !answered || r == nil || a.Term != q.Term || q.LeaderCommitIndex == 0 {
		return
	}
	if q.LeaderCommitIndex > s.heard.Load() {
		s.heard.Store(q.LeaderCommitIndex)
	}
	lastTerm := q.PrevLogTerm // 0 where a snapshot has replaced that entry
	if n := len(q.Entries); n > 0 {
		lastTerm = q.Entries[n-1].Term
	}
	if a.Success && (lastTerm == q.Term || lastTerm == 0) && r.CommitIndex() >= q.LeaderCommitIndex {
		s.caughtUp.Store(true)
	}
}

// CaughtUp reports whether, at some time since the group was opened, this member's log has held all that was committed.
func (g *Group) CaughtUp() bool {
	_, leads := g.LeaderReady()
	return leads || g.standing.caughtUp.Load()
}

// Lag returns how many committed entries this member knows of and has not applied, and for how long it has known of
// the oldest. The time counts from the first call that saw the entry, so callers should ask regularly.
func (g *Group) Lag() (entries uint64, behind time.Duration) {
	committed := max(g.standing.heard.Load(), g.raft.CommitIndex())
	g.standing.lag.Applied(g.appliedThrough())
	g.standing.lag.Committed(committed)
	l := g.standing.lag.Lag()
	return l.Entries, l.Behind
}

// appliedThrough is the applied index, extended over the barriers and no-ops that never reach the state machine.
func (g *Group) appliedThrough() uint64 {
	index := g.fsm.applied.Index()
	for handed := g.raft.AppliedIndex(); index < handed; index++ {
		var e raft.Log
		err := g.log.getHeader(index+1, &e)
		if errors.Is(err, raft.ErrLogNotFound) { // a snapshot holds it
			continue
		}
		if err != nil || e.Type == raft.LogCommand {
			break
		}
	}
	return index
}
