package session

import (
	"context"
	"slices"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
	"graticule/routing"
)

// Route makes the routing table for a driver.
func (s *session) Route(ctx context.Context, req bolt.RouteRequest) (bolt.RoutingTable, error) {
	if _, err := s.n.catchUp(ctx, req.Bookmarks); err != nil {
		return bolt.RoutingTable{}, err
	}
	acting, err := s.actAs(req.ImpersonatedUser)
	if err != nil {
		return bolt.RoutingTable{}, err
	}
	def, err := s.n.Auth.VisibleDatabase(req.Database, acting)
	if err != nil {
		return bolt.RoutingTable{}, err
	}
	// A database that was just made, or lost its leader, has one in a moment.
	until := time.Now().Add(local.ElectionPatience)
	for {
		t, err := s.n.routingTable(ctx, def, req.Context)
		if err != nil || len(t.Write) > 0 || time.Now().After(until) {
			return t, err
		}
		if !local.Sleep(ctx, 20*time.Millisecond) {
			return t, context.Cause(ctx)
		}
	}
}

const (
	tableTTL          = 300 * time.Second
	tableTTLUnhealthy = 10 * time.Second
)

func (n *Manager) routingTable(ctx context.Context, def *catalog.Database, context map[string]string) (bolt.RoutingTable, error) {
	state, _ := n.Catalog.State()
	t := n.Members.Topology()
	region, named := context["region"], context["region"] != ""
	if !named {
		region = n.Config.Region
		for _, srv := range state.Servers {
			if srv.Bolt == context["address"] {
				region = srv.Region
			}
		}
	}
	leader, direct := "", true
	if def.ID == local.SystemGroup {
		if g := n.System.Group(); g != nil {
			leader, _ = g.Leader()
		} else { // any enabled server passes changes on
			servers := append([]string{n.ID}, n.System.LeaderCandidates()...)
			if i := slices.IndexFunc(servers, func(id string) bool { return peerauth.Enabled(state, id) }); i >= 0 {
				leader = servers[i]
			}
		}
	} else if leader = n.Replicas.ReachedLeader(ctx, def); leader == "" {
		leader, direct = n.Replicas.OthersLeader(ctx, def), false
	}
	var all []routing.Candidate
	for _, srv := range state.Roster() {
		m, ok := t.Member(srv.ID)
		c := routing.Candidate{ID: srv.ID, Address: srv.Bolt, Region: srv.Region, Alive: srv.ID == n.ID || srv.ID == leader || (ok && m.State == 1), Role: def.Role(srv.ID), Leader: srv.ID == leader}
		if def.ID == local.SystemGroup && peerauth.Enabled(state, srv.ID) {
			c.Role = "primary"
		}
		c.Behind = c.Role != "" && replica.IsBehind(m, def.ID)
		c.RTT, _ = t.RTT(n.ID, srv.ID)
		all = append(all, c)
	}
	table := routing.MakeTable(all, region, named, context["policy"] == "analytics")
	if i := slices.IndexFunc(all, func(c routing.Candidate) bool {
		return named && slices.Contains(table.Write, c.Address) && c.ID != leader
	}); i >= 0 && def.ID != local.SystemGroup {
		// The client's own region passes its writes on, unless it is cut off from the leader.
		if all[i].ID != n.ID {
			direct = n.Replicas.ReachedFrom(ctx, all[i].ID, def) == leader
		}
		if !direct {
			table = routing.MakeTable(all, region, false, context["policy"] == "analytics")
			table.Healthy = false
		}
	}
	out := bolt.RoutingTable{TTL: tableTTL, Database: def.Name, Route: table.Route, Read: table.Read, Write: table.Write}
	if !table.Healthy {
		out.TTL = tableTTLUnhealthy
	}
	return out, nil
}
