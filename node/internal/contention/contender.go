package contention

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/replication"
)

const (
	// A footprint of bulkHashes or more, beyond statementHashes for each statement that shares the transaction, is
	// bulk: too expensive to try twice without a reservation.
	bulkHashes      = 1000
	statementHashes = 50

	// hashesMax bounds each set of a reservation, and with it the message to the leader.
	hashesMax = 400_000

	// A reservation is kept for budgetMin plus budgetFactor times the duration of the attempt before.
	budgetMin    = 2 * time.Second
	budgetFactor = 4

	renewInterval = commit.ReservationTTL / 4
)

// Leader is the leader of a database, on this server or another.
type Leader interface {
	// Reserve returns once the reservation is granted and the local replica has reached the grant's index.
	Reserve(ctx context.Context, r commit.Reservation) (commit.Grant, error)
	Renew(ctx context.Context, id uint64)
	Release(ctx context.Context, id uint64)
}

// Attempt is one run of a transaction.
type Attempt struct {
	Base          replication.Position
	Reads, Writes []uint64
	Took          time.Duration
	Statements    int // auto-commit statements that ran in it together
}

// AttemptOf describes a transaction of the store that began at the given time.
func AttemptOf(tx *graphstore.Tx, began time.Time) Attempt {
	reads, writes := tx.Footprint()
	return Attempt{Base: tx.Position(), Reads: reads, Writes: writes, Took: time.Since(began)}
}

// Bulk tells whether the attempt touched much data.
func (a Attempt) Bulk() bool {
	return len(a.Reads)+len(a.Writes) >= bulkHashes+a.Statements*statementHashes ||
		slices.Contains(a.Reads, graphstore.WholeGraph)
}

// Contender is the history of one transaction's conflicts. The zero value has met none. It is not safe for concurrent use.
type Contender struct {
	// Outdated is set once an attempt has changed nothing, on a snapshot that lacked acknowledged writes.
	Outdated bool

	last           Attempt
	losses         int
	reservedLosses int // of those, despite a reservation

	id      uint64      // of the reservation; 0 without one
	release func()      // ends the reservation
	expiry  *time.Timer // calls release when the budget is spent
}

// Lost records an attempt that ended in a conflict.
func (c *Contender) Lost(a Attempt) {
	c.last = a
	c.losses++
	if c.Reserved() {
		c.reservedLosses++
	}
}

// Interrupted records an attempt that failed before its end, unless a whole one is known. It was about to write,
// presumably to something it had read.
func (c *Contender) Interrupted(a Attempt) {
	if c.losses == 0 {
		a.Writes = slices.Concat(a.Writes, a.Reads)
		c.Lost(a)
	}
}

// Bulk tells whether the last lost attempt touched much data.
func (c *Contender) Bulk() bool { return c.last.Bulk() }

// Starving tells whether the next attempt should have a reservation.
func (c *Contender) Starving() bool { return c.losses >= c.tolerance() }

// tolerance is the number of lost attempts after which the next stronger measure is taken.
func (c *Contender) tolerance() int {
	if c.Bulk() {
		return 1
	}
	return 2
}

// Reserved tells whether the current attempt has a reservation. It must then not wait for locks, whose owners may be
// waiting for it at the leader.
func (c *Contender) Reserved() bool { return c.id != 0 }

// Reserve reserves what the last attempt read, and tells whether that attempt could still commit. If the leader cannot
// be asked, Reserved is false afterwards and the next attempt takes its chance.
func (c *Contender) Reserve(ctx context.Context, leader Leader) (valid bool) {
	if c.Reserved() && !c.expiry.Stop() { // it has run out
		c.Release()
	}
	if !c.Reserved() {
		c.id = rand.Uint64() | 1
		held, release := context.WithCancel(context.Background())
		c.release = release
		go keep(held, leader, c.id)
	}
	r := c.reservation()
	grant, err := leader.Reserve(ctx, r)
	for errors.Is(err, commit.ErrReserved) && ctx.Err() == nil {
		grant, err = leader.Reserve(ctx, r)
	}
	c.expiry = time.AfterFunc(budgetMin+budgetFactor*c.last.Took, c.release)
	if err != nil {
		c.Release()
	}
	return err == nil && grant.Valid
}

func (c *Contender) reservation() commit.Reservation {
	r := commit.Reservation{ID: c.id, Base: c.last.Base, Reads: c.last.Reads}
	if c.reservedLosses >= c.tolerance() || len(r.Reads) > hashesMax {
		r.Reads = []uint64{graphstore.WholeGraph}
	}
	// Writes only decide which reservations take turns, so a sample of a huge set will do.
	r.Writes = append(slices.Clone(c.last.Writes[:min(len(c.last.Writes), hashesMax)]), graphstore.WholeGraph)
	slices.Sort(r.Writes)
	return r
}

// Protect reserves the footprint of an attempt that has not failed yet, and tells whether it can still commit as far
// as is known. If not, it counts as lost, and the next attempt is protected.
func (c *Contender) Protect(ctx context.Context, leader Leader, a Attempt) bool {
	rerun := c.Reserved()
	c.last = a
	if c.Reserve(ctx, leader) || !c.Reserved() {
		return true
	}
	if rerun {
		c.Lost(a)
		c.Reserve(ctx, leader)
	} else {
		c.losses++
	}
	return false
}

// Claim lets a commit pass the contender's own reservation.
func (c *Contender) Claim(prepared *graphstore.Commit) {
	if c.Reserved() {
		commit.Claim(prepared, c.id)
	}
}

// Release ends the reservation, if there is one. It does not wait for the leader.
func (c *Contender) Release() {
	if c.Reserved() {
		c.expiry.Stop()
		c.release()
		c.id = 0
	}
}

// keep renews a reservation until ctx ends, then releases it.
func keep(ctx context.Context, leader Leader, id uint64) {
	tick := time.NewTicker(renewInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			leader.Renew(ctx, id)
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.Background(), commit.ReservationTTL)
			leader.Release(last, id)
			cancel()
			return
		}
	}
}
