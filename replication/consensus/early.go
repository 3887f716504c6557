package consensus

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// early has a far member commit without waiting for the leader to. Of three voters the
// leader and any other one are a majority, so a member that has an entry of the
// leader's term, and hears that the leader has it on disk, knows that it is committed.
// That saves those who write at the far member the leader's round trip to the near one.
//
// A member is told so only if it is so far away that the near one has answered the
// leader by then, or soon: the leader normally knows of whatever is acknowledged. When
// the near one is slow or away the leader may be the last to know, and then whoever
// reads through it has to wait (Group.Settled). The zero value is ready.
type early struct {
	mu   sync.Mutex
	term uint64     // in which this member led
	told []foretold // not applied here yet, in the order of the log
}

// foretold is an entry that another member may have acknowledged from then on.
type foretold struct {
	index uint64
	from  time.Time
}

// reach is what a message takes at least to a member with that shortest round trip:
// half of it, less a tenth because the ways there and back may differ.
func reach(trip time.Duration) time.Duration { return trip * 9 / 20 }

// wrote is told of entries that this leader has on disk now.
func (g *Group) wrote(es []*raft.Log) {
	if !distant(g.elector.distance()) || !commands(es) { // changes of the members may need another majority
		return
	}
	last := replication.Position{Term: es[len(es)-1].Term, Index: es[len(es)-1].Index}
	notice := g.followers.notice(last)
	if far := g.followers.far(g.Voters()); far != nil {
		g.early.add(last.Term, foretold{last.Index, time.Now().Add(reach(time.Duration(far.trip.Load())))}, g.Committed())
		far.mayTell(last)
		go far.tell(notice)
	}
}

// far gives the way to the farther of two other voters, if a message to it takes at least
// three fifths of the way to the nearer one and back; else nil. Reads through the leader
// wait for the rest at most, while such entries are on their way.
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
	if reach(time.Duration(far.trip.Load())) < time.Duration(near.trip.Load())*3/5 {
		return nil
	}
	return far
}

// add notes an entry of a term, of which all up to applied are.
func (e *early) add(term uint64, f foretold, applied uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.term != term {
		e.term, e.told = term, nil
	}
	e.forgetLocked(applied)
	e.told = append(e.told, f)
}

func (e *early) forgetLocked(applied uint64) {
	for len(e.told) > 0 && e.told[0].index <= applied {
		e.told = e.told[1:]
	}
}

// acknowledged gives the last entry of a term behind applied that another member may
// have acknowledged by now, 0 when there is none.
func (e *early) acknowledged(term uint64, now time.Time, applied uint64) (index uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.term != term { // a leader that is ready has applied all that was committed before
		return 0
	}
	e.forgetLocked(applied)
	for _, f := range e.told {
		if now.Before(f.from) {
			break
		}
		index = f.index
	}
	return index
}

// Settled waits until this leader has applied whatever another member may have
// acknowledged before the call. It waits only while the near member is slow or away. An
// error that is not ctx's means that it takes too long, and is ErrNotLeader.
func (g *Group) Settled(ctx context.Context) error {
	index := g.early.acknowledged(g.ready.Load(), time.Now(), g.Committed())
	if index == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, confirmTimeout, ErrNotLeader)
	defer cancel()
	return g.WaitCommitted(ctx, index)
}
