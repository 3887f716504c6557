package session

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/proxy"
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

// connect opens the transaction's stream to another server.
func (t *tx) connect(server string, lastResort bool) error {
	n := t.n
	topology := n.Members.Topology()
	member, _ := topology.Member(server)
	name := server
	if state, _ := n.Catalog.State(); state.Servers[server] != nil {
		name = state.Servers[server].Name
	}
	rtt, _ := topology.RTT(n.ID, server)
	timeout := dialTimeout + 3*rtt
	if lastResort {
		timeout = peer.CallTimeout
	}
	ctx, cancel := context.WithTimeout(t.ctx, timeout)
	defer cancel()
	conn, err := n.Network.Dial(ctx, member.Cluster, server, transport.Query, nil)
	if err != nil {
		if t.ctx.Err() == nil {
			n.gateway.suspect(server)
		}
		return proxy.Unreachable(name, err)
	}
	executor := proxy.Executor{Conn: conn, Name: name, Reserve: n.Memory.Room, Lost: func() { n.gateway.suspect(server) }}
	t.route.remote = proxy.NewTransaction(t.ctx, executor, t.proxyRequest())
	t.routedTo.Store(&name)
	t.span.Text("graticule.routed_to", name)
	return nil
}

func (t *tx) proxyRequest() proxy.Request {
	s := t.s
	req := proxy.Request{
		Database: t.def.ID, CatalogIndex: t.n.Catalog.Applied().Index,
		User: s.user.Name, UserID: s.user.ID, Impersonated: t.cfg.ImpersonatedUser,
		Explicit: t.explicit(), Read: t.cfg.Read, Secondary: t.route.pinned,
		Strict:    t.route.pinned || s.info.RoutingContext["region"] == "",
		Bookmarks: t.cfg.Bookmarks, Metadata: proxy.Map{Values: t.cfg.Metadata},
		Connection: s.info.ID, Client: s.info.Client, Gateway: s.info.Server, Region: s.region(),
		Span: observe.SpanIDs(t.ctx),
	}
	if t.cfg.HasTimeout {
		req.Timeout = new(t.cfg.Timeout)
	}
	return req
}

func (t *tx) explicit() bool { return t.draft != nil }

// runRemote runs a statement on the server that the transaction is connected to.
func (t *tx) runRemote(p *cypher.Prepared, text string, params *graph.Map) (bolt.Result, error) {
	effect := proxy.Reads
	switch {
	case p.Batches(), p.Alone():
		effect = proxy.CommitsItself
	case p.Writes() && !p.Explain():
		effect = proxy.Writes
	}
	running := &statement{id: t.n.queries.Add(1), text: text, params: params, began: time.Now()}
	t.current.Store(running)
	r, err := t.route.remote.Run(text, params, effect)
	if leader := t.route.remote.Leader(); leader != "" && leader != t.n.gateway.leaderOf(t.def.ID) {
		t.n.gateway.leaders.Store(t.def.ID, leader)
	}
	if err != nil {
		t.noteRemote(err)
		if !errors.Is(err, proxy.ErrNotStarted) {
			t.count(p, time.Since(running.began), 0, true)
		}
		return nil, err
	}
	t.n.Metrics.Routed.Inc()
	return &remoteResult{Result: r, t: t, prepared: p, statement: running}, nil
}

// noteRemote steers the client's retry away from an executor that is cut off from the leader.
func (t *tx) noteRemote(err error) {
	if failure.Of(err).Code == status.LeaderSwitch {
		t.n.gateway.suspect(t.route.server)
	}
}

func (t *tx) failsRemotely(err error) error {
	if err != nil {
		t.noteRemote(err)
	}
	return t.fails(err)
}

// remoteResult is the bolt.Result of a statement on another server.
type remoteResult struct {
	*proxy.Result
	t         *tx
	prepared  *cypher.Prepared
	statement *statement
	rows      int64
}

func (r *remoteResult) Database() string   { return r.t.def.Name }
func (r *remoteResult) DatabaseID() string { return r.t.def.ID }

func (r *remoteResult) Fetch(_ context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	more, err := r.Result.Fetch(limit, func(row []graph.Value) error { r.rows++; return emit(row) })
	return more, r.t.failsRemotely(err)
}

func (r *remoteResult) Discard(context.Context) error { return r.t.failsRemotely(r.Result.Discard()) }

func (r *remoteResult) Close(context.Context) error {
	r.Result.Close()
	if r.statement.ended.CompareAndSwap(0, time.Now().UnixNano()) {
		r.t.count(r.prepared, time.Since(r.statement.began), r.rows, r.t.failure != nil)
	}
	if !r.t.explicit() {
		r.t.end()
	}
	return nil
}
