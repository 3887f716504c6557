package consensus

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A member that is near its leader, and that nobody reads from, stands by. A commit waits
// for a majority only, so one that stands by and answers after a majority has is spare:
// its sender rests after each message, and it writes the entries of many commits with one
// sync (docs/adr/013-spare-members.md; "thrifty" in Moraru et al., Egalitarian Paxos). It
// is spare no more once it answers before that majority, or says that it is in use.
//
// Only the time at which entries are sent follows from this, and no promise of raft.
const (
	// spareRest is the rest after a message to a spare member. It is the most that a commit
	// loses when a member of the majority falls silent.
	spareRest = 10 * time.Millisecond
	// spareEntries is how many entries a spare member may lack before the rest is cut
	// short: raft sends one message after it, which has to take them all.
	spareEntries = 64
	// Nobody stands by before steadyRun commits have come without a pause of steadyPause:
	// a few gain nothing by batches, and are often read right away.
	steadyRun   = 32
	steadyPause = 100 * time.Millisecond
	// usedFor is how long a member counts as in use after it was.
	usedFor = time.Minute
)

// standing is what a leader knows of the member at the end of a pipeline.
type standing struct {
	has      uint64        // the index up to which it has the log; guarded by followers.mu
	waiting  bool          // a notice to it does; guarded by followers.mu
	standsBy atomic.Bool   // it is near, and not in use
	spare    atomic.Bool   // it stands by, and no commit waits for it
	wake     chan struct{} // holds one when the rest is to end
}

// rouse ends the sender's rest, or spares it the next.
func (s *standing) rouse() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// need has a member be sent everything at once again.
func (s *standing) need() {
	if s.spare.Swap(false) {
		s.rouse()
	}
}

// rest holds the sender to a spare member up, while raft gathers entries for it.
func (p *pipeline) rest() {
	if !p.spare.Load() {
		return
	}
	select {
	case <-time.After(spareRest):
	case <-p.wake:
	case <-p.done:
	}
}

// accepted hears that the member at the end of p has taken a message, and decides whether
// it is spare. Those that make it so are not, so that a majority never is.
func (f *followers) accepted(p *pipeline, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p.has = max(p.has, lastOf(q))
	_, leads := f.g.LeaderReady()
	p.standsBy.Store(leads && f.run >= steadyRun && !*inUse(a) && !p.distant())
	switch {
	case !p.standsBy.Load():
		p.need()
	case len(q.Entries) == 0: // a notice is no race
	case f.outrunLocked(p):
		p.spare.Store(true)
	default:
		p.need()
	}
}

// outrunLocked tells whether a majority of the voters, none of them spare, has what the
// member at the end of p has.
func (f *followers) outrunLocked(p *pipeline) bool {
	voters := f.g.Voters()
	all := len(voters)
	ahead := slices.DeleteFunc(voters, func(v string) bool {
		other := f.ways[raft.ServerID(v)]
		return v != f.g.cfg.Server && (other == nil || other == p || other.spare.Load() || other.has < p.has)
	})
	return len(ahead) > all/2
}

// countLocked counts a commit that began a while after the one before.
func (f *followers) countLocked(pause time.Duration) {
	if f.run++; pause < steadyPause {
		return
	}
	f.run = 0
	for _, p := range f.ways {
		p.standsBy.Store(false)
		p.need()
	}
}

// grown hears that the leader's log ends at an index now.
func (f *followers) grown(last uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.ways {
		if p.spare.Load() && last >= p.has+spareEntries {
			p.rouse()
		}
	}
}

// use tells whether anybody looks at what a member applies. The zero value is ready.
type use struct {
	fresh atomic.Bool // somebody has since the last answer; readers need no clock for that
	last  atomic.Pointer[time.Time]
}

// Use notes that somebody reads what this member applies, or waits for it. From its next
// answer on, and for a minute, its leader sends it each entry at once.
func (g *Group) Use() {
	if !g.use.fresh.Load() {
		g.use.fresh.Store(true)
	}
}

// report adds to a successful answer to entries whether this member is in use.
func (u *use) report(answer raft.RPCResponse) {
	a, ok := answer.Response.(*raft.AppendEntriesResponse)
	if !ok || !a.Success {
		return
	}
	if u.fresh.Swap(false) {
		u.last.Store(new(time.Now()))
	}
	last := u.last.Load()
	*inUse(a) = last != nil && time.Since(*last) < usedFor
}

// inUse gives where a successful answer says that its member is in use: in a field that
// raft has for refusals only.
func inUse(a *raft.AppendEntriesResponse) *bool { return &a.NoRetryBackoff }
