package consensus

import (
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// early lets a far follower commit without waiting for the leader to (docs/adr/012-early-commits.md). Of three voters
// the leader and any other one are a quorum, so a follower that has an entry of the leader's term, and hears that the
// leader has it on disk, knows that it is committed.
//
// The follower may then acknowledge the entry before the leader knows. So every announced entry is part of the read
// index from before the announcement is sent. Latency decides only who gets announcements. The zero value is ready.
type early struct {
	announced atomic.Pointer[replication.Position]
}

// last returns the last entry announced in a term, or 0. A ready leader has applied those of earlier terms.
func (e *early) last(term uint64) uint64 {
	if p := e.announced.Load(); p != nil && p.Term == term {
		return p.Index
	}
	return 0
}

// wrote is told of entries that this leader has on disk now.
func (g *Group) wrote(es []*raft.Log) {
	if !distant(g.elector.roundTrip()) || !commands(es) { // changes of the members may need another majority
		return
	}
	last := replication.Position{Term: es[len(es)-1].Term, Index: es[len(es)-1].Index}
	notice := g.followers.notice(last)
	if far := g.followers.far(g.Voters()); far != nil {
		g.early.announced.Store(&last)
		far.mayTell(last)
		go far.tell(notice)
	}
}

// far returns the pipeline to the farther of two other voters if its round trip is at least a third longer than the
// nearer one's, else nil: a smaller gain is not worth a read index that runs ahead of the commit index.
func (f *followers) far(voters []string) *pipeline {
	if len(voters) != 3 || !slices.Contains(voters, f.g.cfg.Server) {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var near, far *pipeline
	for _, v := range voters {
		p := f.ways[raft.ServerID(v)]
		switch {
		case v == f.g.cfg.Server:
		case p == nil || p.trip.Load() == 0:
			return nil
		case near == nil:
			near = p
		default:
			far = p
		}
	}
	if near.trip.Load() > far.trip.Load() {
		near, far = far, near
	}
	if far.trip.Load() < near.trip.Load()*4/3 {
		return nil
	}
	return far
}
