package txn

import (
	"context"
	"errors"
	"slices"
	"sync"

	"graticule/bolt"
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
	if err := first.snapshot(ctx, false); err != nil {
		return err
	}
	for reruns := 0; ; reruns++ {
		err := runBatch(batch)
		if cause := contention.CauseOf(err); cause.Retryable() {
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
		if err := j.rerun(); err != nil {
			return err
		}
	}
	if first.store.Stale() {
		return graphstore.ErrConflict
	}
	ctx, linked := traceBatch(batch)
	err := first.commitAttempt(ctx)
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
	Rows     [][]graph.Value
	Summary  bolt.Summary
}

// forward has the leader run the statements, and returns those that it did not take.
func forward(batch []*job) []*job {
	if batch[0].tx.db.Replica.LeadsHere() {
		return batch
	}
	var wg sync.WaitGroup
	errs := make([]error, len(batch))
	for i, j := range batch {
		wg.Go(func() { errs[i] = j.forward() })
	}
	wg.Wait()
	var left []*job
	for i, j := range batch {
		if errors.Is(errs[i], ErrNotForwarded) {
			left = append(left, j)
		} else {
			j.finish(errs[i])
		}
	}
	return left
}

func (u *update) forward() error {
	if u.tx.hasTriggers() { // the leader would know neither the metadata nor that it runs a trigger
		return ErrNotForwarded
	}
	u.abandon()
	reply, err := u.tx.Client.Forward(u.statement)
	if err != nil {
		return err
	}
	u.rows, u.summary = &rowBuffer{rows: reply.Rows, total: int64(len(reply.Rows))}, reply.Summary
	u.tx.store, u.tx.outcome.position = nil, reply.Position
	return nil
}
