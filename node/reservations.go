package node

import (
	"context"

	"graticule/commit"
	"graticule/replication"
)

// reservations reaches the reservations of a database at its leader; it implements contention.Leader.
type reservations struct{ d *database }

// Reserve obtains a reservation and waits until this replica has every commit that was admitted before it.
func (r reservations) Reserve(ctx context.Context, want commit.Reservation) (grant commit.Grant, err error) {
	ctx, w := r.d.n.waits(ctx, forTurn)
	defer func() { w.End(err) }()
	if r.d.leadsHere() {
		return r.d.door.Reserve(ctx, want)
	}
	ctx, cancel := context.WithTimeout(ctx, r.d.n.now().BookmarkTimeout)
	defer cancel()
	defer context.AfterFunc(r.d.life, cancel)()
	if err := r.call(ctx, "reserve", want, &grant); err != nil {
		return grant, err
	}
	return grant, r.d.n.follow(ctx, r.d.store, grant.Index)
}

// Renew extends a reservation. A failure only lets it expire.
func (r reservations) Renew(ctx context.Context, id uint64) {
	if r.d.leadsHere() {
		r.d.door.Renew(id)
		return
	}
	_ = r.call(ctx, "renew-reservation", commit.Reservation{ID: id}, new(bool))
}

// Release ends a reservation. A failure only lets it expire.
func (r reservations) Release(ctx context.Context, id uint64) {
	if r.d.leadsHere() {
		r.d.door.Release(id)
		return
	}
	_ = r.call(ctx, "release-reservation", commit.Reservation{ID: id}, new(bool))
}

func (r reservations) call(ctx context.Context, op string, about commit.Reservation, out any) error {
	d := r.d
	if d.life.Err() != nil {
		return errClosed
	}
	if d.n.formatLevel() < replication.Level2 {
		return replication.ErrFormatLevel
	}
	leader := d.n.leaderOf(ctx, &d.def)
	if leader == "" || leader == d.n.id {
		return errNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.whileLeads(leader, cancel)()
	defer d.whileReached(ctx, leader, cancel)()
	return d.n.callLong(ctx, leader, request{Op: op, Database: d.def.ID, Payload: about.Append(nil)}, out)
}

// opReservation serves the three operations on reservations.
func (n *Node) opReservation(ctx context.Context, req request) (any, error) {
	d := n.open(req.Database)
	if d == nil || d.door == nil {
		return nil, commit.ErrNotLeader
	}
	r, err := commit.DecodeReservation(req.Payload)
	if err != nil {
		return nil, err
	}
	switch req.Op {
	case "renew-reservation":
		d.door.Renew(r.ID)
	case "release-reservation":
		d.door.Release(r.ID)
	default:
		return d.door.Reserve(ctx, r)
	}
	return true, nil
}
