package node

import (
	"context"
	"slices"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/node/internal/peerauth"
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
	def, err := s.n.visibleDatabase(req.Database, acting)
	if err != nil {
		return bolt.RoutingTable{}, err
	}
	// A database that was just made, or lost its leader, has one in a moment.
	until := time.Now().Add(electionPatience)
	for {
		t, err := s.n.routingTable(ctx, def, req.Context)
		if err != nil || len(t.Write) > 0 || time.Now().After(until) {
			return t, err
		}
		if !sleep(ctx, 20*time.Millisecond) {
			return t, context.Cause(ctx)
		}
	}
}

// electionPatience is how long a routing table waits for a leader to be elected.
const electionPatience = 8 * time.Second

const (
	tableTTL          = 300 * time.Second
	tableTTLUnhealthy = 10 * time.Second
)

func (n *Node) routingTable(ctx context.Context, def *catalog.Database, context map[string]string) (bolt.RoutingTable, error) {
	state, _ := n.catalog.State()
	t := n.members.Topology()
	region, named := context["region"], context["region"] != ""
	if !named {
		region = n.cfg.Region
		for _, srv := range state.Servers {
			if srv.Bolt == context["address"] {
				region = srv.Region
			}
		}
	}
	leader, direct := "", true
	if def.ID == systemGroup {
		if g := n.system.Load(); g != nil {
			leader, _ = g.Leader()
		} else { // any enabled server passes changes on
			servers := append([]string{n.id}, n.systemLeaders()...)
			if i := slices.IndexFunc(servers, func(id string) bool { return peerauth.Enabled(state, id) }); i >= 0 {
				leader = servers[i]
			}
		}
	} else if leader = n.reachedLeader(ctx, def); leader == "" {
		leader, direct = n.othersLeader(ctx, def), false
	}
	var all []routing.Candidate
	for _, srv := range state.Roster() {
		m, ok := t.Member(srv.ID)
		c := routing.Candidate{ID: srv.ID, Address: srv.Bolt, Region: srv.Region, Alive: srv.ID == n.id || srv.ID == leader || (ok && m.State == 1), Role: def.Role(srv.ID), Leader: srv.ID == leader}
		if def.ID == systemGroup && peerauth.Enabled(state, srv.ID) {
			c.Role = "primary"
		}
		c.Behind = c.Role != "" && isBehind(m, def.ID)
		c.RTT, _ = t.RTT(n.id, srv.ID)
		all = append(all, c)
	}
	table := routing.MakeTable(all, region, named, context["policy"] == "analytics")
	if i := slices.IndexFunc(all, func(c routing.Candidate) bool {
		return named && slices.Contains(table.Write, c.Address) && c.ID != leader
	}); i >= 0 && def.ID != systemGroup {
		// The client's own region passes its writes on, unless it is cut off from the leader.
		if all[i].ID != n.id {
			direct = n.reachedFrom(ctx, all[i].ID, def) == leader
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
