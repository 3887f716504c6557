package session

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/proxy"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// route says where a transaction runs. Its first statement that needs the graph binds it to one server. A transaction
// that runs elsewhere stays open here too, so that it can be listed, timed out and terminated on the client's server.
type route struct {
	pinned bool               // no primary may run it
	server string             // that it is bound to; "" until then
	remote *proxy.Transaction // if that is another server
}

// locate attaches a new transaction to the local replica, unless another server should run it.
func (t *tx) locate() error {
	s, n := t.s, t.n
	t.route.pinned = t.mustPin()
	t.copy = n.Replicas.Get(t.def.ID)
	if t.copy == nil {
		return t.mayProxy()
	}
	if !s.proxied && (t.route.pinned || s.routesOnServer()) {
		if ids := t.executors(); len(ids) == 0 || ids[0] != n.ID {
			t.copy = nil
		}
	}
	return nil
}

func (t *tx) mustPin() bool {
	if t.s.proxied {
		return t.s.origin.Secondary
	}
	if t.grants.Pinned {
		return true
	}
	// At format level 1 the policy only shapes routing tables, and those name the leader as the writer.
	return routing.Pins(t.s.info.RoutingContext["policy"]) && t.n.FormatLevel() >= replication.Level2
}

// routesOnServer reports whether the client reached this server by chance, not by a routing table or a bolt:// address.
func (s *session) routesOnServer() bool {
	route := s.info.RoutingContext
	return (route != nil || s.info.Protocol == "http") && s.n.Routing().RoutesOnServer(route["address"]) && s.n.Proxies()
}

// Proxies reports whether this server can run transactions on others.
func (n *Manager) Proxies() bool { return n.proxyObstacle() == "" }

func (n *Manager) proxyObstacle() string {
	switch state, _ := n.Catalog.State(); {
	case n.Routing().NoServerSide:
		return "dbms.routing.enabled is false"
	case !peerauth.Enabled(state, n.ID) || n.Dropped.Load():
		return "this server is not enabled"
	case state.Level() < replication.Level2:
		return "the cluster is not at format level 2 yet"
	}
	return ""
}

func (t *tx) mayProxy() error {
	obstacle := t.n.proxyObstacle()
	switch {
	case t.s.proxied || t.s.info.ID == "": // work for another server takes no second hop
		return notHosted(t.def.Name)
	case obstacle == "":
		return nil
	case t.n.Replicas.Get(t.def.ID) != nil:
		return unavailable("The statement must run on another server, but server-side routing is off: %s.", obstacle)
	}
	return unavailable("Database '%s' has no copy on this server. Use a neo4j:// address, so that the driver finds one. "+
		"Server-side routing is off: %s.", t.def.Name, obstacle)
}

func unavailable(format string, args ...any) error {
	return status.New(status.DatabaseUnavailable, "08N09", format, args...)
}

func notHosted(database string) error {
	return unavailable("Database '%s' is not available on the server that the transaction was routed to.", database)
}

// executors returns the servers that may run the transaction, best first.
func (t *tx) executors() []string {
	n := t.n
	client := routing.Client{Region: n.Config.Region, Policy: t.s.info.RoutingContext["policy"], Pinned: t.route.pinned}
	return n.Routing().Executors(n.replicasOf(t.def), client, n.ID, t.cfg.Read, n.gateway.turn.Add(1))
}

// replicasOf is servers with what this server knows sooner than gossip.
func (n *Manager) replicasOf(def *catalog.Database) []routing.Server {
	own, leader := n.Replicas.Get(def.ID), n.gateway.leaderOf(def.ID)
	if own != nil {
		leader = cmp.Or(own.LeaderHint(), leader)
	}
	servers := n.servers(def)
	for i := range servers {
		s := &servers[i]
		s.Leader = s.ID == leader && s.Role == "primary"
		if s.ID == n.ID {
			s.Alive, s.Behind = own != nil, own != nil && own.Lagging()
		} else if n.gateway.suspects(s.ID) {
			s.Behind = true
		}
	}
	return servers
}

// dispatch runs a statement on another server if it belongs there. Without a result or an error, it is to run here.
func (t *tx) dispatch(p *cypher.Prepared, text string, params *graph.Map) (bolt.Result, error) {
	if t.s.proxied || t.def.ID == local.SystemGroup {
		return nil, nil
	}
	required, err := t.analyticsServer(p, params)
	switch {
	case err != nil:
		return nil, err
	case required == "" && p.ServerScoped():
		return nil, nil
	case required != "" && t.route.pinned && t.def.Role(required) != "secondary":
		return nil, t.noExecutor(nil)
	case required != "" && t.route.server == "":
		return t.bind([]string{required}, p, text, params)
	case required != "" && required != t.route.server:
		return t.runOutside(text, params)
	case t.route.remote != nil:
		return t.runRemote(p, text, params)
	case t.copy == nil:
		return t.bind(t.executors(), p, text, params)
	}
	t.route.server = t.n.ID
	return nil, nil
}

// bind runs the transaction's first statement on the first of servers that takes it.
func (t *tx) bind(servers []string, p *cypher.Prepared, text string, params *graph.Map) (bolt.Result, error) {
	var last error
	for i, id := range servers {
		t.route.server = id
		if id == t.n.ID {
			return nil, t.attach()
		}
		if err := t.mayProxy(); err != nil {
			if slices.Contains(servers, t.n.ID) {
				continue
			}
			return nil, err
		}
		if last = t.connect(id, i == len(servers)-1); last == nil {
			var r bolt.Result
			if r, last = t.runRemote(p, text, params); !errors.Is(last, proxy.ErrNotStarted) {
				return r, last
			}
		}
		t.route.remote = nil
		t.routedTo.Store(nil)
		if err := context.Cause(t.ctx); err != nil {
			return nil, err
		}
	}
	return nil, t.noExecutor(last)
}

// attach makes up for what begin skipped when it expected the transaction to run elsewhere.
func (t *tx) attach() error {
	if t.copy != nil {
		return nil
	}
	if t.copy = t.n.Replicas.Get(t.def.ID); t.copy == nil {
		return notHosted(t.def.Name)
	}
	if err := t.awaitBookmarks(t.ctx, t.others); err != nil {
		return err
	}
	return t.awaitFresh(t.ctx)
}

// noExecutor is the error of a transaction that no server took; last is the last refusal, if any was asked.
func (t *tx) noExecutor(last error) error {
	detail := ""
	if e := status.As(last); e != nil {
		detail = " " + e.Message
	}
	if t.route.pinned {
		return unavailable("No secondary of database '%s' is available, and this session is pinned to secondaries. "+
			"Try again later, or add one with ALTER DATABASE ... SET TOPOLOGY.%s", t.def.Name, detail)
	}
	return unavailable("No server that hosts database '%s' and matches the routing policy is available.%s", t.def.Name, detail)
}

// runOutside runs a statement as an auto-commit one, because its explicit transaction is bound to another server.
// Neither may write: the statement would miss the transaction's writes, and a rollback would miss the statement's.
func (t *tx) runOutside(text string, params *graph.Map) (bolt.Result, error) {
	if t.sort != readQuery {
		return nil, status.New(status.ForbiddenDueToTxType, "25N01",
			"The statement must run on another server than its transaction, which is possible only if neither writes. "+
				"Run it in a transaction of its own.")
	}
	cfg := t.cfg
	cfg.Database = t.def.Name
	r, err := t.s.Run(t.ctx, cfg, text, params)
	if err != nil {
		return nil, err
	}
	return outsideResult{r}, nil
}

// outsideResult has no bookmark, like any result in an explicit transaction.
type outsideResult struct{ bolt.Result }

func (r outsideResult) Summary() bolt.Summary {
	sum := r.Result.Summary()
	sum.Bookmark = ""
	return sum
}

// commitRouted commits the part of an explicit transaction that ran elsewhere, and returns the bookmark of both parts.
func (t *tx) commitRouted() (string, error) {
	if t.route.remote == nil {
		return t.bookmark(), nil
	}
	bookmark, err := t.route.remote.Commit()
	if err != nil || t.system.Index == 0 {
		return bookmark, t.failsRemotely(err)
	}
	marks := routing.Bookmarks{}
	err = errors.Join(marks.Parse(bookmark), marks.Parse(t.bookmark()))
	return marks.String(), err
}
