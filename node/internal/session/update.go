package session

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/graph"
	"graticule/telemetry"
)

// update is an auto-commit statement that writes. It is committed when its client asks
// for the last row, before that row leaves. A client that goes before, or resets the
// connection, leaves nothing behind.
type update struct {
	t         *tx
	prepared  *cypher.Prepared
	text      string
	params    *graph.Map
	span      telemetry.Span
	result    *bufferedResult // nil until it was carried out
	conflict  error           // that it met another writer when it began
	shown     *played         // what the client has seen before the commit; nil when nothing
	committed bool
}

// update begins a statement that writes. One that returns nothing is carried out at
// once: clients may never look at its result, only at whether it began.
func (t *tx) update(p *cypher.Prepared, text string, params *graph.Map) (*update, error) {
	t.write, t.read.expectsWrite = true, true
	u := &update{t: t, prepared: p, text: text, params: params}
	returns := len(p.Columns()) > 0
	if returns {
		t.history.ids.source = t.copy.IDs // the client may see some, and then it may have to run again
	}
	err := t.snapshot(true)
	if err == nil {
		u.span = t.executing(p)
		if t.open, err = t.execute(p, params, time.Now()); err != nil {
			u.span.End(err)
		} else if !returns {
			err = u.carryOut()
		}
	}
	if retryable(err) {
		u.conflict, err = err, nil
	}
	if err != nil {
		u.over(err)
		_ = u.Close(t.ctx)
		return nil, err
	}
	return u, nil
}

// carryOut runs the statement to its end, without waiting for other writers.
func (u *update) carryOut() (err error) {
	u.result, err = u.t.buffer(u.t.open)
	u.span.Number("db.response.returned_rows", u.t.open.Sent())
	u.span.End(err)
	return err
}

// advance commits the statement if its client takes all rows that are left, at most
// limit of them (limit < 0: any number).
func (u *update) advance(limit int64) error {
	t := u.t
	if err := t.over(); err != nil {
		return err
	}
	err := u.conflict
	if err == nil && u.result == nil {
		err = u.carryOut()
	}
	if err == nil && u.shown == nil && limit >= 0 && u.result.left() > limit {
		err = u.protect()
	}
	if err == nil {
		if limit >= 0 && u.result.left() > limit {
			if u.shown == nil {
				u.shown = t.history.begin(u.prepared, u.params)
			}
			return nil
		}
		if err = u.commit(); retryable(err) {
			t.lost(false) // a small statement tries the lane first
		}
	}
	if retryable(err) && u.shown == nil {
		u.giveUp()
		t.n.Metrics.Reruns.WithLabelValues(t.def.Name).Inc()
		u.result, err = t.n.laneOf(t.copy).run(&job{t: t, prepared: u.prepared, text: u.text, params: u.params})
	}
	u.committed = err == nil
	return err
}

// commit commits what was carried out. If the client has seen rows of it and must not
// see others now, it runs again as an explicit transaction does.
func (u *update) commit() (err error) {
	t := u.t
	if u.shown == nil {
		err = t.commitStore()
	} else {
		if err := u.result.peek(func(row []graph.Value) { t.history.show(u.shown, row) }); err != nil {
			return err
		}
		u.shown.closed, u.shown.seen.end, u.shown.seen.counters = true, true, *t.open.Counters()
		err = t.commitAgain()
	}
	if err == nil {
		u.result.summary = t.commitSummary(t.open)
	}
	return err
}

// giveUp undoes what was done, so that the statement can be run anew.
func (u *update) giveUp() {
	if u.t.open != nil {
		u.t.open.Close()
		u.t.open = nil
	}
	if u.t.store != nil {
		u.t.store.Close()
	}
	if u.result != nil {
		u.result.drop()
	}
	u.t.contender.Release() // the statements before it in the lane must not wait for it
	u.t.history = history{}
}

// Columns gives the column names.
func (u *update) Columns() []string { return u.prepared.Columns() }

// Database gives the name of the database.
func (u *update) Database() string { return u.t.def.Name }

// DatabaseID gives the id for element ids.
func (u *update) DatabaseID() string { return u.t.def.ID }

// Context ends with the transaction, and never once that is committed.
func (u *update) Context() context.Context {
	if u.committed {
		return context.Background()
	}
	return u.t.ctx
}

// Fetch hands rows on, the last ones after the commit.
func (u *update) Fetch(ctx context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	if !u.committed {
		err := u.advance(limit)
		if err != nil || u.committed {
			u.over(err)
		}
		if err != nil {
			return false, err
		}
		if u.committed {
			u.t.s.travel(ctx)
		}
	}
	if u.committed {
		return u.result.Fetch(limit, emit)
	}
	return u.result.Fetch(limit, func(row []graph.Value) error {
		u.t.history.show(u.shown, row)
		return emit(row)
	})
}

// over ends the transaction, whose client is told err if there is one.
func (u *update) over(err error) {
	_ = u.t.fails(err)
	var rows int64
	if u.t.open != nil {
		rows = u.t.open.Sent()
	} else if u.result != nil { // it was run again, in the lane
		rows = u.result.left()
	}
	u.t.ran(u.prepared, u.t.began, rows)
	u.t.end()
}

// Summary describes the statement.
func (u *update) Summary() bolt.Summary { return u.result.summary }

// Discard commits the statement without its rows.
func (u *update) Discard(ctx context.Context) error {
	_, err := u.Fetch(ctx, -1, unseen)
	return err
}

// Close gives up what is not committed.
func (u *update) Close(context.Context) error {
	u.t.end()
	if u.result != nil {
		u.result.drop()
	}
	return nil
}
