package session

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/node/internal/proxy"
	"graticule/transport"
)

// catalogWait is how long an executor waits for the gateway's catalog before it lets another server take over.
const catalogWait = 5 * time.Second

// ServeRouted runs a transaction for the client of another server.
func (n *Manager) ServeRouted(ctx context.Context, _ []byte, c transport.Conn) {
	if err := n.Routed.Serve(ctx, c.Peer(), c, proxy.Backend{Accept: n.accept, Reserve: n.Memory.Room}); err != nil {
		n.Log.Error("routed transaction failed", "gateway", c.Peer(), "error", err)
	}
}

func (n *Manager) accept(ctx context.Context, req *proxy.Request) (proxy.Accepted, error) {
	// A privilege that the gateway knows to be revoked must be revoked here too.
	wait, cancel := context.WithTimeout(ctx, catalogWait)
	defer cancel()
	if n.Replicas.WaitApplied(wait, n.Catalog, req.CatalogIndex) != nil {
		return proxy.Accepted{}, unavailable("The server that the transaction was routed to lags behind on database 'system'.")
	}
	state, _ := n.Catalog.State()
	def, replica := state.ByID(req.Database), n.Replicas.Get(req.Database)
	if def.ID == "" {
		return proxy.Accepted{}, unavailable("The database was dropped or replaced.")
	}
	if replica == nil || req.Secondary && def.Role(n.ID) != "secondary" {
		return proxy.Accepted{}, notHosted(def.Name)
	}
	if err := replica.AwaitLoaded(ctx); err != nil {
		return proxy.Accepted{}, err
	}
	s := &session{
		n: n, proxied: true, origin: req,
		user: &catalog.User{Name: req.User, ID: req.UserID}, // actAs checks it against the catalog
		info: bolt.ConnInfo{
			ID: "routed-" + req.Connection, Client: req.Client, Server: req.Gateway,
			RoutingContext: map[string]string{"region": req.Region},
		},
	}
	s.name.Store(&req.User)
	return proxy.Accepted{Session: s, Database: def.Name, Leader: replica.LeaderHint()}, nil
}
