package session

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"

	"graticule/commit"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/peer"
)

// attempt describes the transaction's current run.
func (t *tx) attempt() contention.Attempt { return contention.AttemptOf(t.store, t.attemptBegan) }

// lost records a conflict of a bulk transaction, and with evenIfSmall of any writer. A small transaction that lost over
// a lock keeps the lock for its next attempt, which is enough.
func (t *tx) lost(evenIfSmall bool) {
	if t.store == nil {
		return
	}
	if a := t.attempt(); evenIfSmall && t.store.Written() || a.Bulk() {
		t.contender.Lost(a)
	}
}

// reserveIfStarving prepares the next attempt and tells whether it has a reservation.
func (t *tx) reserveIfStarving(ctx context.Context) bool {
	if t.contender.Starving() {
		t.contender.Reserve(ctx, t.copy.LeaderReservations())
	}
	return t.contender.Reserved()
}

// recall reserves for an explicit transaction whose first statement shows it to be the retry of a failed one.
func (t *tx) recall(text string, params *graph.Map) {
	if t.copy == nil || !t.write || t.identity.Text != "" {
		return
	}
	t.identity = contention.Identity{User: t.Actor(), Text: text, Connection: t.s.info.Client, Params: func() uint64 {
		var sum uint64 // drivers may send a map in any order
		for i := range params.Len() {
			name, value := params.At(i)
			sum += xxhash.Sum64(peer.Encoding.Append([]byte(name), value))
		}
		return sum
	}}
	if c, ok := t.copy.Retries.Recall(t.identity); ok {
		t.contender = c
		t.contender.Reserve(t.ctx, t.copy.LeaderReservations())
	}
}

// endContention releases the reservation, and remembers an explicit transaction that its driver will retry.
func (t *tx) endContention() {
	if t.identity.Text != "" && retryable(t.failure) {
		if errors.Is(t.failure, graphstore.ErrDeadlock) {
			t.lost(false)
		} else if t.store != nil {
			t.contender.Interrupted(t.attempt())
		}
		t.copy.Retries.Remember(t.identity, &t.contender)
	}
	t.contender.Release()
}

// commitInTurn commits c. It waits for the reservations of others for as long as the transaction may run.
func (t *tx) commitInTurn(ctx context.Context, c *graphstore.Commit) (commit.Applied, error) {
	for {
		applied, err := t.copy.CommitTx(ctx, c)
		if !errors.Is(err, commit.ErrReserved) {
			return applied, err
		}
		if t.ctx.Err() != nil {
			return applied, context.Cause(t.ctx)
		}
	}
}

// protect makes sure that an update can commit before its client sees the first rows. Afterwards it could run again
// only with the same rows, and drivers do not retry auto-commit statements.
func (u *update) protect() (err error) {
	t := u.t
	for range replaysMax {
		if t.protect() {
			break
		}
		t.n.Metrics.Reruns.WithLabelValues(t.def.Name).Inc()
		t.open.Close()
		u.result.drop()
		t.history.ids.next, t.attemptBegan = [2]int{}, time.Now()
		if t.store, err = t.store.Again(t.storeConfig(false)); err != nil {
			return err
		}
		if u.result, t.open, err = t.carryOut(u.prepared, u.params); err != nil {
			return err
		}
	}
	return nil
}

// protect reserves what the current attempt has read, and reports whether it can still commit as far as is known.
func (t *tx) protect() bool {
	return !t.store.Written() || t.contender.Protect(t.ctx, t.copy.LeaderReservations(), t.attempt())
}

// BeginTail implements exec.TailRetrier. Drivers retry explicit transactions themselves. A retry must neither discard
// writes from before the tail nor repeat inner transactions.
func (h *host) BeginTail() func(error) bool {
	t := (*tx)(h)
	clean, inner, attempts := !t.explicit() && !t.store.Written(), t.innerBegun.Load(), 0
	return func(err error) bool {
		attempts++
		return clean && t.innerBegun.Load() == inner && attempts <= replaysMax && t.store != nil && t.retryTail(err)
	}
}

func (t *tx) retryTail(err error) bool {
	switch {
	case retryable(err):
		t.contender.Lost(t.attempt())
		t.contender.Reserve(t.ctx, t.copy.LeaderReservations())
	case err != nil || t.protect():
		return false
	}
	t.n.Metrics.Reruns.WithLabelValues(t.def.Name).Inc()
	t.store.Close()
	t.store = nil
	return true
}

// bulkChanges is the number of changes from which a statement of an explicit transaction is validated early.
const bulkChanges = 500

// errOutdated stops a statement that is to run again under the reservation it now holds.
var errOutdated = errors.New("the statement is outdated")

// validate reserves the footprint of a bulk update before its client sees any result. A conflict found only at the commit
// is left to the driver if the result changes, and drivers pause for a second or more before they retry.
func (r *txResult) validate() error {
	t, c := r.t, r.cursor.Counters()
	first := !r.validated
	if r.validated = true; !first || t.history.lost || t.contender.Reserved() {
		return nil
	}
	changes := c.NodesCreated + c.NodesDeleted + c.RelsCreated + c.RelsDeleted + c.PropertiesSet + c.LabelsAdded +
		c.LabelsRemoved
	// A batch of parameters has the same result when it runs again, as a rule, so it is spared the round trip.
	if changes < max(bulkChanges, t.history.size) || t.protect() {
		return nil
	}
	return errOutdated
}

// rewind repeats the statements before r on a snapshot that the reservation protects.
func (r *txResult) rewind() error {
	r.t.n.Metrics.Reruns.WithLabelValues(r.t.def.Name).Inc()
	if r.t.replay(r.played) != nil {
		return cmp.Or(context.Cause(r.t.ctx), graphstore.ErrConflict)
	}
	return nil
}
