package session

import (
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/routing"
)

// FailoverTimeout returns how long the routing driver of a new connection should wait when this server is silent.
func (m *Manager) FailoverTimeout(info bolt.ConnInfo) time.Duration {
	var servers []routing.Server
	state, _ := m.Catalog.State()
	for _, s := range state.Servers {
		servers = append(servers, routing.Server{Candidate: routing.Candidate{Address: s.Bolt, Region: s.Region}})
	}
	remote := len(servers) > 1 && routing.ClientOf(info.RoutingContext, servers, m.Config.Region).Region != m.Config.Region
	return m.Routing().ReceiveTimeout(remote, driverOf(info))
}

// driverOf returns the product of a connection's bolt_agent, or "".
func driverOf(info bolt.ConnInfo) string {
	if info.BoltAgent != nil {
		if product, _ := info.BoltAgent.Get("product"); product.Kind() == graph.KindString {
			return product.AsString()
		}
	}
	return ""
}

// tableTTL shortens the lifetime of a table from which the session's driver may fail to remove a dead server.
func (s *session) tableTTL(t bolt.RoutingTable, acting *auth.Grants) time.Duration {
	ttl := routing.HomeTTL(t.TTL, driverOf(s.client.ConnInfo))
	if ttl < t.TTL && len(t.Route) > 1 {
		if home, err := s.m.visibleDatabase("", acting); err == nil && home.Name == t.Database {
			return ttl
		}
	}
	return t.TTL
}
