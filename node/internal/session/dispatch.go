package session

import (
	"context"
	"errors"
	"slices"
	"strings"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/composite"
	"graticule/node/internal/gds"
	"graticule/node/internal/local"
	"graticule/node/internal/proxy"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// use moves an auto-commit statement to the database that all its USE clauses name, if there is one.
func (t *transaction) use(s txn.Statement) {
	names := s.Graphs()
	if len(names) == 0 {
		return
	}
	if !slices.ContainsFunc(names, func(name string) bool { return !strings.EqualFold(name, "system") }) {
		t.config.Database = "system"
		return
	}
	if t.onComposite {
		return
	}
	state, _ := t.session.m.Catalog.State()
	first := state.Find(names[0])
	if first != nil && !slices.ContainsFunc(names, func(name string) bool { return state.Find(name) != first }) {
		t.config.Database = names[0]
	}
}

// locate attaches a new transaction to the local replica, unless another server should run it.
func (t *transaction) locate() error {
	s, m := t.session, t.session.m
	if t.scope.Database.ID == local.SystemGroup {
		if _, given, _ := txn.MaxStaleness(t.config.Metadata); given {
			return status.New(status.ArgumentError, "22N04", "maxStaleness does not apply to database 'system'. Use bookmarks.")
		}
		return nil
	}
	if t.onComposite {
		t.composite = composite.New(&t.system, t.constituents(), m.directory(t.scope.Database), t.bookmarks)
		return nil
	}
	direct := s.client.Origin == activity.Direct
	t.pinned = s.pinned || direct && t.mustPin()
	t.scope.Strict = !t.config.Read && (s.strict || t.pinned) && s.confirmsAtCommit()
	t.scope.StrictUpdates = !s.trigger && s.confirmsAtCommit() // a trigger need only see the commit that fired it
	r := m.Replicas.Get(t.scope.Database.ID)
	if r == nil {
		return t.mayProxy()
	}
	if direct && (t.pinned || s.routesOnServer() || s.part != "" && m.Proxies()) {
		if ids := t.executors(); len(ids) == 0 || ids[0] != m.ID {
			return nil
		}
	}
	return t.attach(r)
}

func (t *transaction) mustPin() bool {
	// At format level 1 the policy only shapes routing tables, and those name the leader as the writer.
	return t.scope.Grants.Pinned ||
		routing.Pins(t.session.client.RoutingContext["policy"]) && t.session.m.FormatLevel() >= replication.Level2
}

// errOtherServer means that a statement must run on another server than the one its transaction is bound to.
var errOtherServer = errors.New("the transaction is bound to another server")

// dispatch chooses the participant for a statement and starts the statement there.
func (r *result) dispatch() (txn.Result, error) {
	t, s := r.tx, r.statement
	m, def := t.session.m, t.scope.Database
	if def.ID == local.SystemGroup {
		return t.system.Run(s)
	}
	if t.composite != nil {
		return r.runComposite()
	}
	needs := gds.NeedsOf(s.Calls(), s.Params)
	r.statement.Linearizable = needs.Projects
	if t.session.client.Origin != activity.Direct { // work for another server takes no second hop
		return r.runLocal()
	}
	required := "" // the server that has the statement's projected graphs
	if needs.Any() {
		var err error
		if required, err = m.Analytics.Route(t.scope.Context, def, analyticsSession{t}.Caller(), needs); err != nil {
			return nil, err
		}
	}
	switch {
	case required == "" && s.ServerScoped():
		return t.here().Run(s)
	case required != "" && t.pinned && def.Role(required) != "secondary":
		return nil, t.noExecutor(nil)
	case required != "" && t.server == "":
		return r.bind([]string{required})
	case required != "" && required != t.server:
		return nil, errOtherServer
	case t.remote != nil:
		return t.runRemote(s)
	case t.local == nil:
		return r.bind(t.executors())
	}
	t.server = m.ID
	return r.runLocal()
}

// bind runs the transaction's first statement on the first of servers that takes it.
func (r *result) bind(servers []string) (txn.Result, error) {
	t := r.tx
	self := t.session.m.ID
	var refusal error
	for i, id := range servers {
		if t.server = id; id == self {
			return r.bindHere()
		}
		if err := t.mayProxy(); err != nil {
			if slices.Contains(servers, self) {
				continue
			}
			return nil, err
		}
		if refusal = t.connect(id, i == len(servers)-1); refusal == nil {
			var rows txn.Result
			if rows, refusal = t.runRemote(r.statement); !errors.Is(refusal, proxy.ErrNotStarted) {
				return rows, refusal
			}
		}
		t.remote = nil
		t.record.RouteTo("")
		if err := context.Cause(t.scope.Context); err != nil {
			return nil, err
		}
	}
	return nil, t.noExecutor(refusal)
}

func (r *result) bindHere() (txn.Result, error) {
	if t := r.tx; t.local == nil {
		own := t.session.m.Replicas.Get(t.scope.Database.ID)
		if own == nil {
			return nil, notHosted(t.Database())
		}
		if err := t.attach(own); err != nil {
			return nil, err
		}
	}
	return r.runLocal()
}

// noExecutor is the error of a transaction that no server took; refusal is that of the last one, if any was asked.
func (t *transaction) noExecutor(refusal error) error {
	detail := ""
	if e := status.As(refusal); e != nil {
		detail = " " + e.Message
	}
	if t.pinned {
		return unavailable("No secondary of database '%s' is available, and this session is pinned to secondaries. "+
			"Try again later, or add one with ALTER DATABASE ... SET TOPOLOGY.%s", t.Database(), detail)
	}
	return unavailable("No server that hosts database '%s' and matches the routing policy is available.%s", t.Database(), detail)
}

func unavailable(format string, args ...any) error {
	return status.New(status.DatabaseUnavailable, "08N09", format, args...)
}

func notHosted(database string) error {
	return unavailable("Database '%s' is not available on the server that the transaction was routed to.", database)
}

// runDetached runs a statement as an auto-commit one, because its transaction is bound to another server. Neither may
// write: the statement would miss the transaction's writes, and a rollback would miss the statement's.
func (t *transaction) runDetached(text string, params *graph.Map) (r bolt.Result, err error) {
	if t.statements == readQuery {
		cfg := t.config
		cfg.Database = t.Database()
		r, err = t.session.Run(t.scope.Context, cfg, text, params)
	} else {
		err = status.New(status.ForbiddenDueToTxType, "25N01",
			"The statement must run on another server than its transaction, which is possible only if neither writes. "+
				"Run it in a transaction of its own.")
	}
	if err != nil {
		t.fail(err)
		return nil, err
	}
	return detachedResult{r}, nil
}

// detachedResult has no bookmark, like any result in an explicit transaction.
type detachedResult struct{ bolt.Result }

func (r detachedResult) Summary() bolt.Summary {
	sum := r.Result.Summary()
	sum.Bookmark = ""
	return sum
}
