package replica

import (
	"context"

	"graticule/commit"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/replication"
)

// reservations reaches the reservations of a database at its leader; it implements contention.Leader.
type reservations struct{ d *Replica }

// Reserve obtains a reservation and waits until this replica has every commit that was admitted before it.
func (r reservations) Reserve(ctx context.Context, want commit.Reservation) (grant commit.Grant, err error) {
	ctx, w := observe.StartWait(ctx, r.d.n.Traces, observe.ForTurn)
	defer func() { w.End(err) }()
	if r.d.LeadsHere() {
		return r.d.Door.Reserve(ctx, want)
	}
	ctx, cancel := context.WithTimeout(ctx, r.d.n.Dynamic().BookmarkTimeout)
	defer cancel()
	defer context.AfterFunc(r.d.Life, cancel)()
	return contention.ReserveCaughtUp(ctx, contention.Remote{
		Reserve: func(ctx context.Context) (grant commit.Grant, err error) {
			err = r.call(ctx, "reserve", want, &grant)
			return grant, err
		},
		Release:     func(ctx context.Context) { r.Release(ctx, want.ID) },
		WaitApplied: r.d.waitApplied,
	})
}

// Renew extends a reservation. A failure only lets it expire.
func (r reservations) Renew(ctx context.Context, id uint64) {
	if r.d.LeadsHere() {
		r.d.Door.Renew(id)
		return
	}
	_ = r.call(ctx, "renew-reservation", commit.Reservation{ID: id}, new(bool))
}

// Release ends a reservation. A failure only lets it expire.
func (r reservations) Release(ctx context.Context, id uint64) {
	if r.d.LeadsHere() {
		r.d.Door.Release(id)
		return
	}
	_ = r.call(ctx, "release-reservation", commit.Reservation{ID: id}, new(bool))
}

func (r reservations) call(ctx context.Context, op string, about commit.Reservation, out any) error {
	d := r.d
	if d.Life.Err() != nil {
		return errClosed
	}
	if d.n.FormatLevel() < replication.Level2 {
		return replication.ErrFormatLevel
	}
	leader := d.n.LeaderOf(ctx, d.Placement())
	if leader == "" || leader == d.n.ID {
		return failure.ErrNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.WhileLeads(leader, cancel)()
	defer d.whileReached(ctx, leader, cancel)()
	return d.n.Peers.CallLong(ctx, leader, peer.Request{Op: op, Database: d.Def.ID, Payload: about.Append(nil)}, out)
}

// opReservation serves the three operations on reservations.
func (n *Set) opReservation(ctx context.Context, req peer.Request) (any, error) {
	d := n.Get(req.Database)
	if d == nil || d.Door == nil {
		return nil, commit.ErrNotLeader
	}
	r, err := commit.DecodeReservation(req.Payload)
	if err != nil {
		return nil, err
	}
	switch req.Op {
	case "renew-reservation":
		d.Door.Renew(r.ID)
	case "release-reservation":
		d.Door.Release(r.ID)
	default:
		return d.Door.Reserve(ctx, r)
	}
	return true, nil
}

// LeaderReservations returns the way to reserve a footprint at the leader.
func (d *Replica) LeaderReservations() contention.Leader { return reservations{d} }
