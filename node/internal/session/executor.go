package session

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/composite"
	"graticule/node/internal/proxy"
	"graticule/transport"
)

// catalogWait is how long an executor waits for the gateway's catalog before it lets another server take over.
const catalogWait = 5 * time.Second

// routedPrefix marks the connection id of a transaction that runs for another server.
const routedPrefix = "routed-"

// ServeRouted runs a transaction for the client of another server.
func (m *Manager) ServeRouted(ctx context.Context, _ []byte, c transport.Conn) {
	if err := m.Routed.Serve(ctx, c.Peer(), c, proxy.Backend{Accept: m.accept, Reserve: m.Memory.Room}); err != nil {
		m.Log.Error("routed transaction failed", "gateway", c.Peer(), "error", err)
	}
}

func (m *Manager) accept(ctx context.Context, req *proxy.Request) (proxy.Accepted, error) {
	// A privilege that the gateway knows to be revoked must be revoked here too.
	wait, cancel := context.WithTimeout(ctx, catalogWait)
	defer cancel()
	if m.Replicas.WaitApplied(wait, m.Catalog, req.CatalogIndex) != nil {
		return proxy.Accepted{}, unavailable("The server that the transaction was routed to lags behind on database 'system'.")
	}
	state, _ := m.Catalog.State()
	def, replica := state.ByID(req.Database), m.Replicas.Get(req.Database)
	if def.ID == "" {
		return proxy.Accepted{}, unavailable("The database was dropped or replaced.")
	}
	if replica == nil || req.Secondary && def.Role(m.ID) != "secondary" {
		return proxy.Accepted{}, notHosted(def.Name)
	}
	if err := replica.AwaitLoaded(ctx); err != nil {
		return proxy.Accepted{}, err
	}
	s := &session{
		m: m, pinned: req.Secondary, strict: req.Strict, part: composite.Reads(req.Constituent),
		principal: auth.Principal{Name: req.User, ID: req.UserID, Provider: auth.ProviderNative},
		client: activity.Client{Origin: activity.Routed, Parent: req.Span, ConnInfo: bolt.ConnInfo{
			ID: routedPrefix + req.Connection, Client: req.Client, Server: req.Gateway,
			RoutingContext: map[string]string{"region": req.Region},
		}},
	}
	if req.Trigger != 0 {
		s.trigger, s.language, s.constituent, s.principal = true, req.Trigger, def.ID, auth.Principal{}
		return proxy.Accepted{Session: routedTrigger{s}, Database: def.Name, Leader: replica.LeaderHint()}, nil
	}
	if req.Principal != nil {
		var err error
		if s.principal, err = auth.DecodePrincipal(req.Principal); err != nil {
			return proxy.Accepted{}, err
		}
	}
	return proxy.Accepted{Session: s, Database: def.Name, Leader: replica.LeaderHint()}, nil
}
