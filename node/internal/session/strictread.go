package session

import (
	"context"
	"time"

	"graticule/graphstore"
)

// pessimisticFor is how long all transactions of a replica wait for the full read index after one has failed for not
// waiting. It covers a driver's retries.
const pessimisticFor = 30 * time.Second

// strictRead is the state that makes a write-mode transaction linearizable when it ends without a write. One that
// writes is validated in log order instead.
type strictRead struct {
	expectsWrite bool   // the statement that opens the snapshot is an update
	shared       bool   // the snapshot also serves a statement that was routed here as to the leader
	confirmed    bool   // leadership was confirmed before the snapshot
	pending      uint64 // the read index, if the snapshot did not wait for it
	missed       bool   // a snapshot turned out to be older than pending
}

// awaitReadIndex waits until this replica is new enough for the transaction's snapshot. With noWait a follower does
// not ask the leader; confirm makes up for that if nothing is written.
func (t *tx) awaitReadIndex(ctx context.Context, noWait bool) error {
	g := t.copy.Group
	t.led, t.term, t.fresh, t.read.confirmed, t.read.pending = false, 0, false, false, 0
	if t.cfg.Read {
		return nil
	}
	leads := g != nil && g.IsLeader()
	if leads {
		if r, err := g.ReadIndex(); err == nil {
			t.led, t.term = true, r.Term
			switch {
			case r.Index == r.Committed:
			case t.optimistic(): // waiting for early commits would double the latency of writes at the leader
				t.read.pending, r.Index = r.Index, r.Committed
			default: // the round trip that the read needs anyway takes as long as the wait
				if err := g.Confirm(ctx, r.Term); err != nil {
					return err
				}
				t.read.confirmed = true
			}
			return g.WaitAsLeader(ctx, r.Term, r.Index)
		}
	}
	if !noWait && (leads || t.read.shared || t.takenForLeader()) {
		err := t.copy.Current(ctx)
		t.fresh = err == nil
		return err
	}
	t.led = leads // not ready yet, so confirm fails
	return nil
}

// optimistic reports whether the snapshot may be taken while early commits are in flight.
func (t *tx) optimistic() bool {
	failed := t.copy.OptimismFailed.Load()
	return t.read.expectsWrite && !t.read.missed && (failed == nil || time.Since(*failed) > pessimisticFor)
}

// confirmLeaderRead checks that the snapshot held every write acknowledged before the transaction began. On
// ErrConflict the transaction runs again, on a snapshot that does.
func (t *tx) confirmLeaderRead(ctx context.Context) error {
	g := t.copy.Group
	if !t.read.confirmed {
		if err := g.Confirm(ctx, t.term); err != nil {
			return err
		}
	}
	if t.read.pending == 0 || t.store.Position().Index >= t.read.pending {
		return nil
	}
	if err := g.WaitAsLeader(ctx, t.term, t.read.pending); err != nil {
		return err
	}
	t.read.confirmed, t.read.missed = true, true
	return graphstore.ErrConflict
}

// endStrictRead keeps the client's retry from failing in the same way when the server could not rerun the transaction.
func (t *tx) endStrictRead() {
	if t.read.missed && t.failure != nil {
		t.copy.OptimismFailed.Store(new(time.Now()))
	}
}
