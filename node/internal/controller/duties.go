package controller

import (
	"context"
	"errors"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/node/internal/system"
)

// firstRoles are the built-in roles, with which a cluster begins.
func firstRoles() []*catalog.Role {
	var out []*catalog.Role
	for _, name := range privilege.BuiltIn() {
		out = append(out, &catalog.Role{Name: name, Privileges: privilege.OfBuiltIn(name)})
	}
	return out
}

// finishDeallocating is a duty of the system leader: a server that all copies have
// left is Deallocated.
func (n *Controller) finishDeallocating(ctx context.Context) error {
	s, basis := n.Catalog.Basis()
	for _, srv := range s.Roster() {
		if srv.State != "Deallocating" || !n.emptied(ctx, s, srv) {
			continue
		}
		err := n.System.Change(ctx, catalog.Command{Basis: basis, ChangeServers: []catalog.ServerChange{{ID: srv.ID, State: "Deallocated"}}})
		if errors.Is(err, catalog.ErrChanged) { // the next round looks again
			return nil
		}
		return err
	}
	return nil
}

// emptied tells whether no copy is left on a server, and no group counts on it.
func (n *Controller) emptied(ctx context.Context, s *catalog.State, srv *catalog.Server) bool {
	for _, d := range s.Databases {
		if d.Role(srv.ID) != "" {
			return false
		}
		if d.Offline {
			continue
		}
		members := n.Replicas.MembersOf(ctx, d)
		if members == nil || slices.Contains(members, srv.ID) {
			return false
		}
	}
	if slices.Contains(n.Unavailable(s), srv.ID) {
		return true
	}
	st := n.Replicas.LocalStatus()
	if srv.ID != n.ID {
		st = nil
		if err := n.Peers.Call(ctx, srv.ID, peer.Request{Op: "status"}, &st); err != nil {
			return false
		}
	}
	for id := range st {
		if id != local.SystemGroup {
			return false
		}
	}
	return true
}

// systemVotersMax is how many servers vote on the system database on their own account;
// more make its commands slower, and hardly safer.
const systemVotersMax = 7

// systemVoters gives how many servers should vote on the system database: all that
// may hold primaries, for a cluster of five that loses two must still take commands,
// but an odd number.
func systemVoters(s *catalog.State, founding int) int {
	n := 0
	for _, srv := range s.Servers {
		if srv.State == "Enabled" && srv.Mode != "SECONDARY" {
			n++
		}
	}
	n = min(n, systemVotersMax)
	return max(n-1+n%2, founding)
}

// tendSystem is a duty of the system leader: servers that were dropped leave its
// group, and others join it, as long as it has fewer voters than it should.
func (n *Controller) tendSystem(ctx context.Context, s *catalog.State) error {
	g := n.System.Group()
	if g == nil {
		return nil
	}
	members, voters := g.Members(), g.Voters()
	if slices.Contains(s.DroppedServers, n.ID) && len(voters) > 1 {
		return g.StepDown() // the next leader removes this server
	}
	for _, id := range members {
		if id != n.ID && slices.Contains(s.DroppedServers, id) {
			return g.RemoveMember(id)
		}
	}
	for _, id := range members { // those on their way in
		if !slices.Contains(voters, id) {
			var st map[string]replica.Status
			if err := n.Peers.Call(ctx, id, peer.Request{Op: "status"}, &st); err != nil || st[local.SystemGroup].Applied+replica.CatchUpMax < n.Catalog.Applied().Index {
				return err
			}
			return g.AddMember(id)
		}
	}
	if len(voters) >= systemVoters(s, n.Config.FoundingPrimaries) {
		return nil
	}
	away := n.Unavailable(s)
	for _, srv := range s.Roster() {
		if srv.State == "Enabled" && srv.Mode != "SECONDARY" && !slices.Contains(members, srv.ID) && !slices.Contains(away, srv.ID) {
			var ok bool
			if err := n.Peers.Call(ctx, srv.ID, peer.Request{Op: "join-system"}, &ok); err != nil {
				return err
			}
			return g.AddLearner(srv.ID)
		}
	}
	return nil
}

// Run does the duties of the system database's leader: found the cluster, make
// the first user and the default database.
func (n *Controller) Run(ctx context.Context) {
	began := time.Now()
	var tended time.Time
	for local.Sleep(ctx, local.DutyInterval) {
		g := n.System.Group()
		if g == nil {
			continue
		}
		if _, ready := g.LeaderReady(); !ready {
			continue
		}
		s, _ := n.Catalog.State()
		var err error
		switch level := system.CommonLevel(s, g.Members(), n.Members.Topology().Alive()); {
		case level > s.Level(): // first, so that a new cluster has its level before any server is ready
			if err = n.System.Change(ctx, catalog.Command{RaiseLevel: level}); err == nil {
				n.Log.Info("cluster format level raised", "level", level)
			}
		case s.Cluster == "":
			err = n.System.Change(ctx, catalog.Command{Found: &catalog.Found{Cluster: local.NewUUID(), Default: n.Config.DefaultDatabase}})
		case s.Roles == nil:
			err = n.System.Change(ctx, catalog.Command{SetupRoles: firstRoles()})
		case len(s.Users) == 0:
			err = n.System.Change(ctx, catalog.Command{CreateUser: &catalog.User{Name: n.Config.User, ID: local.NewUUID(), Hash: catalog.HashPassword(n.Config.Password), ChangeRequired: n.Config.Password == "neo4j", Roles: []string{privilege.Admin}}})
		case len(s.Databases) == 0:
			err = n.createDefault(ctx, s, time.Since(began) > local.DefaultPatience)
		case time.Since(tended) >= local.LookAgain:
			err = errors.Join(n.tendSystem(ctx, s), n.finishDeallocating(ctx))
			tended = time.Now()
		}
		if err != nil && ctx.Err() == nil {
			n.Log.Warn("a duty of the system leader waits", "error", err)
		}
	}
}

func (n *Controller) createDefault(ctx context.Context, s *catalog.State, anyway bool) error {
	p, r := n.Config.DefaultPrimaries, n.Config.DefaultSecondaries
	for {
		d, err := n.System.NewDatabase(s, n.Config.DefaultDatabase, p, r)
		if err == nil {
			return n.System.Change(ctx, catalog.Command{CreateDatabase: d})
		}
		if !anyway {
			return nil
		}
		switch {
		case r > 0:
			r--
		case p > 1:
			p--
		default:
			return err
		}
	}
}
