package session

import (
	"context"
	"errors"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/telemetry"
)

// Run runs one auto-commit statement. One that reads streams; of one that writes
// update.go tells.
func (s *session) Run(ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map) (bolt.Result, error) {
	ctx, root := s.trace(ctx, autoCommitSpan, cfg)
	p, err := s.n.prepare(root.Span, text, s.likelyDatabase(cfg.Database))
	if err != nil {
		root.End(err)
		return nil, err
	}
	root.note(p)
	if name := s.n.graphOf(p); name != "" {
		cfg.Database = name
	}
	t, err := s.begin(ctx, cfg, root)
	if err != nil {
		return nil, err
	}
	if r, err := t.dispatch(p, text, params); err != nil {
		_ = t.fails(err)
		t.end()
		return nil, err
	} else if r != nil {
		return r, nil
	}
	t.write = p.Writes() && !p.Explain() && t.copy != nil // there is nothing to write on system
	if err := t.awaitProjectable(p); err != nil {
		_ = t.fails(err)
		t.end()
		return nil, err
	}
	batches := p.Batches() && !t.cfg.Read
	if !t.write || t.cfg.Read || batches {
		t.write = batches && !p.Alone() // a procedure may stand after clauses that write
		if err = t.snapshot(false); err == nil {
			t.write = batches // what comes after them, in the snapshot that is made then
			var cur *cypher.Cursor
			span := t.executing(p)
			if cur, err = t.execute(p, params, time.Now()); err == nil {
				t.open = cur
				r := &autoResult{t: t, cursor: cur, span: span}
				if batches {
					r.last = t.commitStore
					if len(p.Columns()) == 0 { // as in update
						if _, err := r.Fetch(ctx, -1, unseen); err != nil {
							return nil, err
						}
					}
					return &batchResult{r}, nil
				}
				if t.leaderRead() {
					confirmed := make(chan error, 1)
					go func() { confirmed <- t.confirm() }() // while rows are made
					r.last = func() error { return <-confirmed }
				}
				return r, nil
			}
			span.End(err)
		}
		_ = t.fails(err)
		t.count(p, time.Since(t.began), 0, true)
		t.end()
		return nil, err
	}
	u, err := t.update(p, text, params)
	if err != nil {
		return nil, err
	}
	return u, nil
}

func retryable(err error) bool {
	return errors.Is(err, graphstore.ErrConflict) || errors.Is(err, graphstore.ErrBaseTooOld) || errors.Is(err, graphstore.ErrStaleTerm) || errors.Is(err, graphstore.ErrDeadlock)
}

// carryOut runs a statement to its end and keeps its rows; the caller closes the
// cursor when the result is committed, or given up.
func (t *tx) carryOut(p *cypher.Prepared, params *graph.Map) (*bufferedResult, *cypher.Cursor, error) {
	span := t.executing(p)
	t.memory.Close() // of an attempt before
	cur, err := t.execute(p, params, time.Now())
	if err != nil {
		span.End(err)
		return nil, nil, err
	}
	r, err := t.buffer(cur)
	span.Number("db.response.returned_rows", cur.Sent())
	span.End(err)
	if err != nil {
		cur.Close()
		r.drop()
		return nil, nil, err
	}
	return r, cur, nil
}

// autoResult streams an auto-commit read.
type autoResult struct {
	t      *tx
	cursor *cypher.Cursor
	span   telemetry.Span
	sum    bolt.Summary

	last func() error // called once, behind the last row, when not nil: confirms that a read through the leader came while it led, or commits what came after batches
}

// Database gives the name of the database.
func (r *autoResult) Database() string { return r.t.def.Name }

// DatabaseID gives the id for element ids.
func (r *autoResult) DatabaseID() string { return r.t.def.ID }

// Context ends with the transaction.
func (r *autoResult) Context() context.Context { return r.t.ctx }

// Columns gives the column names.
func (r *autoResult) Columns() []string { return r.cursor.Columns() }

// Fetch streams rows; the transaction ends with the last one.
func (r *autoResult) Fetch(_ context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	more, err := r.cursor.Fetch(limit, r.t.sending(emit))
	if err != nil || !more {
		err = r.conclude(err)
	}
	return more, err
}

// conclude ends the statement, which has failed with err or not, and gives its outcome.
func (r *autoResult) conclude(err error) error {
	if err == nil && r.last != nil {
		err = r.last()
		r.last = nil
	}
	_ = r.t.fails(err)
	r.finish()
	return err
}

func (r *autoResult) finish() {
	if r.sum.Type == "" {
		r.sum = summaryOf(r.cursor, r.t.def.Name, r.t.bookmark())
		r.span.Number("db.response.returned_rows", r.cursor.Sent())
		r.span.End(r.t.outcome())
		r.t.ran(r.t.span.statement, r.t.began, r.cursor.Sent())
	}
	r.t.end()
}

// Summary describes the statement.
func (r *autoResult) Summary() bolt.Summary { return r.sum }

// Discard ends the statement, which has only read; the rows that were taken are confirmed as all would be.
func (r *autoResult) Discard(context.Context) error { return r.conclude(nil) }

// Close ends the statement.
func (r *autoResult) Close(context.Context) error { r.finish(); return nil }

// batchResult streams a statement that commits in batches, which is carried out
// once, for what it has committed stays. What comes after the batches is committed
// with the last row.
type batchResult struct{ *autoResult }

// Discard carries the rest of the statement out.
func (r *batchResult) Discard(ctx context.Context) error {
	if r.t.ended {
		return nil
	}
	_, err := r.Fetch(ctx, -1, func([]graph.Value) error { return nil })
	return err
}

// likelyDatabase finds the database of a session before it is known whether the
// user may enter it, for its language; nil when there is none.
func (s *session) likelyDatabase(name string) *catalog.Database {
	state, _ := s.n.Catalog.State()
	if name == "" {
		name = state.Default
		if s.user != nil && s.user.Home != "" {
			name = s.user.Home
		}
	}
	return state.Find(name)
}
