package txn

import (
	"errors"
	"slices"

	"graticule/graphstore"
)

// freshness keeps an update from missing its data on a replica that is behind. An update that changes something is
// validated by the leader. One that matched nothing sends no commit, and would report success although acknowledged
// writes gave it work to do. Unlike readIndex, this outlasts the transaction's snapshots.
type freshness struct {
	required bool   // the transaction has run an update
	known    bool   // the replica has caught up with the leader since the transaction began
	index    uint64 // then: a snapshot from this index on has all that was acknowledged before
}

// requireFreshness prepares for a statement. Inner transactions cannot run again afterwards, so one that may have any
// waits first, and confirms the earlier updates that have changed nothing.
func (t *Local) requireFreshness(s Statement) error {
	if !t.StrictUpdates || t.Strict || t.ReadOnly || !s.Updates() {
		return nil
	}
	var err error
	if s.MayBatch() && !t.db.Replica.LeadsHere() {
		if err = t.catchUp(); err == nil && !t.Written() {
			err = t.confirmUnchanged()
		}
	}
	if errors.Is(err, graphstore.ErrConflict) && t.history.enabled {
		err = t.replayOnce(nil)
	}
	t.freshness.required = t.freshness.required || !s.Batches()
	return err
}

// sharers returns the transactions that run on t's snapshot.
func (t *Local) sharers() []*Local {
	if t.batch == nil {
		return []*Local{t}
	}
	all := make([]*Local, len(t.batch))
	for i, j := range t.batch {
		all[i] = j.tx
	}
	return all
}

// catchUp waits for the leader's read index, at most once for each transaction.
func (t *Local) catchUp() error {
	waiting := slices.DeleteFunc(t.sharers(), func(tx *Local) bool { return tx.freshness.known })
	if len(waiting) == 0 {
		return nil
	}
	if err := t.db.Replica.Current(t.Context); err != nil {
		return err
	}
	index := t.db.Store.Changed()
	for _, tx := range waiting {
		tx.freshness.known, tx.freshness.index = true, index
	}
	return nil
}

// confirmUnchanged checks the snapshot of updates that have changed nothing. After graphstore.ErrConflict they run
// again, and pass without another round trip.
func (t *Local) confirmUnchanged() error {
	all := t.sharers()
	if t.store == nil || t.innerBegun() > 0 ||
		!slices.ContainsFunc(all, func(tx *Local) bool { return tx.freshness.required }) {
		return nil
	}
	if err := t.catchUp(); err != nil {
		return err
	}
	if slices.ContainsFunc(all, func(tx *Local) bool { return t.store.Position().Index < tx.freshness.index }) {
		t.contender.Outdated = true
		return graphstore.ErrConflict
	}
	return nil
}
