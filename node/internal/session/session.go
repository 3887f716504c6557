package session

import (
	"cmp"
	"context"
	"sync/atomic"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/composite"
	"graticule/node/internal/txn"
)

// session is a client's connection, or the work that another server does here for one.
type session struct {
	m         *Manager
	client    activity.Client
	principal auth.Principal
	account   atomic.Pointer[string] // of the principal, for other goroutines
	acting    string                 // whom it has impersonated last

	trigger  bool     // it runs one
	language int      // of that trigger
	strict   bool     // see txn.Scope.Strict
	pinned   bool     // the gateway has asked for a secondary
	warnings []string // about the routing context, for the first result

	part        composite.Reads // "" unless its transaction is on a constituent of a composite database
	constituent string          // id of the database that such a transaction, or a trigger, must find
}

// Telemetry implements bolt.Session. Nothing is kept.
func (s *session) Telemetry(int64) {}

// Close implements bolt.Session.
func (s *session) Close() { s.m.sessions.Delete(s) }

// Run implements bolt.Session. The transaction begins within the pipeline, because USE may choose its database.
func (s *session) Run(ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map) (bolt.Result, error) {
	return s.newTransaction(ctx, cfg, txn.AutoCommit).Run(ctx, text, params)
}

// Begin implements bolt.Session.
func (s *session) Begin(ctx context.Context, cfg bolt.TxConfig) (bolt.Transaction, error) {
	mode := txn.Explicit
	if cfg.Implicit {
		mode = txn.Implicit
	}
	t := s.newTransaction(ctx, cfg, mode)
	if err := t.open(); err != nil {
		return nil, err
	}
	return t, nil
}

// likelyDatabase resolves a name before it is known whether the user may enter the database. It returns nil for system,
// and if there is none.
func (s *session) likelyDatabase(name string) *catalog.Database {
	state, _ := s.m.Catalog.State()
	return state.Find(cmp.Or(name, s.principal.Home, state.Default))
}
