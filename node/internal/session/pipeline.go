package session

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/admission"
	"graticule/node/internal/txn"
	"graticule/status"
)

// Run implements bolt.Transaction, and runs auto-commit statements too.
func (t *transaction) Run(ctx context.Context, text string, params *graph.Map) (bolt.Result, error) {
	return t.run(ctx, txn.Statement{Text: text, Params: params})
}

func (t *transaction) run(ctx context.Context, s txn.Statement) (bolt.Result, error) {
	t.custody.take()
	defer t.custody.give()
	r := &result{tx: t, statement: s}
	r.record.Start(&t.record, s.Text, s.Params)
	err := r.start()
	if errors.Is(err, errOtherServer) {
		r.record.Delegate()
		return t.runDetached(s.Text, s.Params)
	}
	if err != nil {
		return nil, r.finish(ctx, err)
	}
	t.results = append(t.results, r)
	return r, nil
}

// result is a statement on its way through the pipeline, and then the bolt.Result of its rows.
type result struct {
	tx           *transaction
	statement    txn.Statement
	record       activity.Statement
	ticket       admission.Ticket
	rows         txn.Result
	buffered     txn.Buffered // rows, if they are
	fetched      bool         // a Fetch has succeeded
	finished     bool
	expired      error // see transaction.expire
	memoryReruns int
	bookmark     string // of an auto-commit statement
}

// start takes a statement through the steps before its first row.
func (r *result) start() error {
	t, s := r.tx, &r.statement
	auto := t.scope.Mode == txn.AutoCommit
	ready := t.usable
	if auto {
		if err := t.session.stillValid(); err != nil { // no other error may hide this one, on which drivers log in again
			return err
		}
		ready = t.expectComposite
	}
	if err := ready(); err != nil {
		return err
	}
	if err := t.prepare(s); err != nil {
		return err
	}
	r.record.Prepared(s.Prepared)
	if err := t.checkUse(*s); err != nil {
		return status.InVersion(s.Version(), err)
	}
	if auto {
		if err := r.begin(); err != nil {
			return err
		}
	}
	if err := t.authorize(*s); err != nil {
		return err
	}
	r.record.Running()
	return r.rerunAlone(r.started(r.dispatch()))
}

// begin opens the transaction of an auto-commit statement.
func (r *result) begin() error {
	t, s := r.tx, &r.statement
	t.use(*s)
	if err := t.begin(); err != nil || t.onComposite == (s.Cut() != nil) {
		return err
	}
	return t.prepare(s) // the database is of another kind than was expected
}

// started notes what a participant has returned.
func (r *result) started(rows txn.Result, err error) error {
	if err == nil {
		r.rows = rows
		r.buffered, _ = rows.(txn.Buffered)
	}
	return err
}

// prepare compiles a statement in the default language of its database.
func (t *transaction) prepare(s *txn.Statement) (err error) {
	language := 5
	if d := t.scope.Database; d != nil && d.Language != 0 {
		language = d.Language
	}
	language = cmp.Or(t.session.language, language)
	span := t.record.Span("cypher.prepare")
	if engine := t.session.m.Engine; t.onComposite {
		s.Prepared, err = engine.PrepareComposite(s.Text, language, t.Database())
	} else {
		s.Prepared, err = engine.Prepare(s.Text, language)
	}
	span.End(err)
	if err == nil {
		t.version = s.Version()
	}
	return err
}

// Fetch implements bolt.Result.
func (r *result) Fetch(ctx context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	r.tx.custody.take()
	defer r.tx.custody.give()
	if err := r.commitBefore(ctx, limit); err != nil {
		return false, err
	}
	if r.finished && !r.hasCommittedRows() {
		return false, nil
	}
	if t := r.tx; t.scope.Mode != txn.AutoCommit && t.mayHoldLocks() { // of later statements too
		r.ticket.HoldsLocks()
	}
	var more bool
	err := r.step(func() (err error) {
		more, err = r.rows.Fetch(limit, emit)
		return err
	})
	if err != nil || !more {
		return false, r.finish(ctx, err)
	}
	r.fetched = true
	r.ticket.AwaitClient()
	return true, nil
}

// step advances the statement, from its start again if it was crowded out of memory.
func (r *result) step(advance func() error) error {
	for {
		err := advance()
		if err == nil {
			return nil
		}
		if err = r.rerunAlone(err); err != nil {
			return err
		}
	}
}

// Discard implements bolt.Result.
func (r *result) Discard(ctx context.Context) error {
	r.tx.custody.take()
	defer r.tx.custody.give()
	if err := r.commitBefore(ctx, -1); err != nil {
		return err
	}
	if r.finished && !r.hasCommittedRows() {
		return nil
	}
	return r.finish(ctx, r.rows.Discard())
}

// commitBefore finishes an auto-commit update whose client is about to take the last row.
func (r *result) commitBefore(ctx context.Context, limit int64) error {
	if r.buffered == nil || r.finished {
		return r.expired
	}
	last, err := true, r.tx.usable()
	if err == nil {
		err = r.step(func() (err error) {
			last, err = r.buffered.CommitsBefore(limit)
			return err
		})
	}
	if err == nil && !last {
		return nil
	}
	return r.finish(ctx, err)
}

func (r *result) hasCommittedRows() bool { return r.buffered != nil && r.tx.state == txn.Committed }

// finish completes a statement, which has failed with err or not, and returns what its client is told.
func (r *result) finish(ctx context.Context, err error) error {
	t := r.tx
	if err == nil && !r.finished && t.scope.Mode == txn.AutoCommit {
		r.ticket.Pause()
		if err = t.commit(ctx); err == nil {
			r.bookmark, err = t.bookmark()
		}
	}
	r.end(err)
	return err
}

// end is the one place where a statement ends, and an auto-commit transaction with it.
func (r *result) end(err error) {
	if r.finished {
		return
	}
	r.finished = true
	r.ticket.Release(err == nil)
	t, rows := r.tx, int64(0)
	t.results = slices.DeleteFunc(t.results, func(other *result) bool { return other == r })
	if r.rows != nil {
		rows = r.rows.Rows()
	}
	if err != nil {
		t.fail(err)
	}
	if t.scope.Mode == txn.AutoCommit {
		t.close()
	}
	r.record.End(rows, err)
}

// Close implements bolt.Result.
func (r *result) Close(context.Context) error {
	r.tx.custody.take()
	defer r.tx.custody.give()
	r.rows.Close()
	r.end(nil)
	return nil
}

// Summary implements bolt.Result.
func (r *result) Summary() bolt.Summary {
	sum := r.rows.Summary()
	sum.Bookmark = r.bookmark
	r.tx.session.addWarnings(&sum)
	return sum
}

func (r *result) Columns() []string        { return r.rows.Columns() }
func (r *result) Context() context.Context { return r.rows.Context() }
func (r *result) Database() string         { return r.tx.Database() }
func (r *result) DatabaseID() string       { return r.tx.scope.Database.ID }
