package txn

import (
	"context"
	"time"

	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// Catalog is the system database as one transaction sees it.
type Catalog interface {
	// Applied is the position of this server's replica.
	Applied() replication.Position
	// EmptyStore holds the graph of statements that need none.
	EmptyStore() (*graphstore.Store, error)
	// CommitDraft applies the administration commands of an explicit transaction.
	CommitDraft() error
}

// System is a transaction on the catalog. It runs the statements of the system database, and those about the server
// when no Local is at hand. Administration commands change the catalog through it, whichever participant runs them.
type System struct {
	Scope   *Scope
	Catalog Catalog

	position replication.Position // of its last change
	last     *cursorResult
}

// Run implements Transaction.
func (t *System) Run(s Statement) (Result, error) { return t.RunWith(s, systemHost{t.Scope}) }

// RunWith runs a statement without a graph, such as the outer scope of one on a composite database.
func (t *System) RunWith(s Statement, host exec.Host) (Result, error) {
	store, err := t.Catalog.EmptyStore()
	if err != nil {
		return nil, err
	}
	empty, err := store.Begin(t.Scope.Context, graphstore.TxConfig{})
	if err != nil {
		return nil, err
	}
	r := &cursorResult{scope: t.Scope, span: t.Scope.Activity.Execution(s.Prepared)}
	if r.cursor, err = t.Scope.execute(s, empty, host, time.Now()); err != nil {
		r.span.End(err)
		return nil, err
	}
	t.last = r
	return r, nil
}

// Commit implements Transaction. An auto-commit command has taken effect when it ran.
func (t *System) Commit() error {
	if t.Scope.Mode == AutoCommit {
		return nil
	}
	return t.Catalog.CommitDraft()
}

// Rollback implements Transaction. A draft holds nothing that must be released.
func (t *System) Rollback(error) {
	if t.last != nil {
		t.last.Close()
	}
}

// Reached notes the position at which the transaction has changed the catalog.
func (t *System) Reached(p replication.Position) { t.position = p }

// Changed reports whether it has.
func (t *System) Changed() bool { return t.position.Index != 0 }

// Bookmark implements Transaction.
func (t *System) Bookmark() string {
	p := t.Catalog.Applied()
	if t.position.Index > p.Index {
		p = t.position
	}
	return routing.Mark(local.SystemGroup, replication.Position{Term: p.Term, Index: p.Index})
}

// systemHost is the exec.Host of a statement without a graph.
type systemHost struct{ scope *Scope }

func (h systemHost) MayCall(p *exec.Procedure) error  { return h.scope.MayCall(p) }
func (h systemHost) MayExecute(function string) error { return h.scope.Grants.MayExecute(function) }
func (systemHost) Heed(bool)                          {}
func (systemHost) Share() exec.Graph                  { return nil }
func (systemHost) Renew() (exec.Graph, error)         { return nil, noGraph() }

func (systemHost) Begin(context.Context) (exec.InnerTransaction, error) { return nil, noGraph() }

func noGraph() error {
	return status.New(status.UnsupportedOperation, "50N42", "A statement about the server cannot have inner transactions.")
}
