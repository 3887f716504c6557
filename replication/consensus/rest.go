package consensus

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// restCheck is the longest that heartbeats are answered in raft's place. One then goes to raft, so that a main
	// loop that hangs is noticed.
	restCheck = 4 * time.Second
	// restTimeout is raft's own heartbeat timeout on a resting follower. It never decides anything: watchLeader ends
	// the rest after the usual silence.
	restTimeout = 3 * restCheck
)

// The roles in which a member rests.
const (
	awake int32 = iota
	restingLeader
	restingFollower
)

// rest keeps an idle group from waking raft's goroutines for every heartbeat. The heartbeats between the servers stay
// as frequent, and followers give a silent leader up as soon, as in a busy group.
//
// On a follower, Heartbeats answers in raft's place. On a leader, Heartbeats repeats the group's heartbeat by itself,
// and raft, which asks less often, is given the last answer. Answers to heartbeats only decide when a leader without a
// quorum steps down; no read or commit depends on them.
type rest struct {
	role   atomic.Int32              // changed under Group.reloading
	index  atomic.Uint64             // the log's last index at the last look
	heard  atomic.Pointer[time.Time] // when a heartbeat was last answered in raft's place
	silent *time.Timer               // of watchLeader
	end    func()                    // ends the rest
}

// restingRole returns the role in which the member should rest from this look to the next. A follower stays at rest
// when entries come: raft has not seen the last heartbeats, so a shorter timeout would start an election.
func (g *Group) restingRole() int32 {
	last := g.raft.LastIndex()
	idle := g.rest.index.Swap(last) == last && g.cfg.Heartbeats != nil
	led := time.Since(g.raft.LastContact()) < heartbeatTimeout(g.elector.distance())
	switch state := g.raft.State(); {
	case state == raft.Leader && idle:
		return restingLeader
	case state == raft.Follower && (idle && led || g.rest.role.Load() == restingFollower):
		return restingFollower
	}
	return awake
}

// endRest gives raft its usual timeouts back.
func (g *Group) endRest() {
	g.reloading.Lock()
	defer g.reloading.Unlock()
	if g.rest.role.Load() != awake || g.cfg.Heartbeats.overloaded() {
		g.setTimeouts(awake)
	}
}

// answersAtRest reports whether a heartbeat may be answered with success in raft's place, and if so notes it.
func (g *Group) answersAtRest(term uint64, from []byte, now *time.Time) bool {
	if g.rest.role.Load() != restingFollower {
		return false
	}
	r := g.elector.raft.Load()
	_, leader := r.LeaderWithID()
	if r.State() != raft.Follower || r.CurrentTerm() != term || string(leader) != string(from) ||
		r.LastIndex() != g.rest.index.Load() || g.busy.until.Load() != nil || now.Sub(r.LastContact()) > restCheck {
		return false
	}
	g.rest.heard.Store(now)
	g.rest.silent.Reset(silenceMax(g.elector.distance()))
	return true
}

// lastContact returns when this member last heard from a leader.
func (s *rest) lastContact(r *raft.Raft) time.Time {
	contact := r.LastContact()
	if heard := s.heard.Load(); heard != nil && heard.After(contact) {
		return *heard
	}
	return contact
}
