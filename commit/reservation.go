package commit

import (
	"context"
	"fmt"
	"slices"
	"time"

	"graticule/graphstore"
	"graticule/replication"
)

const (
	// ReservationTTL is how long a reservation lasts unless it is renewed, and so how long a lost server delays others.
	ReservationTTL = 3 * time.Second

	// holdMax bounds one wait at the leader, so that the caller can check its own timeout and then ask again.
	holdMax = time.Second
)

// ErrReserved means that another transaction's reservation is in the way. Nothing was done, and the same request may
// be sent again. A caller that does not know it may treat it as the conflict it wraps.
var ErrReserved = fmt.Errorf("the data is reserved for another transaction: %w", graphstore.ErrConflict)

// A Reservation asks the leader to delay commits that write what a transaction reads, so that its next attempt passes
// validation. It only orders commits: each is validated as usual, so serializability never depends on it.
type Reservation struct {
	ID            uint64               // random
	Base          replication.Position // of the attempt that made the footprint
	Reads, Writes []uint64             // sorted
}

// Append encodes r after dst, as a commit without a changeset.
func (r Reservation) Append(dst []byte) []byte { return r.asCommit().Append(dst) }

func (r Reservation) asCommit() *graphstore.Commit {
	return &graphstore.Commit{ID: graphstore.CommitID{Sequence: r.ID}, Base: r.Base, Reads: r.Reads, Writes: r.Writes}
}

// DecodeReservation decodes the output of Append.
func DecodeReservation(b []byte) (Reservation, error) {
	c, err := graphstore.DecodeCommit(b)
	return Reservation{ID: c.ID.Sequence, Base: c.Base, Reads: c.Reads, Writes: c.Writes}, err
}

// Claim marks c as the commit that the reservation id was made for. The id travels as one more hash in the read set,
// where it means nothing to a leader without that reservation.
func Claim(c *graphstore.Commit, id uint64) {
	at, _ := slices.BinarySearch(c.Reads, id)
	c.Reads = slices.Insert(slices.Clip(c.Reads), at, id)
}

// Grant is the answer to a Reservation.
type Grant struct {
	Index uint64 `json:"index"` // a snapshot at or after this index stays valid while the reservation lasts
	Valid bool   `json:"valid"` // so does the snapshot at Base
}

// Reserve waits until r is granted. Repeating an ID replaces the footprint and keeps the place in the queue.
// A reservation ends with its commit, with Release, with the term, or ReservationTTL after the last Reserve or Renew.
func (d *Door) Reserve(ctx context.Context, r Reservation) (Grant, error) {
	d.mu.Lock()
	err := d.enterTermLocked()
	if err == nil {
		t := d.queue.put(r, d.now().Add(ReservationTTL))
		err = d.waitLocked(ctx, func() bool { return d.queue.grant(t) })
	}
	valid := err == nil && d.window.Check(r.asCommit()) == nil
	proposed := d.lastProposal
	d.mu.Unlock()
	if err != nil {
		return Grant{}, err
	}
	if proposed != nil { // commits admitted before the grant must be in the holder's snapshot
		select {
		case <-proposed:
		case <-ctx.Done():
			return Grant{}, context.Cause(ctx)
		}
	}
	return Grant{Index: d.store.Changed(), Valid: valid}, nil
}

// Renew extends a reservation by ReservationTTL, if it still exists.
func (d *Door) Renew(id uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if t := d.queue.find(id); t != nil {
		t.expires = d.now().Add(ReservationTTL)
	}
}

// Release ends a reservation, if it still exists.
func (d *Door) Release(id uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.queue.remove(func(t *ticket) bool { return t.ID == id })
}

// holdLocked delays c while it would invalidate a reservation.
func (d *Door) holdLocked(ctx context.Context, c *graphstore.Commit) error {
	if !d.queue.blocks(c) {
		return nil
	}
	defer d.queue.hold(c)()
	return d.waitLocked(ctx, func() bool { return !d.queue.blocks(c) })
}

// waitLocked waits until ready, for at most holdMax, with the mutex released meanwhile. It fails if the term changes:
// another leader may have told the sender of a commit that it never arrived.
func (d *Door) waitLocked(ctx context.Context, ready func() bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, holdMax, ErrReserved)
	defer cancel()
	for term := d.term; ; {
		if d.enterTermLocked() != nil || d.term != term {
			return ErrNotLeader
		}
		now := d.now()
		d.queue.remove(func(t *ticket) bool { return now.After(t.expires) })
		if ready() {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		changed := d.queue.watch()
		d.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		d.mu.Lock()
	}
}
