package txn

import (
	"cmp"
	"context"
	"errors"
	"time"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
)

// retry deals with the failure of a statement or, if upTo is nil, of the commit. If the policy allows, it replays what
// came before on a newer snapshot and returns nil, so that the caller tries again. Otherwise it returns the error for
// the client.
func (t *Local) retry(cause error, upTo *entry, attempts int) error {
	action := t.nextAction(cause, upTo == nil, attempts)
	if action == contention.Fail {
		return cause
	}
	t.Activity.Rerun()
	span, err := t.Activity.Span("tx.replay"), cause
	for first := true; action != contention.Fail; first = false {
		if action == contention.Reserve {
			t.reserve(t.Context)
		}
		if first && !t.contender.Reserved() {
			t.awaitNewer(t.Context, cause)
		}
		if err = t.replay(upTo); err == nil {
			break
		}
		attempts++
		action = t.nextAction(err, false, attempts)
	}
	span.End(err)
	if ended := context.Cause(t.Context); ended != nil || err == nil {
		return ended
	}
	return cause
}

// nextAction records a failed attempt and asks the policy.
func (t *Local) nextAction(err error, atCommit bool, attempts int) contention.Action {
	cause := contention.CauseOf(err)
	if cause == contention.Conflict {
		t.recordLoss(atCommit)
	}
	return contention.Next(contention.Situation{
		Work: contention.Transaction, Cause: cause, Attempts: attempts, Starving: t.contender.Starving(),
		Repeatable: t.history.enabled && t.store != nil && t.db.Life.Err() == nil, // a closed replica gets nothing newer
	})
}

// replayOnce repeats the statements before upTo on the newest snapshot. If that fails, so does the transaction.
func (t *Local) replayOnce(upTo *entry) error {
	t.Activity.Rerun()
	if t.replay(upTo) != nil {
		return cmp.Or(context.Cause(t.Context), graphstore.ErrConflict)
	}
	return nil
}

func (t *Local) replay(upTo *entry) error {
	t.Memory.Close()
	if err := t.restart(); err != nil {
		return err
	}
	t.store.Current(true)
	t.inner.replaying = true
	defer func() { t.inner.replaying = false }()
	for _, e := range t.history.entries {
		if e == upTo {
			break
		}
		err := t.repeat(e)
		if t.innerRefused() { // whatever a procedure has made of that
			return failure.ErrSeenOtherwise
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// repeat runs a statement again, which must show its client the same.
func (t *Local) repeat(e *entry) error {
	if !e.closed { // the client may yet ask for more of it
		return failure.ErrSeenOtherwise
	}
	e.Scheduler = nil // its turn is over, and the transaction holds locks by now
	cursor, err := t.execute(e.Statement, e.clock)
	if err != nil {
		return err
	}
	defer cursor.Close()
	again, more, limit := digest{end: e.seen.end}, true, e.seen.rows
	if e.seen.end {
		limit = -1
	}
	if limit != 0 {
		more, err = cursor.Fetch(limit, func(row []graph.Value) error { again.add(row); return nil })
	}
	if err == nil && more && e.Writes() {
		_, err = cursor.Fetch(-1, unseen)
	}
	if again.counters = *cursor.Counters(); err == nil && again != e.seen {
		return failure.ErrSeenOtherwise
	}
	return err
}

// newerTimeout bounds the wait for the commit that a transaction conflicts with.
const newerTimeout = time.Second

// awaitNewer waits until the replica has applied something newer than the snapshot. The leader may have met a commit
// that is not applied here yet, and a rerun before that would meet it again.
func (t *Local) awaitNewer(ctx context.Context, cause error) {
	if t.store == nil || !errors.Is(cause, graphstore.ErrConflict) && !errors.Is(cause, graphstore.ErrBaseTooOld) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, newerTimeout)
	defer cancel()
	_ = t.db.Store.WaitApplied(ctx, t.store.Position().Index+1) // the next attempt tells
}
