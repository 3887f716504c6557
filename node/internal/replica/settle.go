package replica

import (
	"context"
	"errors"
	"time"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// settlePause is how long a server waits before it asks the others again what became of
// a commit: all commits that were on their way to a lost leader ask at once.
const settlePause = 250 * time.Millisecond

// settle finds out what became of a commit that began then and whose outcome is unknown.
// When this server does not reach the leader it asks all others, any of which may.
func (d *Replica) settle(ctx context.Context, id graphstore.CommitID, began time.Time) (applied commit.Applied, _ error) {
	for ; ; d.forgetLeader() {
		index, err := d.n.resolve(ctx, d.Placement(), id.Append(nil))
		elsewhere := errors.Is(err, failure.ErrNoLeader)
		if elsewhere {
			index, err = d.resolveElsewhere(ctx, id.Append(nil))
		}
		waited := time.Since(began)
		switch {
		case err == nil && index > 0:
			applied.Position = d.Store.Applied()
			applied.Position.Index = index
			if elsewhere { // nor does this copy hear from the leader
				return applied, nil
			}
			return applied, d.AwaitOwn(ctx, index)
		case err == nil && elsewhere && d.n.ReachedLeader(ctx, d.Placement()) == "":
			return applied, failure.ErrNoLeader
		case err == nil:
			return applied, graphstore.ErrConflict // surely not applied: the transaction may be run again
		case waited > outcomePatience, waited > cutOffPatience && !d.reachesMajority(ctx), !local.Sleep(ctx, pause()):
			return applied, commit.ErrOutcomeUnknown
		}
	}
}

// resolve asks the leader that this server reaches what became of a commit: its index,
// or 0 when it is not in the log and never will be.
func (n *Set) resolve(ctx context.Context, def *catalog.Database, id []byte) (index uint64, err error) {
	switch leader := n.ReachedLeader(ctx, def); leader {
	case "":
		return 0, failure.ErrNoLeader
	case n.ID:
		return n.resolveHere(def.ID, id)
	default:
		err = n.Peers.Call(ctx, leader, peer.Request{Op: "resolve", Database: def.ID, Payload: id}, &index)
		return index, err
	}
}

// resolveHere is resolve at the leader.
func (n *Set) resolveHere(database string, id []byte) (uint64, error) {
	d := n.Get(database)
	if d == nil || d.Door == nil {
		return 0, commit.ErrNotLeader
	}
	commitID, err := graphstore.DecodeCommitID(id)
	if err != nil {
		return 0, err
	}
	return d.Door.Resolve(commitID)
}

// resolveElsewhere is resolve of whatever other server reaches a leader. It ends early when
// a leader says here that it has begun to lead.
func (d *Replica) resolveElsewhere(ctx context.Context, id []byte) (uint64, error) {
	news := d.leaderNews()
	ctx, cancel := context.WithTimeout(ctx, 4*leadsTimeout+4*d.n.Peers.WorstRTT())
	defer cancel()
	type answer struct {
		index uint64
		err   error
	}
	alive := d.n.Members.Topology().Alive()
	answers := make(chan answer, len(alive))
	asked := 0
	for _, m := range alive {
		if m.ID == d.n.ID {
			continue
		}
		asked++
		go func() {
			var a answer
			a.err = d.n.Peers.Call(ctx, m.ID, peer.Request{Op: "settle", Database: d.Def.ID, Payload: id}, &a.index)
			answers <- a
		}()
	}
	for range asked {
		select {
		case a := <-answers:
			if a.err == nil {
				return a.index, nil
			}
		case <-news:
			return 0, commit.ErrNotLeader
		}
	}
	select {
	case <-news:
	case <-time.After(settlePause):
	}
	return 0, commit.ErrNotLeader
}

// whileReached calls cancel when a leader that takes long with a commit does not answer
// a small question either, until stop is called: the way to it may be cut.
func (d *Replica) whileReached(ctx context.Context, leader string, cancel func()) (stop func() bool) {
	return time.AfterFunc(leadsTimeout, func() {
		for d.n.leads(ctx, leader, d.Placement()) {
			if !local.Sleep(ctx, leadsTimeout) {
				return
			}
		}
		cancel()
	}).Stop
}
