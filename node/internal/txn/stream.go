package txn

import (
	"errors"
	"slices"

	"graticule/graph"
	"graticule/node/internal/contention"
)

// stream is the Result of every local statement but an auto-commit update. Until its client has seen a row, it can
// start over on a newer snapshot.
type stream struct {
	cursorResult
	tx        *Local
	entry     entry
	validated bool
}

// errOutdated stops a statement that is to start over under the reservation it now holds.
var errOutdated = errors.New("the statement is outdated")

func (t *Local) startStream(s Statement) (Result, error) {
	if !t.overtake { // it may wait for a lock, whose owner must not wait for the previous statement's reservation
		t.contender.Release()
	}
	r := &stream{tx: t, cursorResult: cursorResult{scope: t.Scope, span: t.Activity.Execution(s.Prepared)}}
	t.history.add(&r.entry, s)
	if err := r.start(); err != nil {
		r.span.End(err)
		return nil, err
	}
	t.streams = append(t.streams, r)
	var err error
	switch {
	case r.hasEffects() && len(r.Columns()) == 0: // clients may never look at such a result, only at whether it began
		if _, err = r.Fetch(-1, unseen); err == nil && t.Mode == AutoCommit {
			err = t.Commit()
		}
	case t.Mode == AutoCommit && !t.writable:
		t.confirmMeanwhile()
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (r *stream) hasEffects() bool { return r.entry.Updates() || r.entry.Batches() }

// start executes the statement. If it has to wait for another writer, it then runs on what that one has committed.
func (r *stream) start() error {
	t := r.tx
	for {
		t.store.Current(t.history.enabled)
		cursor, err := t.execute(r.entry.Statement, r.entry.clock)
		if err == nil {
			r.cursor = cursor
			return nil
		}
		if err := t.retry(err, &r.entry, 1); err != nil {
			return err
		}
	}
}

func (r *stream) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	if r.ended {
		return false, nil
	}
	t := r.tx
	more, err := r.advance(limit, func(row []graph.Value) error {
		if t.history.enabled {
			if err := r.validate(); err != nil {
				return err
			}
			t.store.Current(false)
			t.history.show(&r.entry, row)
		}
		return r.send(row, emit)
	})
	r.entry.seen.end = err == nil && !more
	return more, err
}

func (r *stream) Discard() error {
	if r.ended || !r.hasEffects() {
		return r.cursorResult.Discard()
	}
	_, err := r.advance(-1, unseen)
	return err
}

// advance fetches from the cursor, and starts over after a conflict.
func (r *stream) advance(limit int64, emit func([]graph.Value) error) (bool, error) {
	for {
		more, err := r.cursor.Fetch(limit, emit)
		if err == nil && !more {
			err = r.validate()
		}
		if err != nil {
			if err = r.startOver(err); err == nil {
				continue
			}
		}
		if err != nil || !more {
			r.end(err)
			return false, err
		}
		return true, nil
	}
}

// startOver begins the statement again after cause, or returns the error for the client.
func (r *stream) startOver(cause error) error {
	err := cause
	switch {
	case errors.Is(cause, errOutdated):
		err = r.tx.replayOnce(&r.entry)
	case r.cursor.Sent() == 0:
		err = r.tx.retry(cause, &r.entry, 1)
	}
	if err != nil {
		return err
	}
	r.cursor.Close()
	return r.start()
}

// validate reserves the footprint of a bulk update once, before its client sees any result.
func (r *stream) validate() error {
	t, first := r.tx, !r.validated
	r.validated = true
	if !first || !t.history.enabled || t.contender.Reserved() {
		return nil
	}
	c := r.cursor.Counters()
	changes := c.NodesCreated + c.NodesDeleted + c.RelsCreated + c.RelsDeleted + c.PropertiesSet + c.LabelsAdded +
		c.LabelsRemoved
	if contention.ValidateEarly(changes, t.history.bytes) && !t.protect() {
		return errOutdated
	}
	return nil
}

func (r *stream) Close() {
	t := r.tx
	at := slices.Index(t.streams, r)
	if at < 0 {
		return
	}
	t.streams = slices.Delete(t.streams, at, at+1)
	r.entry.close(r.cursor)
	r.cursorResult.Close()
	if t.Mode != AutoCommit && r.entry.Batches() && t.store != nil && t.renewable(0) {
		t.dropSnapshot() // the next statement sees what this one has committed
	}
}
