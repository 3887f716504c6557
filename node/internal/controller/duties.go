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
	"graticule/replication"
)

const (
	holdsTriggers = "it has triggers to run, which are still running or wait for their database to take writes"
	// triggerPatienceMin is how long an unreachable server with triggers is waited for if the grace period is shorter, or off.
	triggerPatienceMin = time.Minute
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
	if slices.ContainsFunc(s.Sorted(), func(d *catalog.Database) bool { return d.Role(srv.ID) != "" }) {
		return false
	}
	for _, d := range s.Sorted() {
		reason := n.Replicas.Needs(ctx, d, srv.ID)
		if reason == "" {
			continue
		}
		if reason != replica.Moving && s.Level() >= replication.Level2 {
			n.explainDeallocating(ctx, s, srv, d.ID, reason)
		}
		return false
	}
	return n.idle(ctx, s, srv, slices.Contains(n.Unavailable(s), srv.ID))
}

// idle tells whether a server that no database needs has closed its replicas and run its triggers, or counts as dead.
func (n *Controller) idle(ctx context.Context, s *catalog.State, srv *catalog.Server, unreachable bool) bool {
	if unreachable {
		return !n.mayReturnWithTriggers(s, srv)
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
	if st[local.SystemGroup].Triggers > 0 { // they are only in its memory, and a dropped server can run none
		n.explainDeallocating(ctx, s, srv, "", holdsTriggers)
		return false
	}
	return true
}

// mayReturnWithTriggers tells whether an unreachable server was seen with triggers to run, and may only be paused or cut
// off. It goes by the event log, since that server may itself have been the leader that saw them.
func (n *Controller) mayReturnWithTriggers(s *catalog.State, srv *catalog.Server) bool {
	message := staysDeallocating(srv, holdsTriggers)
	if !slices.ContainsFunc(s.Events, func(e catalog.Event) bool { return e.Message == message }) {
		return false
	}
	if n.detector.downFor(srv.ID) < max(n.gracePeriod(s), triggerPatienceMin) && n.detector.successorOf(srv.ID) == "" {
		return true
	}
	n.Log.Warn("an unreachable server is no longer waited for; triggers that it has not run may be lost", "server", srv.Name)
	return false
}

func staysDeallocating(srv *catalog.Server, reason string) string {
	return srv.Name + " stays Deallocating: " + reason
}

// explainDeallocating records once why a server is not Deallocated yet. The database may be "".
func (n *Controller) explainDeallocating(ctx context.Context, s *catalog.State, srv *catalog.Server, database, reason string) {
	r := catalog.Repair{Move: catalog.Move{Database: database}, Reason: staysDeallocating(srv, reason)}
	if events := blockedEvents(s, r, time.Now().UnixNano()); len(events) > 0 {
		_ = n.commit(ctx, catalog.Command{Events: events}) // the next round tries again
	}
}

// Run does the duties of the system database's leader: found the cluster, make
// the first user and the default database.
func (n *Controller) Run(ctx context.Context) {
	var awaited, tended time.Time
	for local.Sleep(ctx, local.DutyInterval) {
		g := n.System.Group()
		if g == nil {
			continue
		}
		if _, ready := g.LeaderReady(); !ready {
			n.copies = copyTracker{}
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
		case n.Config.Allocation != nil && s.Allocation.Primaries == 0 && s.Level() >= replication.Level2:
			err = n.System.Change(ctx, catalog.Command{Allocation: n.Config.Allocation})
		case s.Roles == nil:
			err = n.System.Change(ctx, catalog.Command{SetupRoles: firstRoles()})
		case len(s.Users) == 0:
			err = n.System.Change(ctx, catalog.Command{CreateUser: &catalog.User{Name: n.Config.User, ID: local.NewUUID(), Hash: catalog.HashPassword(n.Config.Password), ChangeRequired: n.Config.Password == "neo4j", Roles: []string{privilege.Admin}}})
		case len(s.Databases) == 0:
			if awaited.IsZero() { // not from the start: no server can register before the cluster is founded
				awaited = time.Now()
			}
			err = n.createDefault(ctx, s, time.Since(awaited) > local.DefaultPatience)
		case time.Since(tended) >= local.LookAgain:
			err = errors.Join(n.heal(ctx), n.reconcileSystemVoters(ctx, s), n.finishDeallocating(ctx))
			tended = time.Now()
		}
		if err != nil && ctx.Err() == nil {
			n.Log.Warn("a duty of the system leader waits", "error", err)
		}
	}
}

// createDefault places the default database; with anyway, on the servers that there are. It keeps the requested
// topology if self-healing will complete it.
func (n *Controller) createDefault(ctx context.Context, s *catalog.State, anyway bool) error {
	p, r := n.Config.DefaultPrimaries, n.Config.DefaultSecondaries
	for {
		d, err := n.System.NewDatabase(s, n.Config.DefaultDatabase, p, r, catalog.Policy{})
		if err == nil {
			if n.gracePeriod(s) > 0 {
				d.Primaries, d.Secondaries = n.Config.DefaultPrimaries, n.Config.DefaultSecondaries
			}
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
