package session

import (
	"time"

	"graticule/bolt"
	"graticule/graph"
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
	driver := ""
	if info.BoltAgent != nil {
		if product, _ := info.BoltAgent.Get("product"); product.Kind() == graph.KindString {
			driver = product.AsString()
		}
	}
	return m.Routing().ReceiveTimeout(remote, driver)
}
