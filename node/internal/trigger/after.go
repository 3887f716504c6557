package trigger

import (
	"context"
	"errors"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/redact"
	"graticule/replication"
)

// Committed runs the after phase and then, in the background, afterAsync. It returns the position of the last commit
// that it has waited for. The wait ends with client, and the work goes on.
func (r *Runner) Committed(client context.Context, e *Event, at replication.Position, bookmark string) replication.Position {
	e.position, e.time, e.bookmark = int64(at.Index), time.Now().UnixMilli(), bookmark
	if last := r.dispatch(client, e, inPhase(e.database, after), inPhase(e.database, afterAsync)); last.Index > at.Index {
		return last
	}
	return at
}

// Failed runs the rollback phase of a commit that certainly had no effect.
func (r *Runner) Failed(client context.Context, e *Event) {
	r.dispatch(client, e, inPhase(e.database, rollback), nil)
}

// dispatch runs two lists of triggers, one after the other, and waits for the first.
func (r *Runner) dispatch(client context.Context, e *Event, awaited, async []catalog.Trigger) replication.Position {
	if len(awaited) == 0 && len(async) == 0 {
		return replication.Position{}
	}
	p := &pending{r: r, event: e, stalled: func() {}}
	b := r.admit(e)
	if b == nil {
		last := p.run(awaited)
		p.run(async)
		return last
	}
	done, stalled := make(chan replication.Position, 1), make(chan struct{})
	p.stalled = sync.OnceFunc(func() { close(stalled) })
	go func() {
		defer r.leave(b, e)
		if done <- p.run(awaited); len(async) > 0 {
			b.workers <- struct{}{}
			defer func() { <-b.workers }()
			p.run(async)
		}
	}()
	if len(awaited) > 0 {
		select {
		case last := <-done:
			return last
		case <-stalled:
		case <-client.Done():
		}
	}
	return replication.Position{}
}

// pending is an event whose later phases have not ended.
type pending struct {
	r       *Runner
	event   *Event
	stalled func() // lets the client go
}

// run logs failures and goes on. An error would make the client repeat a transaction that has committed.
func (p *pending) run(triggers []catalog.Trigger) (last replication.Position) {
	cfg, database := &p.r.cfg, p.event.database.Name
	for _, t := range triggers {
		at, end, err := p.transact(t)
		p.r.ended.Add(1)
		for _, o := range []outcome{succeeded, failed, dropped} { // so that the first failure is an increase
			if runs := cfg.Runs.WithLabelValues(database, t.Phase, string(o)); o == end {
				runs.Inc()
			}
		}
		if err != nil {
			cfg.Log.Warn("trigger failed", "database", database, "trigger", t.Name, "phase", t.Phase, "outcome", end,
				"error", redact.Failure(failure.Of(err)))
		}
		if at.Index > last.Index {
			last = at
		}
	}
	return last
}

var (
	errStopping = errors.New("the server is stopping")
	errGone     = errors.New("the database was dropped or replaced")
)

// transact runs one trigger until it has an outcome.
func (p *pending) transact(t catalog.Trigger) (at replication.Position, end outcome, err error) {
	r, e := p.r, p.event
	tx := Transaction{Database: e.database, Bookmark: e.bookmark, Metadata: graph.NewMap(1), trigger: t, event: e}
	tx.Metadata.Put("apoc.trigger", graph.True)
	if tx.Statement, err = r.cfg.Prepare(t.Statement, e.language(t)); err != nil {
		return at, failed, err
	}
	since := time.Now()
	for attempts := 1; ; attempts++ {
		switch {
		case r.life.Err() != nil:
			return at, dropped, errStopping
		case r.cfg.Catalog().ByID(e.database.ID).ID == "":
			return at, dropped, errGone
		}
		at, err = r.cfg.Transact(Enter(r.life), tx)
		if err != nil && unavailable(err) {
			since = time.Now()
		}
		end, pause := next(attempt{
			err: err, number: attempts, age: time.Since(since), committed: at.Index != 0, batches: tx.Statement.Batches(),
		})
		switch {
		case end == failed && r.life.Err() != nil:
			return at, dropped, errStopping
		case end != again:
			return at, end, err
		case attempts >= attemptsAwaited, readOnly(err):
			p.stalled()
		}
		select {
		case <-time.After(pause):
		case <-r.life.Done():
		}
	}
}
