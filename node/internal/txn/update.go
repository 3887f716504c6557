package txn

import (
	"context"
	"slices"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/status"
	"graticule/telemetry"
)

// update is the Buffered result of an auto-commit statement that writes. Its first attempt waits for no lock; after a
// conflict it runs again in the queue of its database. A client that leaves before the last row has written nothing.
type update struct {
	tx        *Local
	statement Statement

	cursor   *cypher.Cursor // of the current attempt
	span     telemetry.Span
	rows     *rowBuffer    // nil until the attempt has run to its end
	took     time.Duration // to run, without its commit
	conflict error         // that ended the first attempt
	shown    *entry        // nil unless the client has fetched rows before the commit
	summary  bolt.Summary

	queue    *queue             // that has it now
	attempts int                // in queues
	lock     graphstore.LockKey // that it last did not wait for
}

func (t *Local) startUpdate(s Statement) (Result, error) {
	u := &update{tx: t, statement: s}
	t.update, t.writable = u, true
	returns := len(s.Columns()) > 0
	if returns {
		t.history.enable() // the client may see some rows, and then a rerun must show the same
	}
	err := t.snapshot(t.Context, true)
	if err == nil {
		err = u.start()
	}
	if err == nil && !returns { // clients may never look at such a result, only at whether it began
		err = u.drain()
	}
	if err = t.final(err); err != nil && !u.queues(err) {
		return nil, err
	}
	return u, nil
}

func (u *update) start() (err error) {
	u.span = u.tx.Activity.Execution(u.statement.Prepared)
	if u.cursor, err = u.tx.execute(u.statement, time.Now()); err != nil {
		u.cursor = nil
		u.span.End(err)
	}
	return err
}

// drain runs the attempt to its end and keeps its rows.
func (u *update) drain() (err error) {
	began := time.Now()
	u.rows, err = bufferRows(u.tx.Scope, u.cursor.Fetch)
	u.took = time.Since(began)
	endExecution(u.span, u.cursor, err)
	return err
}

// rerun replaces the attempt by a new one on the transaction's present snapshot.
func (u *update) rerun() error {
	u.abandon()
	u.tx.Memory.Close()
	if err := u.start(); err != nil {
		return err
	}
	return u.drain()
}

func (u *update) abandon() {
	u.closeCursor()
	u.rows.drop()
	u.rows = nil
}

func (u *update) closeCursor() {
	if u.cursor != nil {
		u.cursor.Close()
		u.cursor = nil
	}
}

// queues reports whether the first attempt's error is one for the queue, and notes it if so.
func (u *update) queues(err error) bool {
	s := contention.Situation{Work: contention.Update, Cause: contention.CauseOf(err), Attempts: 1}
	if contention.Next(s) != contention.Queue {
		return false
	}
	u.conflict = err
	return true
}

func (u *update) CommitsBefore(limit int64) (bool, error) {
	if u.conflict != nil { // the queue commits what it runs
		return true, nil
	}
	partial := func() bool { return limit >= 0 && u.rows.left() > limit }
	var err error
	if u.rows == nil {
		err = u.drain()
	}
	if err == nil && u.shown == nil && partial() {
		err = u.protect()
	}
	switch err = u.tx.final(err); {
	case err != nil && u.queues(err):
		return true, nil
	case err != nil:
		return false, err
	case !partial():
		return true, nil
	case u.shown == nil:
		u.shown = &entry{}
		u.tx.history.add(u.shown, u.statement)
	}
	return false, nil
}

// protect makes sure that the update can commit before its client sees the first rows. Afterwards it could run again
// only with the same rows, and drivers do not retry auto-commit statements.
func (u *update) protect() error {
	t := u.tx
	if !t.Written() && !t.read.atLeader && !t.read.current {
		if err := t.confirmUnchanged(); err != nil {
			return err
		}
	}
	for reruns := 0; reruns < contention.RerunsMax && t.innerBegun() == 0 && !t.protect(); reruns++ {
		t.Activity.Rerun()
		u.abandon()
		if err := t.restart(); err != nil {
			return err
		}
		if err := u.rerun(); err != nil {
			return err
		}
	}
	return nil
}

func (u *update) commit() error {
	t := u.tx
	if u.shown != nil {
		return u.commitShown()
	}
	if u.conflict == nil {
		err := t.final(t.commitUpdate(t.detached()))
		if err == nil {
			u.summarize()
		}
		if err == nil || !u.queues(err) {
			return err
		}
		t.recordLoss(false) // a small statement tries the queue without a reservation first
	}
	u.abandon()
	u.noteRefusal()
	t.dropSnapshot()
	t.contender.Release() // the statements ahead of it in the queue must not wait for it
	t.history.disable()
	t.Activity.Rerun()
	return t.db.queues.run(u)
}

// commitUpdate commits the attempt of an update. One whose procedures have done all its work in inner transactions has
// nothing left to confirm.
func (t *Local) commitUpdate(ctx context.Context) error {
	if !t.Written() && t.innerBegun() > 0 {
		return nil
	}
	return t.commitAttempt(ctx)
}

// final turns a conflict into an error that nobody retries, if a procedure of the update has run inner transactions.
func (t *Local) final(err error) error {
	if cause := contention.CauseOf(err); !cause.Retryable() && cause != contention.Behind || t.innerBegun() == 0 {
		return err
	}
	return status.New(status.TransactionCommitFailed, "2DN01", "A procedure has committed inner transactions, and the "+
		"rest of the statement has met a conflict and was rolled back. Run the batches as a statement of their own.")
}

// noteRefusal remembers the lock that has ended the attempt, if one has.
func (u *update) noteRefusal() {
	if store := u.tx.store; store != nil && store.Refused() != 0 {
		u.lock = store.Refused()
	}
}

// commitShown commits an update whose client has seen rows. A replay must reproduce the buffered ones too.
func (u *update) commitShown() error {
	t := u.tx
	if err := u.rows.peek(func(row []graph.Value) { t.history.show(u.shown, row) }); err != nil {
		return err
	}
	u.shown.close(u.cursor)
	u.shown.seen.end = true
	err := t.commitOrReplay()
	if err == nil {
		u.summarize()
	}
	return err
}

// summarize describes the attempt that has committed.
func (u *update) summarize() {
	t := u.tx
	u.summary = summaryOf(u.cursor, t.Database.Name)
	if t.Duplicate() {
		u.summary.Notifications = append(slices.Clip(u.summary.Notifications), AlreadyCommitted())
	}
}

func (u *update) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	if u.tx.outcome.committed {
		return u.rows.fetch(limit, emit)
	}
	return u.rows.fetch(limit, func(row []graph.Value) error {
		u.tx.history.show(u.shown, row)
		return emit(row)
	})
}

func (u *update) Discard() error {
	u.rows.drop()
	return nil
}

func (u *update) Columns() []string     { return u.statement.Columns() }
func (u *update) Summary() bolt.Summary { return u.summary }
func (u *update) Close()                { u.rows.drop() }

func (u *update) Rows() int64 {
	if u.rows == nil {
		return 0
	}
	return u.rows.total
}

func (u *update) Context() context.Context {
	if u.tx.outcome.committed {
		return context.Background()
	}
	return u.tx.Context
}
