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
	"graticule/node/internal/admin"
	"graticule/status"
	"graticule/telemetry"
)

// Begin starts an explicit transaction.
func (s *session) Begin(ctx context.Context, cfg bolt.TxConfig) (bolt.Transaction, error) {
	ctx, root := s.trace(ctx, explicitSpan, cfg)
	t, err := s.begin(ctx, cfg, root)
	if err != nil {
		return nil, err
	}
	t.draft = &admin.Draft{}
	if t.copy == nil || !t.write {
		t.history.lose()
	} else {
		t.history.ids.source = t.copy.IDs
	}
	return t, nil
}

// Run runs one statement.
func (t *tx) Run(_ context.Context, text string, params *graph.Map) (bolt.Result, error) {
	r, err := t.run(text, params)
	if err != nil {
		return nil, t.fails(err)
	}
	return r, nil
}

func (t *tx) run(text string, params *graph.Map) (bolt.Result, error) {
	if err := t.over(); err != nil { // ended between two statements: a short one would not notice
		return nil, err
	}
	p, err := t.n.prepare(t.span.Span, text, t.def)
	if err != nil {
		return nil, err
	}
	t.span.note(p)
	if p.Alone() {
		return nil, status.New(status.TransactionStartFailed, "50N42", "A query with 'CALL { ... } IN TRANSACTIONS' can only be executed in an implicit transaction, but tried to execute in an explicit transaction.")
	}
	if err := t.admit(p); err != nil {
		return nil, err
	}
	if r, err := t.dispatch(p, text, params); r != nil || err != nil {
		return r, err
	}
	t.read.expectsWrite = p.Writes() && !p.Explain() && !p.Batches()
	t.recall(text, params)
	if err := t.awaitProjectable(p); err != nil {
		return nil, err
	}
	if err := t.snapshot(false); err != nil {
		return nil, err
	}
	if !t.overtakes { // it may wait for a lock, whose owner must not wait for the statement before
		t.contender.Release()
	}
	t.results++
	r := &txResult{t: t, played: t.history.begin(p, params)}
	r.span = t.executing(p)
	if err := r.execute(); err != nil {
		r.span.End(err)
		t.count(p, time.Since(r.played.at), 0, true)
		return nil, err
	}
	if p.Writes() && !p.Explain() && len(r.Columns()) == 0 { // as in update
		if _, err := r.Fetch(t.ctx, -1, unseen); err != nil {
			r.span.End(err)
			t.count(p, time.Since(r.played.at), 0, true)
			return nil, err
		}
	}
	return r, nil
}

// over tells why nothing more can be done in the transaction: it was ended, or its
// database stopped. One whose copy moved away still reaches the leader.
func (t *tx) over() error {
	if err := context.Cause(t.ctx); err != nil {
		return err
	}
	if t.copy == nil || t.copy.Life.Err() == nil {
		return nil
	}
	state, _ := t.n.Catalog.State()
	if d := state.ByID(t.def.ID); d.ID != "" && !d.Offline {
		return nil
	}
	return status.New(status.DatabaseUnavailable, "08N09", "Database '%s' was stopped or dropped, and the transaction rolled back.", t.def.Name)
}

// prepare compiles a statement in the default language of a database (nil: Cypher 5).
func (n *Manager) prepare(root telemetry.Span, text string, d *catalog.Database) (*cypher.Prepared, error) {
	span := root.Child("cypher.prepare")
	p, err := n.Engine.Prepare(text, languageOf(d))
	span.End(err)
	return p, err
}

// languageOf gives the version of Cypher of statements that do not say theirs.
func languageOf(d *catalog.Database) int {
	if d != nil && d.Language != 0 {
		return d.Language
	}
	return 5
}

// Commit commits at the leader.
func (t *tx) Commit(ctx context.Context) (string, error) {
	defer t.end()
	if err := t.carryCommit(); err != nil {
		return "", t.fails(err)
	}
	if t.position.Index != 0 {
		t.s.travel(ctx)
	}
	return t.commitRouted()
}

func (t *tx) carryCommit() error {
	if err := t.over(); err != nil {
		return err
	}
	if err := t.n.Admin.CommitDraft(t.ctx, t); err != nil {
		return err
	}
	if t.system.Index == 0 || t.store != nil && t.store.Written() {
		return t.commitAgain()
	}
	return nil
}

// Rollback gives the writes up.
func (t *tx) Rollback(context.Context) error { t.end(); return nil }

// txResult is the stream of a statement in an explicit transaction.
type txResult struct {
	t      *tx
	played *played
	cursor *cypher.Cursor
	span   telemetry.Span

	validated bool
}

// execute begins the statement. Until the client has seen a row of it, it waits for
// other writers and then runs on what they have committed.
func (r *txResult) execute() error {
	for {
		if r.t.store != nil {
			r.t.store.Current(!r.t.history.lost)
		}
		cursor, err := r.t.execute(r.played.prepared, r.played.params, r.played.at)
		if err == nil {
			r.cursor = cursor
			return nil
		}
		if !errors.Is(err, graphstore.ErrConflict) {
			return err
		}
		if err := r.t.again(err, r.played); err != nil {
			return err
		}
	}
}

// fetch is Fetch of the cursor.
func (r *txResult) fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	for {
		more, err := r.cursor.Fetch(limit, emit)
		if err == nil && !more {
			err = r.validate()
		}
		switch {
		case errors.Is(err, errOutdated):
			err = r.rewind()
		case errors.Is(err, graphstore.ErrConflict) && r.cursor.Sent() == 0:
			err = r.t.again(err, r.played)
		default:
			return more, err
		}
		if err != nil {
			return false, err
		}
		r.cursor.Close()
		if err := r.execute(); err != nil {
			return false, err
		}
	}
}

// Database gives the name of the database.
func (r *txResult) Database() string { return r.t.def.Name }

// DatabaseID gives the id for element ids.
func (r *txResult) DatabaseID() string { return r.t.def.ID }

// Context ends with the transaction.
func (r *txResult) Context() context.Context { return r.t.ctx }

// Columns gives the column names.
func (r *txResult) Columns() []string { return r.cursor.Columns() }

// Fetch streams rows.
func (r *txResult) Fetch(_ context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	send := r.t.sending(emit)
	more, err := r.fetch(limit, func(row []graph.Value) error {
		if err := r.validate(); err != nil {
			return err
		}
		if !r.t.history.lost {
			r.t.store.Current(false)
			r.t.history.show(r.played, row)
		}
		return send(row)
	})
	r.played.seen.end = err == nil && !more
	if err != nil {
		r.span.End(r.t.fails(err))
	}
	return more, err
}

// Summary describes the statement.
func (r *txResult) Summary() bolt.Summary { return summaryOf(r.cursor, r.t.def.Name, "") }

// Discard carries an update out, in full whatever was pulled.
func (r *txResult) Discard(context.Context) error {
	if !r.played.prepared.Writes() {
		return nil
	}
	_, err := r.fetch(-1, unseen)
	return err
}

// Close ends the statement.
func (r *txResult) Close(context.Context) error {
	if !r.played.closed {
		r.t.results--
		r.t.ran(r.played.prepared, r.played.at, r.cursor.Sent())
	}
	r.played.closed, r.played.seen.counters = true, *r.cursor.Counters()
	r.cursor.Close()
	if r.played.prepared.Batches() && r.t.renewable(0) {
		r.t.store.Close()
		r.t.store = nil // the next statement sees what this one has committed
	}
	if q := r.t.current.Load(); q != nil {
		q.ended.Store(time.Now().UnixNano())
	}
	r.span.Number("db.response.returned_rows", r.cursor.Sent())
	r.span.End(context.Cause(r.t.ctx))
	return nil
}

func summaryOf(c *cypher.Cursor, database, bookmark string) bolt.Summary {
	kind := c.Kind()
	if kind == cypher.Admin {
		kind = cypher.Schema
	}
	return bolt.Summary{Type: string(kind), Database: database, Bookmark: bookmark, Counters: c.Counters().Map(), HasRows: c.Sent() > 0, Plan: planOf(c.Plan()), Profile: planOf(c.Profile()), Notifications: c.Notifications()}
}

func planOf(p *cypher.PlanNode) *bolt.PlanNode {
	if p == nil {
		return nil
	}
	out := &bolt.PlanNode{Operator: p.Operator, Arguments: p.Arguments, Identifiers: p.Variables, Rows: p.Rows, DBHits: p.Hits}
	for _, c := range p.Children {
		out.Children = append(out.Children, planOf(c))
	}
	return out
}
