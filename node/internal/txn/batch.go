package txn

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/replication"
	"graticule/telemetry"
)

// commitBatch is one attempt at a batch. The transaction of the first job lends it its snapshot, locks and reservation.
func commitBatch(batch []*job) error {
	first := batch[0].tx
	first.store = nil
	first.read.shared = slices.ContainsFunc(batch, func(j *job) bool { return j.tx.Strict })
	ctx, release := untilOneEnds(batch)
	defer release()
	if first.contender.Starving() {
		first.reserve(ctx)
	}
	first.batch = batch
	defer func() { first.batch = nil }()
	if err := first.snapshot(ctx, false); err != nil {
		return err
	}
	for reruns := 0; ; reruns++ {
		err := first.final(runBatch(batch))
		if cause := contention.CauseOf(err); cause == contention.Conflict && first.store.Refused() != 0 {
			err = errBlocked
		} else if cause.Retryable() {
			attempt := first.footprint()
			attempt.Statements = len(batch)
			s := contention.Situation{
				Work: contention.Batch, Cause: cause, Bulk: attempt.Bulk(), Overtaken: first.store.Stale(), LockedReruns: reruns,
			}
			if contention.Next(s) == contention.RerunLocked {
				if err := first.restart(); err != nil {
					return err
				}
				continue
			}
			first.contender.Lost(attempt)
		}
		first.store.Close()
		return err
	}
}

// runBatch runs all statements on the first one's snapshot and commits it.
func runBatch(batch []*job) error {
	first := batch[0].tx
	defer func() {
		for _, j := range batch {
			j.closeCursor()
		}
	}()
	for _, j := range batch {
		j.tx.store, j.tx.batched = first.store, len(batch) > 1
		j.abandon()
	}
	for _, j := range batch {
		err := j.rerun()
		if j.private = j.tx.innerRefused(); j.private { // whatever a procedure has made of that
			return errPrivate
		}
		if j.noteRefusal(); err != nil {
			return err
		}
	}
	if first.store.Stale() {
		return graphstore.ErrConflict
	}
	ctx, linked := traceBatch(batch)
	err := first.commitUpdate(ctx)
	batch[0].noteRefusal() // a trigger may have met a lock
	for _, span := range linked {
		span.End(err)
	}
	if err != nil {
		return err
	}
	for _, j := range batch {
		j.tx.outcome.position = first.outcome.position
		j.summarize()
	}
	return nil
}

// traceBatch returns the context of a batch's commit. The first statement that is traced has the commit in its trace,
// and the others get a span linked to it.
func traceBatch(batch []*job) (ctx context.Context, linked []telemetry.Span) {
	ctx, traced := context.Background(), false
	for _, j := range batch {
		switch {
		case !j.tx.Activity.Sampled():
		case !traced:
			ctx, traced = j.tx.detached(), true
		default:
			linked = append(linked, j.tx.Activity.LinkedSpan("tx.commit", ctx))
		}
	}
	return ctx, linked
}

// ErrNotForwarded means that the leader did not take a statement; nothing was done.
var ErrNotForwarded = errors.New("the leader did not take the statement")

// ForwardReply is the outcome of an update that the leader has run, and that this server's replica has applied.
type ForwardReply struct {
	Position replication.Position
	Summary  bolt.Summary
}

// forward has the leader run the update. It is called on the client's goroutine.
func (u *update) forward() (err error) {
	t := u.tx
	if t.hasTriggers() { // they run where the client's transaction does
		return ErrNotForwarded
	}
	u.abandon()
	var reply ForwardReply
	var kept error
	u.rows, err = bufferRows(t.Scope, func(_ int64, keep func([]graph.Value) error) (_ bool, err error) {
		reply, err = t.Client.Forward(u.statement, func(row []graph.Value) error {
			kept = keep(row)
			return kept
		})
		return false, err
	})
	switch {
	case kept != nil: // rows follow the commit, so the client must not run the statement again
		return fmt.Errorf("%w: keep the rows of the leader: %v", commit.ErrOutcomeUnknown, kept)
	case err != nil:
		return err
	}
	u.summary, t.store, t.outcome.position = reply.Summary, nil, reply.Position
	return nil
}
