package composite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fragment"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/failure"
	"graticule/node/internal/txn"
	"graticule/status"
)

// host is a Transaction as the query engine sees it during one statement.
type host struct {
	*Transaction
	statement txn.Statement
	counters  counters
	warnings  *warnings // shared with inner transactions
}

var (
	_ exec.Host         = (*host)(nil)
	_ exec.Constituents = (*host)(nil)
)

func (h *host) MayCall(p *exec.Procedure) error  { return h.scope.MayCall(p) }
func (h *host) MayExecute(function string) error { return h.scope.Grants.MayExecute(function) }
func (*host) Heed(bool)                          {}
func (*host) Share() exec.Graph                  { return nil }

func (h *host) Renew() (exec.Graph, error) {
	h.renew()
	return h.emptyGraph()
}

func (h *host) emptyGraph() (exec.Graph, error) {
	store, err := h.server.EmptyStore()
	if err != nil {
		return nil, err
	}
	return store.Begin(h.scope.Context, graphstore.TxConfig{})
}

func (h *host) Names() []string {
	var names []string
	for _, a := range h.directory.aliases {
		if h.scope.Grants.Enter(a.target.database) == nil {
			names = append(names, a.name)
		}
	}
	return names
}

func (h *host) Properties(name string) (*graph.Map, error) {
	a, err := h.directory.alias(fragment.ByName, name)
	if err != nil {
		return nil, err
	}
	return a.properties, h.scope.Grants.Enter(a.target.database)
}

func (h *host) Resolve(lookup fragment.Lookup, key string) (string, error) {
	c, err := h.directory.find(lookup, key)
	if err != nil {
		return "", err
	}
	return c.name, h.scope.Grants.Enter(c.database)
}

// resolved returns the constituent with a name that Resolve or Names has given.
func (h *host) resolved(name string) *constituent {
	return h.directory.byName[strings.ToLower(name)].target
}

func (h *host) Locate(name string) string {
	db := h.resolved(name).database
	return fmt.Sprintf("%s (database %s on %s)", name, db.Name, h.server.Locate(db, h.readOnly()))
}

// readOnly reports whether the transactions that the statement begins on constituents will never write.
func (h *host) readOnly() bool {
	s := h.statement
	return h.scope.ReadOnly || h.scope.Mode == txn.AutoCommit && !s.Writes() && s.Cut().Whole == nil
}

func (h *host) Start(call exec.FragmentCall) (exec.FragmentRows, error) {
	options := Options{Mode: txn.Explicit, ReadOnly: h.readOnly(), Reads: AtStart}
	switch {
	case call.Writes:
		options.Reads = AtCommit
	case h.scope.ReadOnly || h.statement.Updates():
		options.Reads = Never
	}
	ch, err := h.child(h.resolved(call.Graph), options, call.Writes)
	if err != nil {
		return nil, err
	}
	ch.manages = ch.manages || h.manages()
	return h.startStream(ch, call), nil
}

// managing are the prefixes of the procedures that change the catalog, or run a statement that may.
var managing = []string{"dbms.", "apoc.trigger.", "apoc.cypher.", "apoc.when", "apoc.case", "apoc.do."}

// manages reports whether the statement may change the catalog.
func (h *host) manages() bool {
	return slices.ContainsFunc(h.statement.Calls(), func(c exec.Call) bool {
		name := strings.ToLower(c.Name)
		return slices.ContainsFunc(managing, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	})
}

// parameters returns those of the statement that text may name, and the directory if it is needed.
func (h *host) parameters(text string, directory bool) *graph.Map {
	given := h.statement.Params
	params := graph.NewMap(given.Len() + 1)
	for i := range given.Len() {
		if name, v := given.At(i); strings.Contains(text, name) || strings.Contains(text, `\u`) || strings.Contains(name, "`") {
			params.Put(name, v)
		}
	}
	if directory {
		names := h.Names()
		properties := graph.NewMap(len(names))
		for _, name := range names {
			properties.Put(strings.ToLower(name), graph.MapOf(h.directory.byName[strings.ToLower(name)].properties))
		}
		params.Put(fragment.NamesParameter, graph.Strings(names))
		params.Put(fragment.PropertiesParameter, graph.MapOf(properties))
	}
	return params
}

// Begin starts a transaction of CALL IN TRANSACTIONS, with children of its own.
func (h *host) Begin(context.Context) (exec.InnerTransaction, error) {
	if err := h.scope.MayCommitApart(txn.Batches); err != nil {
		return nil, err
	}
	if h.writer.Load() != nil { // its locks would hold up the inner transactions
		return nil, status.New(status.TransactionStartFailed, "25N01",
			"A query with 'CALL { ... } IN TRANSACTIONS' cannot follow writes in its transaction.")
	}
	empty, err := h.emptyGraph()
	if err != nil {
		return nil, err
	}
	t := &Transaction{scope: h.scope, server: h.server, directory: h.directory, ledger: h.ledger}
	own := &host{Transaction: t, statement: h.statement, warnings: h.warnings}
	return &inner{outer: h, host: own, empty: empty, id: h.scope.Activity.InnerID()}, nil
}

// inner is one transaction of CALL IN TRANSACTIONS. The query engine retries it.
type inner struct {
	outer, host *host
	empty       exec.Graph
	id          string
}

func (i *inner) ID() string              { return i.id }
func (i *inner) Graph() exec.Graph       { return i.empty }
func (i *inner) Host() exec.Host         { return i.host }
func (i *inner) Failure(err error) error { return i.outer.scope.Activity.InnerFailed(err) }
func (i *inner) Rollback()               { i.host.Rollback(nil) }

func (i *inner) Commit(context.Context) error {
	defer i.Rollback()
	if err := i.host.Commit(); err != nil {
		return failure.Of(err)
	}
	i.outer.counters.add(i.host.counters.total())
	i.host.ledger.setStale(true)
	return nil
}
