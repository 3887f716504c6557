package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
	"graticule/region"
	"graticule/replication"
	"graticule/routing"
)

// Route makes the routing table for a driver.
func (s *session) Route(ctx context.Context, req bolt.RouteRequest) (bolt.RoutingTable, error) {
	table, err := s.route(ctx, req)
	if err != nil {
		who := s.actor(ctx)
		who.Impersonated = req.ImpersonatedUser
		s.m.Activity.Refused(who, req.Database, err)
	}
	return table, err
}

func (s *session) route(ctx context.Context, req bolt.RouteRequest) (bolt.RoutingTable, error) {
	if _, err := s.m.catchUp(ctx, req.Bookmarks); err != nil {
		return bolt.RoutingTable{}, err
	}
	acting, err := s.privileges(req.ImpersonatedUser)
	if err != nil {
		return bolt.RoutingTable{}, err
	}
	def, err := s.m.visibleDatabase(req.Database, acting)
	if err != nil {
		return bolt.RoutingTable{}, err
	}
	// A database that was just made, or lost its leader, has one in a moment.
	until := time.Now().Add(local.ElectionPatience)
	for {
		t, err := s.m.routingTable(ctx, def, req.Context)
		if err != nil || len(t.Write) > 0 || time.Now().After(until) {
			t.TTL = s.tableTTL(t, acting)
			return t, err
		}
		if !local.Sleep(ctx, 20*time.Millisecond) {
			return t, context.Cause(ctx)
		}
	}
}

func (m *Manager) routingTable(ctx context.Context, def *catalog.Database, context map[string]string) (bolt.RoutingTable, error) {
	cfg := m.Routing()
	var table routing.Table
	state, _ := m.Catalog.State()
	switch _, isComposite := state.Composite(def.Name); {
	case cfg.RoutesOnServer(context["address"]) && m.Proxies():
		table = routing.SingleAddress(cmp.Or(context["address"], m.Members.Topology().Self().Bolt))
	case isComposite:
		table = m.compositeTable(cfg, def, context)
	default:
		table = m.fullTable(ctx, cfg, def, context)
	}
	if def.IsStandby() { // drivers fetch a new table when they need a writer, and so find it after the promotion
		table.Write = nil
	}
	return bolt.RoutingTable{TTL: cfg.TTLOf(table), Database: def.Name, Route: table.Route, Read: table.Read, Write: table.Write}, nil
}

// fullTable is the table of a driver that does its own routing.
func (m *Manager) fullTable(ctx context.Context, cfg *routing.Config, def *catalog.Database, context map[string]string) routing.Table {
	leader, direct := m.findLeader(ctx, def)
	servers := m.servers(def)
	for i := range servers {
		if s := &servers[i]; s.ID == leader {
			s.Alive, s.Leader = true, true
		}
	}
	client := routing.ClientOf(context, servers, m.Config.Region)
	if def.ID == local.SystemGroup {
		if client.Pinned { // it has no secondaries, and no graph to keep off the primaries
			client.Pinned, client.Policy = false, ""
		}
		return cfg.Table(servers, client)
	}
	client.Pinned = client.Pinned && m.FormatLevel() >= replication.Level2
	table := cfg.Table(servers, client)
	if client.Pinned {
		if len(table.Read) == 0 { // drivers hide why a table is unusable; this server's answer to a statement says it
			self := []string{m.Members.Topology().Self().Bolt}
			table.Read, table.Write, table.Healthy = self, self, false
		}
		return table
	}
	if i := slices.IndexFunc(servers, func(s routing.Server) bool {
		return client.LocalWrites && slices.Contains(table.Write, s.Address) && s.ID != leader
	}); i >= 0 {
		// The client's own region passes its writes on, unless it is cut off from the leader.
		if servers[i].ID != m.ID {
			direct = m.Replicas.ReachedFrom(ctx, servers[i].ID, def) == leader
		}
		if !direct {
			client.LocalWrites = false
			table = cfg.Table(servers, client)
			table.Healthy = false
		}
	}
	return table
}

// findLeader returns the server that takes a database's writes, "" if none does, and whether this server reaches it.
func (m *Manager) findLeader(ctx context.Context, def *catalog.Database) (leader string, direct bool) {
	if def.ID != local.SystemGroup {
		if leader = m.Replicas.ReachedLeader(ctx, def); leader != "" {
			return leader, true
		}
		return m.Replicas.OthersLeader(ctx, def), false
	}
	if g := m.System.Group(); g != nil {
		leader, _ = g.Leader()
		return leader, true
	}
	state, _ := m.Catalog.State()
	for _, id := range append([]string{m.ID}, m.System.LeaderCandidates()...) {
		if peerauth.Enabled(state, id) { // any enabled server passes changes on
			return id, true
		}
	}
	return "", true
}

// servers describes the cluster for one database by the catalog and gossip, without its leader.
func (m *Manager) servers(def *catalog.Database) []routing.Server {
	state, _ := m.Catalog.State()
	t := m.Members.Topology()
	all := make([]routing.Server, 0, len(state.Servers))
	for _, srv := range state.Roster() {
		member, _ := t.Member(srv.ID)
		// Gossip knows an address first. Until a clone has a quorum, its catalog has those of the original.
		c := routing.Candidate{ID: srv.ID, Address: cmp.Or(member.Bolt, srv.Bolt), Region: srv.Region, Role: def.Role(srv.ID)}
		if def.ID == local.SystemGroup && peerauth.Enabled(state, srv.ID) {
			c.Role = "primary"
		}
		c.Alive = (srv.ID == m.ID || member.State == region.Alive) && (c.Role == "" || !state.Excludes(def, srv.ID))
		c.Behind = c.Role != "" && replica.IsBehind(member, def.ID)
		c.RTT, _ = t.RTT(m.ID, srv.ID)
		all = append(all, routing.Server{Candidate: c, Tags: srv.Tags})
	}
	return all
}

func (m *Manager) roleProcedure() *exec.Procedure {
	const description = "The role of this server for a database: LEADER, FOLLOWER, READ_REPLICA or, without a replica, UNKNOWN."
	return exec.Declare("DBMS", "dbms.cluster.role(database :: STRING) :: (role :: STRING)", description,
		func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			name := ""
			if a[0].Kind() == graph.KindString {
				name = a[0].AsString()
			}
			def, err := m.Auth.VisibleDatabase(name, callerOf(c).Grants())
			if err != nil {
				return nil, err
			}
			return [][]graph.Value{{graph.String(m.roleFor(def))}}, nil
		}).OnSystem()
}

func (m *Manager) roleFor(def *catalog.Database) string {
	group := m.System.Group()
	if def.ID != local.SystemGroup {
		own := m.Replicas.Get(def.ID)
		if own == nil {
			return "UNKNOWN"
		}
		group = own.Group
	}
	switch {
	case group == nil:
		return "READ_REPLICA"
	case group.IsLeader():
		return "LEADER"
	}
	return "FOLLOWER"
}
