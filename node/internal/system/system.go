package system

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/region"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
)

// Membership is what a server remembers of its part in the system database.
type Membership struct {
	Voters []string `json:"voters"`           // founding members; empty on a server that joined later
	Joined bool     `json:"joined,omitempty"` // it joined later, and became a member since
}

func (n *Database) Open(ctx context.Context, group *errgroup.Group, work context.Context) (func(), error) {
	m, err := n.readMembership()
	if errors.Is(err, local.ErrDamaged) { // a member is who has the group's log
		m = &Membership{Joined: n.Logs.Holds(local.SystemGroup)}
		n.Log.Warn("the part of this server in the system database is found out anew", "votes", m.Joined, "error", err)
		err = n.writeMembership(*m)
	}
	if err != nil {
		return nil, err
	}
	if m == nil {
		if m, err = n.form(ctx); err != nil {
			return nil, err
		}
	}
	if m.Joined || slices.Contains(m.Voters, n.ID) {
		if err = n.openSystemGroup(m.Voters); err != nil {
			return nil, err
		}
	} else {
		n.followSystem(group, work)
	}
	group.Go(func() error { n.announce(work); return nil })
	err = n.awaitCatalog(ctx)
	if errors.Is(err, errLeftOut) {
		n.Log.Info("the cluster was founded without this server, which joins it now")
		n.closeSystemGroup()
		if err = errors.Join(n.Logs.Drop(local.SystemGroup), n.writeMembership(Membership{})); err == nil {
			n.followSystem(group, work)
			err = n.awaitCatalog(ctx)
		}
	}
	return n.closeSystemGroup, err
}

// followSystem starts the feed of the system database, on a server that does not vote on it.
func (n *Database) followSystem(group *errgroup.Group, work context.Context) {
	r := &stream.Receiver{Machine: n.Catalog, Dir: n.Path("system"), Logger: n.Log, Dial: n.dialSystem} // also on a full disk
	n.feed.Store(r)
	feed, cancel := context.WithCancel(work)
	done := make(chan struct{})
	n.mu.Lock()
	n.stopSystemFeed = func() { cancel(); <-done }
	n.mu.Unlock()
	group.Go(func() error { defer close(done); r.Run(feed); return nil })
}

// openSystemGroup opens the group, and founds it with the voters, if there are any.
func (n *Database) openSystemGroup(voters []string) error {
	elected := func() { n.RecordElection(local.SystemGroup, n.Group()) }
	abstain := func(server string) bool {
		return n.Generations.MustAbstain(context.Background(), local.SystemGroup, server)
	}
	g, err := consensus.Open(consensus.Config{Ready: elected, Abstain: abstain, Group: local.SystemGroup, Server: n.ID, Log: n.Logs, Dir: n.Path("system", "snapshots"), Machine: n.Catalog, Network: n.Peers.RaftNetwork(local.SystemGroup), Heartbeats: n.Heartbeats, RTT: n.Peers.WorstRTT(), Distance: n.Peers.WorstRTT, Logger: n.Log,
		Term: n.termOf, Urgent: true, LogBytes: logBytes, Frees: func([]byte) bool { return true }}) // see roomFor
	if err != nil {
		return err
	}
	if len(voters) > 0 && !g.HasState() {
		if err := g.Bootstrap(voters); err != nil {
			return errors.Join(err, g.Close())
		}
	}
	n.system.Store(g)
	return nil
}

func (n *Database) termOf(ctx context.Context, server string) (term uint64, err error) {
	err = n.Peers.Call(ctx, server, peer.Request{Op: "term", Database: local.SystemGroup}, &term)
	return term, err
}

// closeSystemGroup closes the group, if this server is a member. Nobody can make it one
// any more: the log store is about to be closed.
func (n *Database) closeSystemGroup() {
	n.mu.Lock()
	n.stopSystemFeed = nil
	n.mu.Unlock()
	g := n.system.Swap(nil)
	if g == nil {
		return
	}
	if err := g.Close(); err != nil {
		n.Log.Warn("close system group", "error", err)
	}
}

func (n *Database) readMembership() (*Membership, error) {
	text, err := local.ReadDurable(n.Path("membership.json"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read membership: %w", err)
	}
	var m Membership
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		return nil, fmt.Errorf("read membership: %w: %v", local.ErrDamaged, err)
	}
	return &m, nil
}

func (n *Database) writeMembership(m Membership) error {
	b, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode membership: %w", err)
	}
	return local.WriteDurably(n.Path("membership.json"), string(b))
}

// form finds the cluster or founds it. The founders are the lowest ids among
// the servers that may hold primaries; the lowest of all proposes the list (see founding.go).
func (n *Database) form(ctx context.Context) (*Membership, error) {
	if len(n.Config.Seeds) == 0 {
		m := Membership{Voters: []string{n.ID}}
		return &m, n.writeMembership(m)
	}
	n.forming.Store(true)
	defer n.forming.Store(false)
	tick := time.NewTicker(200 * time.Millisecond) // founders may refuse for a moment; ask again
	defer tick.Stop()
	tell := time.NewTicker(local.DefaultPatience)
	defer tell.Stop()
	for {
		t := n.Members.Topology()
		if n.seesCluster(t) {
			joined := Membership{}
			return &joined, n.writeMembership(joined)
		}
		if m, err := n.readMembership(); m != nil || err != nil { // accepted in the meantime
			return m, err
		}
		var missing []string
		if founders := n.founders(t); len(founders) > 0 && founders[0] == n.ID {
			var ok bool
			if ok, missing = n.found(ctx, founders); ok {
				m := Membership{Voters: founders}
				return &m, n.writeMembership(m)
			}
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-t.Changed():
		case <-tick.C:
		case <-tell.C:
			n.Log.Warn("waiting for a cluster to join, or for enough servers to found one: look at their logs, and at dbms.cluster.endpoints",
				"endpoints", n.Config.Seeds, "servers", len(t.Alive()), "wanted", n.Config.FoundingPrimaries,
				"not_agreed", missing)
		}
	}
}

// seesCluster reports whether another live server belongs to a cluster.
func (n *Database) seesCluster(t *region.Topology) bool {
	return slices.ContainsFunc(t.Alive(), func(m region.Member) bool { return m.ID != n.ID && m.Formed != "" })
}

// founders gives the ids that would found the cluster as this server sees it,
// nil while there are not enough.
func (n *Database) founders(t *region.Topology) []string {
	var ids []string
	for _, m := range t.Alive() {
		if m.Formed == "" && m.Mode != "SECONDARY" {
			ids = append(ids, m.ID)
		}
	}
	if len(ids) < n.Config.FoundingPrimaries {
		return nil
	}
	slices.Sort(ids)
	return ids[:n.Config.FoundingPrimaries]
}

// awaitCatalog blocks until the catalog knows this cluster and this server.
func (n *Database) awaitCatalog(ctx context.Context) error {
	anew := n.Catalog.Applied().Index == 0 // if there is a log it passes through old states, by which no copy may be opened or removed
	for {
		s, changed := n.Catalog.State()
		if slices.Contains(s.DroppedServers, n.ID) || n.Dropped.Load() && s.Servers[n.ID] == nil {
			return fmt.Errorf("%w: to use this server again, start it with an empty data folder", catalog.ErrServerDropped)
		}
		if s.Cluster != "" && s.Servers[n.ID] != nil && !(anew && n.systemResumes()) {
			_ = n.Members.SetFormed(local.Short(s.ClusterAs(n.Config.CloneName)))
			return nil
		}
		if s.Cluster == "" && n.leftOut(ctx) {
			return errLeftOut
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		case <-time.After(local.LookAgain):
		}
	}
}

// systemResumes tells whether the catalog lacks entries that the log had at the start.
func (n *Database) systemResumes() bool {
	g := n.Group()
	if g == nil {
		return false
	}
	select {
	case <-g.Resumed():
		return false
	default:
		return true
	}
}

// announce tells the catalog about this server, and again when it changed.
func (n *Database) announce(ctx context.Context) {
	m, err := n.readMembership()
	founds := err == nil && m != nil && slices.Contains(m.Voters, n.ID)
	self := catalog.Server{ID: n.ID, Name: n.Name(), Region: n.Config.Region, Zone: n.Config.Zone, Bolt: n.Config.BoltAdvertised, HTTP: n.Config.HTTPAdvertised,
		Cluster: n.Config.ClusterAdvertised, Tags: n.Config.Tags, Mode: n.Config.ModeConstraint, Version: local.Version,
		Allowed: n.Config.AllowedDatabases, Denied: n.Config.DeniedDatabases}
	if n.Config.HTTPSTLSCertificate != "" {
		self.HTTPS = n.Config.HTTPSAdvertised
	}
	for delay := 50 * time.Millisecond; ctx.Err() == nil; delay = min(2*delay, time.Second) {
		s, _ := n.Catalog.State()
		if s.Cluster != "" { // which tells whether the cluster enables those that join
			if self.State = "Free"; founds || n.EnablesFree(s) {
				self.State = "Enabled"
			}
			if level := int(OfferedLevel(n.Config.MaxFormatLevel, s)); level > n.Members.Topology().Self().FormatLevel {
				_ = n.Members.Update(func(m *region.Member) { m.FormatLevel = level }) // the cluster is past the limit
			}
			self.SystemSecondary = n.Config.SystemSecondary && s.Level() >= replication.Level2
			err := n.Change(ctx, catalog.Command{Register: &self})
			if errors.Is(err, catalog.ErrServerDropped) {
				n.Dropped.Store(true)
				n.Log.Error("this server was dropped from the cluster; to use it again, start it with an empty data folder")
				return
			}
			if err == nil && !n.awaitMisplaced(ctx, self) {
				return
			}
		}
		if !local.Sleep(ctx, delay) {
			return
		}
	}
}

// awaitMisplaced waits until the catalog gives other addresses for this server: those of a
// double, started on a copy of its data folder, that was shut out since.
func (n *Database) awaitMisplaced(ctx context.Context, self catalog.Server) bool {
	for {
		s, changed := n.Catalog.State()
		if now := s.Servers[n.ID]; now != nil && (now.Bolt != self.Bolt || now.HTTP != self.HTTP || now.HTTPS != self.HTTPS || now.Cluster != self.Cluster) {
			return local.Sleep(ctx, time.Second)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// EnablesFree tells whether servers that join are enabled: as an administrator chose for
// the cluster, or else as this server's configuration says.
func (n *Database) EnablesFree(s *catalog.State) bool {
	if s.AutoEnable != nil {
		return *s.AutoEnable
	}
	return n.Config.AutoEnable
}

// Group returns this server's member of the system database's Raft group; nil when it follows a feed instead.
func (n *Database) Group() *consensus.Group { return n.system.Load() }

func (n *Database) GroupMembers() []string {
	if g := n.Group(); g != nil {
		return g.Members()
	}
	return nil
}

// joinSystem makes this server one that can be a member of the system database's
// group: from now on the group's leader sends it what the feed did.
func (n *Database) joinSystem() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.Group() != nil {
		return nil
	}
	if n.stopSystemFeed == nil {
		return failure.ErrNoAnswer // it is still starting
	}
	if err := n.writeMembership(Membership{Joined: true}); err != nil {
		return err
	}
	n.stopSystemFeed()
	return n.openSystemGroup(nil)
}
