package txn

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"graticule/catalog"
	"graticule/commit"
	"graticule/cypher"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/contention"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/replication"
)

// fixture is a database in memory. It plays the leader, which validates commits as the real one does, and the client.
type fixture struct {
	t       *testing.T
	db      Database
	engine  *cypher.Engine
	tracker activity.Tracker

	refuse  func() error // decides on each commit before it is validated; may be nil
	catchUp func() error // plays the wait for the leader's read index; may be nil
	forward func(emit func([]graph.Value) error) (ForwardReply, error)
	follows bool // it does not lead, although nothing is forwarded

	mu                    sync.Mutex
	window                *graphstore.Window
	index                 uint64
	commits, reservations int
}

func newFixture(t *testing.T, setup ...string) *fixture {
	store, err := graphstore.OpenMemory()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	f := &fixture{t: t, engine: cypher.New(nil), window: graphstore.NewWindow(0)}
	f.tracker.Server = &local.Resources{Metrics: observe.NewMetrics()}
	f.db = Database{Store: store, Replica: f, Life: t.Context(), IDs: graphstore.NewLeasedIDs(f.lease)}
	for _, text := range setup {
		f.auto(text)
	}
	f.commits = 0
	return f
}

func (f *fixture) apply(kind replication.EntryKind, payload []byte) replication.Result {
	f.index++
	envelope := replication.Envelope{Kind: kind, Term: 1, Payload: payload}
	results, err := f.db.Store.Apply([]replication.Entry{{Term: 1, Index: f.index, Data: envelope.Append(nil)}})
	if err != nil {
		return replication.Result{Err: err}
	}
	return results[0]
}

func (f *fixture) lease(_ context.Context, nodes, rels uint32) (graphstore.Lease, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.apply(replication.KindLease, graphstore.EncodeLease(nodes, rels))
	lease, _ := r.Value.(graphstore.Lease)
	return lease, r.Err
}

func (f *fixture) CommitTx(_ context.Context, c *graphstore.Commit) (commit.Applied, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.commits++
	if f.refuse != nil {
		if err := f.refuse(); err != nil {
			f.apply(replication.KindLease, graphstore.EncodeLease(1, 1)) // the newer entry that a rerun waits for
			return commit.Applied{}, err
		}
	}
	if err := f.window.Check(c); err != nil {
		return commit.Applied{}, err
	}
	c.ID.Sequence = f.index + 1
	slot := f.window.Add(c)
	err := f.apply(replication.KindChangeset, c.Payload()).Err
	slot.Applied(f.index)
	return commit.Applied{Position: replication.Position{Term: 1, Index: f.index}}, err
}

func (f *fixture) Reserve(_ context.Context, r commit.Reservation) (commit.Grant, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reservations++
	return commit.Grant{Index: f.index, Valid: f.db.Store.Changed() <= r.Base.Index}, nil
}

func (f *fixture) Current(context.Context) error {
	if f.catchUp != nil {
		return f.catchUp()
	}
	return nil
}

func (f *fixture) Renew(context.Context, uint64)          {}
func (f *fixture) Release(context.Context, uint64)        {}
func (f *fixture) LeaderReservations() contention.Leader  { return f }
func (f *fixture) LeadsHere() bool                        { return f.forward == nil && !f.follows }
func (f *fixture) Bookmark(p replication.Position) string { return fmt.Sprint(p.Index) }
func (f *fixture) FormatLevel() replication.FormatLevel   { return replication.Level2 }
func (f *fixture) CountWrite(string)                      {}
func (f *fixture) Environment() cypher.Env                { return cypher.Env{} }
func (f *fixture) Region() string                         { return "" }

func (f *fixture) Forward(_ Statement, emit func([]graph.Value) error) (ForwardReply, error) {
	return f.forward(emit)
}

func (f *fixture) begin(mode Mode) *Local {
	record := &activity.Transaction{}
	ctx, cancel := context.WithCancelCause(record.Start(f.t.Context(), &f.tracker, activity.Request{Client: &activity.Client{}}))
	record.List(ctx, cancel, "")
	scope := &Scope{
		Context: ctx, Client: f, Database: &catalog.Database{Name: "neo4j"}, Grants: auth.Everything, Activity: record, Mode: mode,
	}
	tx := NewLocal(scope, &f.db)
	f.t.Cleanup(func() { tx.Rollback(nil) })
	return tx
}

func (f *fixture) start(tx *Local, text string) (Result, error) {
	p, err := f.engine.Prepare(text, 5)
	if err != nil {
		return nil, err
	}
	return tx.Run(Statement{Prepared: p, Text: text})
}

func fetch(r Result, limit int64) (rows string, err error) {
	_, err = r.Fetch(limit, func(row []graph.Value) error {
		rows += fn.ToText(graph.List(row))
		return nil
	})
	return rows, err
}

// try runs a statement to its end as the pipeline does, and returns its rows as text.
func (f *fixture) try(tx *Local, text string) (string, error) {
	r, err := f.start(tx, text)
	if err != nil {
		return "", err
	}
	defer r.Close()
	if b, ok := r.(Buffered); ok {
		if _, err = b.CommitsBefore(-1); err == nil {
			err = tx.Commit()
		}
		if err != nil {
			return "", err
		}
	}
	rows, err := fetch(r, -1)
	if err == nil && tx.Mode == AutoCommit {
		err = tx.Commit()
	}
	return rows, err
}

func (f *fixture) run(tx *Local, text string) string {
	f.t.Helper()
	rows, err := f.try(tx, text)
	if err != nil {
		f.t.Errorf("%s: %v", text, err)
	}
	return rows
}

func (f *fixture) auto(text string) string {
	f.t.Helper()
	tx := f.begin(AutoCommit)
	defer tx.Rollback(nil)
	return f.run(tx, text)
}

func (f *fixture) expect(text, want string) {
	f.t.Helper()
	if got := f.auto(text); got != want {
		f.t.Errorf("%s: %s, want %s", text, got, want)
	}
}

// refuseFirst fails the next n commits.
func (f *fixture) refuseFirst(n int, err error) {
	f.refuse = func() error {
		if n--; n >= 0 {
			return err
		}
		return nil
	}
}
