package trigger

import (
	"context"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/redact"
	"graticule/replication"
)

const (
	// Limits of the afterAsync phase on one server. Past them, the committing client runs it and so slows down.
	workersMax      = 8
	backlogMax      = 10_000
	backlogBytesMax = 64 << 20

	// A transaction that certainly had no effect, as during an election, is tried again after 0.1 s, 0.2 s, and so on.
	attemptsMax = 8
	firstPause  = 100 * time.Millisecond

	drainTimeout = 10 * time.Second
)

type backlog struct{ events, bytes int64 }

// Committed runs the after phase, starts afterAsync, and returns the position of the last commit. life ends with the
// replica.
func (r *Runner) Committed(life context.Context, e *Event, at replication.Position, bookmark string) replication.Position {
	e.position, e.time, e.bookmark = int64(at.Index), time.Now().UnixMilli(), bookmark
	if last := r.runPhase(life, e, after); last.Index > at.Index {
		at = last
	}
	if len(inPhase(e.database, afterAsync)) > 0 && !r.inBackground(life, e) {
		r.runPhase(life, e, afterAsync)
	}
	return at
}

// Failed runs the rollback phase of a commit that certainly had no effect.
func (r *Runner) Failed(life context.Context, e *Event) { r.runPhase(life, e, rollback) }

func (r *Runner) inBackground(ctx context.Context, e *Event) (started bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed || r.backlog.events >= backlogMax || r.backlog.events > 0 && r.backlog.bytes+e.bytes > backlogBytesMax {
		return false
	}
	r.backlog = backlog{r.backlog.events + 1, r.backlog.bytes + e.bytes}
	r.pending.Go(func() {
		r.workers <- struct{}{}
		r.runPhase(ctx, e, afterAsync)
		<-r.workers
		r.mu.Lock()
		defer r.mu.Unlock()
		r.backlog = backlog{r.backlog.events - 1, r.backlog.bytes - e.bytes}
	})
	return true
}

// Close gives the events in the background some time to finish. What is left ends with its replica.
func (r *Runner) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	drained := make(chan struct{})
	go func() { r.pending.Wait(); close(drained) }()
	select {
	case <-drained:
	case <-time.After(drainTimeout):
	}
}

// runPhase logs failures and goes on. An error would make the client repeat a transaction that has committed.
func (r *Runner) runPhase(ctx context.Context, e *Event, phase string) (last replication.Position) {
	for _, t := range inPhase(e.database, phase) {
		at, err := r.transact(within(ctx), e, t)
		if err != nil {
			r.cfg.Log.Warn("trigger failed", "database", e.database.Name, "trigger", t.Name, "phase", phase,
				"error", redact.Failure(failure.Of(err)))
		}
		if at.Index > last.Index {
			last = at
		}
	}
	return last
}

func (r *Runner) transact(ctx context.Context, e *Event, t catalog.Trigger) (replication.Position, error) {
	p, err := r.cfg.Prepare(t.Statement, e.database.Language)
	if err != nil {
		return replication.Position{}, err
	}
	tx := Transaction{Database: e.database, Bookmark: e.bookmark, Statement: t.Statement, Params: e.params(t), Metadata: graph.NewMap(1)}
	tx.Metadata.Put("apoc.trigger", graph.True)
	for attempts := 1; ; attempts++ {
		at, err := r.cfg.Transact(ctx, tx)
		if err == nil || attempts == attemptsMax || p.Batches() || at.Index != 0 || !failure.Of(err).Transient() {
			return at, err
		}
		select {
		case <-time.After(firstPause << (attempts - 1)):
		case <-ctx.Done():
			return at, err
		}
	}
}
