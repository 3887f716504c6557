package session

import (
	"context"
	"fmt"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/composite"
	"graticule/node/internal/txn"
	"graticule/routing"
)

// constituents implements composite.Server. A transaction on a constituent takes the pipeline like a client's own, in a
// copy of the session, because it may run on another goroutine.
type constituents struct {
	parent  *transaction
	session *session // the template; it does not change
}

func (t *transaction) constituents() constituents {
	s := t.session
	return constituents{t, &session{m: s.m, client: s.client, principal: s.principal, strict: s.strict, pinned: s.pinned}}
}

func (c constituents) Region() string { return c.session.m.Config.Region }

func (c constituents) EmptyStore() (*graphstore.Store, error) { return c.session.m.emptyStore() }

func (c constituents) Begin(ctx context.Context, db *catalog.Database, o composite.Options) (composite.Child, error) {
	from := c.session
	s := &session{
		m: from.m, client: from.client, principal: from.principal, strict: from.strict, pinned: from.pinned,
		part: o.Reads, constituent: db.ID,
	}
	cfg := bolt.TxConfig{
		Database: db.Name, Read: o.ReadOnly, Bookmarks: o.Bookmarks, Metadata: c.parent.record.Metadata(),
		ImpersonatedUser: c.parent.config.ImpersonatedUser, HasTimeout: true, // that of the parent ends ctx
	}
	t := s.newTransaction(ctx, cfg, o.Mode)
	if o.Mode != txn.AutoCommit {
		if err := t.open(); err != nil {
			return nil, err
		}
	}
	return &child{t: t}, nil
}

func (c constituents) Locate(db *catalog.Database, readOnly bool) string {
	m := c.session.m
	client := routing.Client{Region: m.Config.Region, Policy: c.session.client.RoutingContext["policy"], Pinned: c.parent.mustPin()}
	ids := m.Routing().Executors(m.replicasOf(db), client, m.ID, readOnly, 0)
	state, _ := m.Catalog.State()
	if len(ids) == 0 || state.Servers[ids[0]] == nil {
		return "no available server"
	}
	server := state.Servers[ids[0]]
	return fmt.Sprintf("%s %s in %s", db.Role(server.ID), server.Name, server.Region)
}

// child implements composite.Child.
type child struct {
	t    *transaction
	last *result // the statement of an auto-commit transaction
}

func (c *child) Run(text string, params *graph.Map, prefetch int64) (composite.Rows, error) {
	rows, err := c.t.run(c.t.scope.Context, txn.Statement{Text: text, Params: params, Prefetch: prefetch})
	out := composite.Rows{Result: rows}
	if r, ok := rows.(*result); ok {
		if remote, ok := r.rows.(interface{ Pause() }); ok {
			out.Pause = remote.Pause
		}
		if c.t.scope.Mode == txn.AutoCommit {
			c.last = r
		}
	}
	return out, err
}

func (c *child) Snapshot() string { return c.t.snapshot() }

func (c *child) Duplicate() bool { return c.t.Duplicate() }

func (c *child) Commit() (string, error) {
	if c.last != nil {
		return c.last.bookmark, nil
	}
	return c.t.Commit(c.t.scope.Context)
}

func (c *child) Rollback() {
	if c.last != nil {
		_ = c.last.Close(c.t.scope.Context)
	}
	_ = c.t.Rollback(c.t.scope.Context)
}

// snapshot returns the bookmark of what a transaction on a constituent has read, or "".
func (t *transaction) snapshot() string {
	t.custody.take()
	defer t.custody.give()
	switch {
	case t.session.part == "" || t.scope.Mode == txn.AutoCommit:
	case t.remote != nil:
		return t.remote.Snapshot()
	case t.local != nil:
		return t.local.Bookmark()
	}
	return ""
}

// Snapshot implements proxy.Snapshotter.
func (r *result) Snapshot() string { return r.tx.snapshot() }

// confirmsAtStart reports whether the snapshot of a transaction on a constituent must hold all acknowledged writes.
func (t *transaction) confirmsAtStart() bool {
	return t.session.part == composite.AtStart && (t.session.strict || t.pinned || t.replica.LeadsHere())
}

// confirmsAtCommit reports whether the transaction's reads are as strict as the session asks for in the ordinary way.
func (s *session) confirmsAtCommit() bool { return s.part == "" || s.part == composite.AtCommit }
