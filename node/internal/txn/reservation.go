package txn

import (
	"context"

	"github.com/cespare/xxhash/v2"

	"graticule/node/internal/contention"
	"graticule/node/internal/peer"
)

func (t *Local) footprint() contention.Attempt { return contention.AttemptOf(t.store, t.attempt) }

// recordLoss records the conflict of a bulk transaction, and with evenIfSmall of any writer. A small transaction that
// lost over a lock keeps the lock for its next attempt, which is enough.
func (t *Local) recordLoss(evenIfSmall bool) {
	if t.store == nil {
		return
	}
	if a := t.footprint(); evenIfSmall && t.store.Written() || a.Bulk() {
		t.contender.Lost(a)
	}
}

// reserve reserves what the last lost attempt read.
func (t *Local) reserve(ctx context.Context) {
	t.contender.Reserve(ctx, t.db.Replica.LeaderReservations())
}

// protect reserves what the current attempt has read, and reports whether it can still commit as far as is known.
func (t *Local) protect() bool {
	return !t.store.Written() || t.contender.Protect(t.Context, t.db.Replica.LeaderReservations(), t.footprint())
}

// recallConflicts reserves for an explicit transaction whose first statement shows it to be the retry of a failed one.
func (t *Local) recallConflicts(s Statement) {
	if t.identity.Text != "" {
		return
	}
	params := s.Params
	t.identity = contention.Identity{
		User: t.Grants.Name(), Text: s.Text, Connection: t.Activity.Client().Client,
		Params: func() uint64 {
			var sum uint64 // drivers may send a map in any order
			for i := range params.Len() {
				name, value := params.At(i)
				sum += xxhash.Sum64(peer.Encoding.Append([]byte(name), value))
			}
			return sum
		},
	}
	if c, ok := t.db.retries.Recall(t.identity); ok {
		if t.contender = c; c.Outdated { // beside other writers, it would fail in the same way for ever
			_ = t.catchUp() // otherwise its commit tries again
		}
		t.reserve(t.Context)
	}
}

// rememberConflicts keeps the history of an explicit transaction that its driver will retry.
func (t *Local) rememberConflicts(err error) {
	cause := contention.CauseOf(err)
	if t.identity.Text == "" || !cause.Retryable() {
		return
	}
	if cause == contention.Deadlock {
		t.recordLoss(false)
	} else if t.store != nil {
		t.contender.Interrupted(t.footprint())
	}
	t.db.retries.Remember(t.identity, &t.contender)
}
