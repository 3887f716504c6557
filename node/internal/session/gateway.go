package session

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/node/internal/activity"
	"graticule/node/internal/composite"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/proxy"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
	"graticule/transport"
)

const (
	// suspectFor is how long a server that failed a routed transaction is tried last. Gossip takes over after that.
	suspectFor = 10 * time.Second
	// dialTimeout is added to a handshake's round trips while there are other servers to try.
	dialTimeout = time.Second
)

// gateway is what a server remembers between the transactions that it routes. All of it is hints.
type gateway struct {
	turn    atomic.Uint64
	leaders sync.Map // server id by database id
	failed  sync.Map // time.Time by server id
}

func (g *gateway) leaderOf(database string) string {
	if id, ok := g.leaders.Load(database); ok {
		return id.(string)
	}
	return ""
}

func (g *gateway) suspect(server string) { g.failed.Store(server, time.Now()) }

func (g *gateway) suspects(server string) bool {
	at, ok := g.failed.Load(server)
	return ok && time.Since(at.(time.Time)) < suspectFor
}

// routesOnServer reports whether the client reached this server by chance, not by a routing table or a bolt:// address.
func (s *session) routesOnServer() bool {
	route := s.client.RoutingContext
	return (route != nil || s.client.Protocol == "http") && s.m.Routing().RoutesOnServer(route["address"]) && s.m.Proxies() &&
		s.routable()
}

// Proxies reports whether this server can run transactions on others.
func (m *Manager) Proxies() bool { return m.proxyObstacle() == "" }

func (m *Manager) proxyObstacle() string {
	switch state, _ := m.Catalog.State(); {
	case m.Routing().NoServerSide:
		return "dbms.routing.enabled is false"
	case !peerauth.Enabled(state, m.ID) || m.Dropped.Load():
		return "this server is not enabled"
	case state.Level() < replication.Level2:
		return "the cluster is not at format level 2 yet"
	}
	return ""
}

func (t *transaction) mayProxy() error {
	m := t.session.m
	switch obstacle := m.proxyObstacle(); {
	case t.session.client.Origin != activity.Direct:
		return notHosted(t.Database())
	case obstacle == "" && !t.session.routable():
		return errExternalRouting
	case obstacle == "":
		return nil
	case m.Replicas.Get(t.scope.Database.ID) != nil:
		return unavailable("The statement must run on another server, but server-side routing is off: %s.", obstacle)
	default:
		return unavailable("Database '%s' has no copy on this server. Use a neo4j:// address, so that the driver finds "+
			"one. Server-side routing is off: %s.", t.Database(), obstacle)
	}
}

// executors returns the servers that may run the transaction, best first.
func (t *transaction) executors() []string {
	m := t.session.m
	client := routing.Client{Region: m.Config.Region, Policy: t.session.client.RoutingContext["policy"], Pinned: t.pinned}
	return m.Routing().Executors(m.replicasOf(t.scope.Database), client, m.ID, t.config.Read, m.gateway.turn.Add(1))
}

// leaderHint returns the leader of a database as far as this server knows without asking, or "".
func (m *Manager) leaderHint(def *catalog.Database) string {
	if own := m.Replicas.Get(def.ID); own != nil {
		return cmp.Or(own.LeaderHint(), m.gateway.leaderOf(def.ID))
	}
	return m.gateway.leaderOf(def.ID)
}

// replicasOf is servers with what this server knows sooner than gossip.
func (m *Manager) replicasOf(def *catalog.Database) []routing.Server {
	own, leader := m.Replicas.Get(def.ID), m.leaderHint(def)
	servers := m.servers(def)
	for i := range servers {
		s := &servers[i]
		s.Leader = s.ID == leader && s.Role == "primary"
		if s.ID == m.ID {
			s.Alive, s.Behind = own != nil, own != nil && own.Lagging()
		} else if m.gateway.suspects(s.ID) {
			s.Behind = true
		}
	}
	return servers
}

// connect makes another server the transaction's remote participant.
func (t *transaction) connect(server string, lastResort bool) error {
	executor, err := t.session.m.dial(t.scope.Context, server, lastResort)
	if err != nil {
		return err
	}
	m, req := t.session.m, t.proxyRequest(t.scope.Context)
	member, _ := m.Members.Topology().Member(server)
	// A client that used the constituent itself would be sent to its leader, if its own region has no replica.
	req.Strict = req.Strict || t.session.part == composite.AtStart && member.Region != m.Config.Region
	t.remote = txn.NewRemote(&t.scope, executor, req)
	t.record.RouteTo(executor.Name)
	return nil
}

// dial opens the stream of one transaction to another server.
func (m *Manager) dial(ctx context.Context, server string, lastResort bool) (proxy.Executor, error) {
	topology := m.Members.Topology()
	member, _ := topology.Member(server)
	name := server
	if state, _ := m.Catalog.State(); state.Servers[server] != nil {
		name = state.Servers[server].Name
	}
	rtt, _ := topology.RTT(m.ID, server)
	timeout := dialTimeout + 3*rtt
	if lastResort {
		timeout = peer.CallTimeout
	}
	dialing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := m.Network.Dial(dialing, member.Cluster, server, transport.Query, nil)
	if err != nil {
		if ctx.Err() == nil {
			m.gateway.suspect(server)
		}
		return proxy.Executor{}, proxy.Unreachable(name, err)
	}
	return proxy.Executor{Conn: conn, Name: name, Reserve: m.Memory.Room, Lost: func() { m.gateway.suspect(server) }}, nil
}

func (t *transaction) proxyRequest(ctx context.Context) proxy.Request {
	s, cfg := t.session, &t.config
	req := proxy.Request{
		Database: t.scope.Database.ID, CatalogIndex: s.m.Catalog.Applied().Index,
		User: s.principal.Account(), UserID: s.principal.ID, Impersonated: cfg.ImpersonatedUser,
		Explicit: t.scope.Mode != txn.AutoCommit, Read: cfg.Read, Secondary: t.pinned,
		Implicit:  t.scope.Mode == txn.Implicit && s.m.FormatLevel() >= replication.Level3,
		Strict:    t.pinned || s.client.RoutingContext["region"] == "",
		Bookmarks: cfg.Bookmarks, Metadata: proxy.Map{Values: t.record.Metadata()},
		Connection: strings.TrimPrefix(s.client.ID, routedPrefix), Client: s.client.Client, Gateway: s.client.Server, Region: s.region(),
		Span: observe.SpanIDs(ctx), Constituent: string(s.part),
	}
	if s.principal.External != nil {
		req.Principal = s.principal.Encode()
	}
	if cfg.HasTimeout {
		req.Timeout = new(cfg.Timeout)
	}
	return req
}

func (t *transaction) runRemote(s txn.Statement) (txn.Result, error) {
	m, database := t.session.m, t.scope.Database.ID
	if s.Alone() && t.scope.Mode == txn.Implicit && m.FormatLevel() < replication.Level3 {
		return nil, status.New(status.TransactionStartFailed, "50N42", "An implicit transaction with 'CALL { ... } IN "+
			"TRANSACTIONS' cannot be routed to another server before the cluster is at format level 3. Connect to a "+
			"server that hosts the database, or send the query as an auto-commit statement.")
	}
	r, err := t.remote.Run(s)
	if leader := t.remote.Leader(); leader != "" && leader != m.gateway.leaderOf(database) {
		m.gateway.leaders.Store(database, leader)
	}
	if err == nil {
		m.Metrics.Routed.Inc()
	}
	return r, err
}

// noteRemoteFailure steers the client's retry away from an executor that is cut off from the leader.
func (t *transaction) noteRemoteFailure(err error) {
	if t.remote != nil && failure.Of(err).Code == status.LeaderSwitch {
		t.session.m.gateway.suspect(t.server)
	}
}
