package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"graticule/commit"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/trigger"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// hasTriggers reports whether commits run triggers. Each then needs its own changes, user and metadata.
func (t *Local) hasTriggers() bool { return t.db.Triggers.Active(t.Database) }

// firing is what the phases after a commit need to know of its last attempt.
type firing struct {
	event *trigger.Event // nil if they have nothing to do
	at    replication.Position
}

// prepare runs the before triggers on an attempt, and then prepares its commit. Inner transactions call it concurrently.
func (t *Local) prepare(store *graphstore.Tx, f *firing) (_ *graphstore.Commit, err error) {
	if *f = (firing{}); store.Written() && t.hasTriggers() {
		if f.event, err = t.runBefore(store); err != nil {
			return nil, err
		}
	}
	return store.Prepare()
}

func (t *Local) runBefore(store *graphstore.Tx) (*trigger.Event, error) {
	scope := &Scope{Client: t.Client, Database: t.Database, Grants: t.Grants, Activity: t.Activity, Disk: t.Disk}
	scope.Memory.Pool, scope.Memory.Limit = t.Memory.Pool, t.Memory.Limit
	defer scope.Memory.Close()
	return t.db.Triggers.Before(t.Context, trigger.Attempt{
		Database: t.Database, Store: store, Metadata: t.Activity.Metadata(), Memory: &scope.Memory,
		Run: func(ctx context.Context, p *cypher.Prepared, params *graph.Map) (err error) {
			defer func() {
				if err != nil { // the client's error will hide that it is a refusal
					_ = t.Activity.InnerFailed(err)
				}
			}()
			scope.Context = ctx
			g := t.guarded(store)
			cursor, err := scope.execute(Statement{Prepared: p, Params: params}, g, triggerHost{scope, g}, time.Now())
			if err != nil {
				return err
			}
			defer cursor.Close()
			_, err = cursor.Fetch(-1, unseen)
			return err
		},
	})
}

// sent notes the outcome of the attempt. No phase runs if that is unknown, or if the client's idempotency key shows
// that an earlier transaction has done the work.
func (f *firing) sent(applied commit.Applied, err error, keyed bool) {
	switch {
	case errors.Is(err, commit.ErrOutcomeUnknown), errors.Is(err, consensus.ErrOutcomeUnknown), applied.Duplicate && keyed:
		f.event = nil
	case err == nil:
		f.at = applied.Position
	}
}

// fire runs the phases after the end of a transaction, which must hold no locks by now. It returns the position of the
// last commit, its own or a trigger's, or zero.
func (t *Local) fire(f *firing) replication.Position {
	event, at := f.event, f.at
	switch *f = (firing{}); {
	case event == nil:
	case at.Index == 0:
		t.db.Triggers.Failed(t.Context, event)
	default:
		at.Incarnation = t.Database.Incarnation
		return t.db.Triggers.Committed(t.Context, event, at, t.db.Replica.Bookmark(at))
	}
	return at
}

// reached raises the position that the transaction's bookmark covers.
func (t *Local) reached(p replication.Position) {
	t.inner.mu.Lock()
	defer t.inner.mu.Unlock()
	if p.Index > t.outcome.position.Index {
		t.outcome.position = p
	}
}

// jobProcedures would start transactions that fire triggers again, and so on without end.
var jobProcedures = []string{"apoc.periodic.submit", "apoc.periodic.repeat", "apoc.periodic.countdown"}

func (h *host) MayCall(p *exec.Procedure) error {
	if p.Batches && slices.Contains(jobProcedures, p.Name) && trigger.Within(h.Context) {
		return status.New(status.ArgumentError, "22N04", "A trigger cannot start a background job. Use the phase 'afterAsync'.")
	}
	return h.Scope.MayCall(p)
}

// triggerHost is the exec.Host of a before trigger, which can do nothing outside its attempt.
type triggerHost struct {
	scope *Scope
	graph exec.Graph
}

func (h triggerHost) MayCall(p *exec.Procedure) error {
	if p.Batches || p.Admin {
		return trigger.ErrSeparateCommit
	}
	return h.scope.MayCall(p)
}

func (h triggerHost) MayExecute(function string) error { return h.scope.Grants.MayExecute(function) }
func (triggerHost) Heed(bool)                          {}
func (triggerHost) Share() exec.Graph                  { return nil }
func (h triggerHost) Renew() (exec.Graph, error)       { return h.graph, nil }

func (triggerHost) Begin(context.Context) (exec.InnerTransaction, error) {
	return nil, trigger.ErrSeparateCommit
}
