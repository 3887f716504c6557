package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/region"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/transport"
)

// systemGroup names the raft group and the feed of the system database.
const systemGroup = "system"

// membership is what a server remembers of its part in the system database.
type membership struct {
	Voters []string `json:"voters"`           // founding members; empty on a server that joined later
	Joined bool     `json:"joined,omitempty"` // it joined later, and became a member since
}

func (n *Node) openSystem(ctx context.Context, group *errgroup.Group, work context.Context) (func(), error) {
	m, err := n.readMembership()
	if errors.Is(err, errDamaged) { // a member is who has the group's log
		m = &membership{Joined: n.logs.Holds(systemGroup)}
		n.log.Warn("the part of this server in the system database is found out anew", "votes", m.Joined, "error", err)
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
	if m.Joined || slices.Contains(m.Voters, n.id) {
		if err = n.openSystemGroup(m.Voters); err != nil {
			return nil, err
		}
	} else {
		n.followSystem(group, work)
	}
	group.Go(func() error { n.lead(work); return nil })
	group.Go(func() error { n.announce(work); return nil })
	err = n.awaitCatalog(ctx)
	if errors.Is(err, errLeftOut) {
		n.log.Info("the cluster was founded without this server, which joins it now")
		n.closeSystemGroup()
		if err = errors.Join(n.logs.Drop(systemGroup), n.writeMembership(membership{})); err == nil {
			n.followSystem(group, work)
			err = n.awaitCatalog(ctx)
		}
	}
	return n.closeSystemGroup, err
}

// followSystem starts the feed of the system database, on a server that does not vote on it.
func (n *Node) followSystem(group *errgroup.Group, work context.Context) {
	r := &stream.Receiver{Machine: n.catalog, Dir: n.path("system"), Logger: n.log, Dial: n.dialSystem, Room: n.room}
	feed, cancel := context.WithCancel(work)
	done := make(chan struct{})
	n.mu.Lock()
	n.stopSystemFeed = func() { cancel(); <-done }
	n.mu.Unlock()
	group.Go(func() error { defer close(done); r.Run(feed); return nil })
}

// openSystemGroup opens the group, and founds it with the voters, if there are any.
func (n *Node) openSystemGroup(voters []string) error {
	g, err := consensus.Open(consensus.Config{Group: systemGroup, Server: n.id, Log: n.logs, Dir: n.path("system", "snapshots"), Machine: n.catalog, Network: groupNetwork{n, systemGroup}, Heartbeats: n.heartbeats, RTT: n.worstRTT(), Distance: n.worstRTT, Logger: n.log})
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

// closeSystemGroup closes the group, if this server is a member. Nobody can make it one
// any more: the log store is about to be closed.
func (n *Node) closeSystemGroup() {
	n.mu.Lock()
	n.stopSystemFeed = nil
	n.mu.Unlock()
	g := n.system.Swap(nil)
	if g == nil {
		return
	}
	if err := g.Close(); err != nil {
		n.log.Warn("close system group", "error", err)
	}
}

func (n *Node) readMembership() (*membership, error) {
	text, err := readDurable(n.path("membership.json"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read membership: %w", err)
	}
	var m membership
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		return nil, fmt.Errorf("read membership: %w: %v", errDamaged, err)
	}
	return &m, nil
}

func (n *Node) writeMembership(m membership) error {
	b, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode membership: %w", err)
	}
	return writeDurably(n.path("membership.json"), string(b))
}

// form finds the cluster or founds it. The founders are the lowest ids among
// the servers that may hold primaries; the lowest of all proposes the list (see founding.go).
func (n *Node) form(ctx context.Context) (*membership, error) {
	if len(n.cfg.Seeds) == 0 {
		m := membership{Voters: []string{n.id}}
		return &m, n.writeMembership(m)
	}
	tick := time.NewTicker(200 * time.Millisecond) // founders may refuse for a moment; ask again
	defer tick.Stop()
	tell := time.NewTicker(defaultPatience)
	defer tell.Stop()
	for {
		t := n.members.Topology()
		for _, m := range t.Alive() {
			if m.ID != n.id && m.Formed != "" {
				joined := membership{}
				return &joined, n.writeMembership(joined)
			}
		}
		if m, err := n.readMembership(); m != nil || err != nil { // accepted in the meantime
			return m, err
		}
		if founders := n.founders(t); len(founders) > 0 && founders[0] == n.id && n.found(ctx, founders) {
			m := membership{Voters: founders}
			return &m, n.writeMembership(m)
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-t.Changed():
		case <-tick.C:
		case <-tell.C:
			n.log.Warn("waiting for a cluster to join, or for enough servers to found one: look at their logs, and at dbms.cluster.endpoints",
				"endpoints", n.cfg.Seeds, "servers", len(t.Alive()), "wanted", n.cfg.FoundingPrimaries)
		}
	}
}

// founders gives the ids that would found the cluster as this server sees it,
// nil while there are not enough.
func (n *Node) founders(t *region.Topology) []string {
	var ids []string
	for _, m := range t.Alive() {
		if m.Formed == "" && m.Mode != "SECONDARY" {
			ids = append(ids, m.ID)
		}
	}
	if len(ids) < n.cfg.FoundingPrimaries {
		return nil
	}
	slices.Sort(ids)
	return ids[:n.cfg.FoundingPrimaries]
}

// awaitCatalog blocks until the catalog knows this cluster and this server.
func (n *Node) awaitCatalog(ctx context.Context) error {
	anew := n.catalog.Applied().Index == 0 // if there is a log it passes through old states, by which no copy may be opened or removed
	for {
		s, changed := n.catalog.State()
		if slices.Contains(s.DroppedServers, n.id) || n.dropped.Load() && s.Servers[n.id] == nil {
			return fmt.Errorf("%w: to use this server again, start it with an empty data folder", catalog.ErrServerDropped)
		}
		if s.Cluster != "" && s.Servers[n.id] != nil && !(anew && n.systemResumes()) {
			_ = n.members.SetFormed(short(s.Cluster))
			return nil
		}
		if s.Cluster == "" && n.leftOut(ctx) {
			return errLeftOut
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		case <-time.After(lookAgain):
		}
	}
}

// systemResumes tells whether the catalog lacks entries that the log had at the start.
func (n *Node) systemResumes() bool {
	g := n.system.Load()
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
func (n *Node) announce(ctx context.Context) {
	m, err := n.readMembership()
	founds := err == nil && m != nil && slices.Contains(m.Voters, n.id)
	self := catalog.Server{ID: n.id, Name: n.name(), Region: n.cfg.Region, Zone: n.cfg.Zone, Bolt: n.cfg.Bolt.Advertised, HTTP: n.cfg.HTTP.Advertised,
		Cluster: n.cfg.Cluster.Advertised, Tags: n.cfg.Tags, Mode: n.cfg.ModeConstraint, Version: Version,
		Allowed: n.cfg.AllowedDatabases, Denied: n.cfg.DeniedDatabases}
	if n.httpsTLS != nil {
		self.HTTPS = n.cfg.HTTPS.Advertised
	}
	for delay := 50 * time.Millisecond; ctx.Err() == nil; delay = min(2*delay, time.Second) {
		s, _ := n.catalog.State()
		if s.Cluster != "" { // which tells whether the cluster enables those that join
			if self.State = "Free"; founds || n.enablesFree(s) {
				self.State = "Enabled"
			}
			if level := int(offeredLevel(n.cfg.MaxFormatLevel, s)); level > n.members.Topology().Self().FormatLevel {
				_ = n.members.Update(func(m *region.Member) { m.FormatLevel = level }) // the cluster is past the limit
			}
			err := n.change(ctx, catalog.Command{Register: &self})
			if errors.Is(err, catalog.ErrServerDropped) {
				n.dropped.Store(true)
				n.log.Error("this server was dropped from the cluster; to use it again, start it with an empty data folder")
				return
			}
			if err == nil && !n.awaitMisplaced(ctx, self) {
				return
			}
		}
		if !sleep(ctx, delay) {
			return
		}
	}
}

// awaitMisplaced waits until the catalog gives other addresses for this server: those of a
// double, started on a copy of its data folder, that was shut out since.
func (n *Node) awaitMisplaced(ctx context.Context, self catalog.Server) bool {
	for {
		s, changed := n.catalog.State()
		if now := s.Servers[n.id]; now != nil && (now.Bolt != self.Bolt || now.HTTP != self.HTTP || now.HTTPS != self.HTTPS || now.Cluster != self.Cluster) {
			return sleep(ctx, time.Second)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// enablesFree tells whether servers that join are enabled: as an administrator chose for
// the cluster, or else as this server's configuration says.
func (n *Node) enablesFree(s *catalog.State) bool {
	if s.AutoEnable != nil {
		return *s.AutoEnable
	}
	return n.cfg.AutoEnable
}

// sleep waits, and tells whether ctx still lives.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// dutyInterval is how often the leader of the system database looks whether
// something is to be done that no change of the catalog would tell it.
const dutyInterval = 100 * time.Millisecond

// lead does the duties of the system database's leader: found the cluster, make
// the first user and the default database.
func (n *Node) lead(ctx context.Context) {
	began := time.Now()
	var tended time.Time
	for sleep(ctx, dutyInterval) {
		g := n.system.Load()
		if g == nil {
			continue
		}
		if _, ready := g.LeaderReady(); !ready {
			continue
		}
		s, _ := n.catalog.State()
		var err error
		switch level := commonLevel(s, g.Members(), n.members.Topology().Alive()); {
		case level > s.Level(): // first, so that a new cluster has its level before any server is ready
			if err = n.change(ctx, catalog.Command{RaiseLevel: level}); err == nil {
				n.log.Info("cluster format level raised", "level", level)
			}
		case s.Cluster == "":
			err = n.change(ctx, catalog.Command{Found: &catalog.Found{Cluster: newUUID(), Default: n.cfg.DefaultDatabase}})
		case s.Roles == nil:
			err = n.change(ctx, catalog.Command{SetupRoles: firstRoles()})
		case len(s.Users) == 0:
			err = n.change(ctx, catalog.Command{CreateUser: &catalog.User{Name: n.cfg.User, ID: newUUID(), Hash: catalog.HashPassword(n.cfg.Password), ChangeRequired: n.cfg.Password == "neo4j", Roles: []string{privilege.Admin}}})
		case len(s.Databases) == 0:
			err = n.createDefault(ctx, s, time.Since(began) > defaultPatience)
		case time.Since(tended) >= lookAgain:
			err = errors.Join(n.tendSystem(ctx, s), n.finishDeallocating(ctx))
			tended = time.Now()
		}
		if err != nil && ctx.Err() == nil {
			n.log.Warn("a duty of the system leader waits", "error", err)
		}
	}
}

// defaultPatience is how long the default database waits for all the servers of
// its topology; then it takes what is there.
const defaultPatience = 8 * time.Second

func (n *Node) createDefault(ctx context.Context, s *catalog.State, anyway bool) error {
	p, r := n.cfg.DefaultPrimaries, n.cfg.DefaultSecondaries
	for {
		d, err := n.newDatabase(s, n.cfg.DefaultDatabase, p, r)
		if err == nil {
			return n.change(ctx, catalog.Command{CreateDatabase: d})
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

func (n *Node) newDatabase(s *catalog.State, name string, primaries, secondaries int) (*catalog.Database, error) {
	d := &catalog.Database{ID: newUUID(), Name: strings.ToLower(name), Incarnation: uint64(time.Now().UnixNano()), Primaries: primaries, Secondaries: secondaries}
	var err error
	if d.Voters, d.Readers, err = s.Allocate(d, primaries, secondaries, n.unavailable(s)...); err != nil {
		return nil, err
	}
	d.Founders = d.Voters
	return d, nil
}

// change proposes a catalog command at the system leader and waits until it is
// applied here.
func (n *Node) change(ctx context.Context, c catalog.Command) error {
	index, err := n.submit(ctx, c)
	if err != nil {
		return err
	}
	return n.catalog.WaitApplied(ctx, index)
}

// submit proposes a catalog command at the system leader and gives its place in the log.
func (n *Node) submit(ctx context.Context, c catalog.Command) (uint64, error) {
	if err := n.checkLevel(ctx, c); err != nil {
		return 0, err
	}
	c.Token = newUUID() // one that was applied, and whose answer was lost, may be sent again
	var last error
	unknown := false
	for range 40 {
		index, err := n.proposeChange(ctx, c)
		switch {
		case err == nil:
			return index, nil
		case errors.Is(err, consensus.ErrOutcomeUnknown), errors.Is(err, errNoAnswer) && !errors.Is(err, errNotAsked):
			unknown = true
		case !errors.Is(err, consensus.ErrNotLeader) && !errors.Is(err, errNotAsked):
			return 0, err
		}
		if last = err; !sleep(ctx, 100*time.Millisecond) {
			return 0, context.Cause(ctx)
		}
	}
	if unknown {
		return 0, fmt.Errorf("%w: %v", consensus.ErrOutcomeUnknown, last)
	}
	return 0, last
}

func (n *Node) proposeChange(ctx context.Context, c catalog.Command) (uint64, error) {
	if g := n.system.Load(); g != nil && g.IsLeader() {
		return n.proposeHere(ctx, g, c.Encode())
	}
	for _, id := range n.systemLeaders() {
		var index uint64
		err := n.call(ctx, id, request{Op: "change", Payload: c.Encode()}, &index)
		if err == nil || !(errors.Is(err, consensus.ErrNotLeader) || errors.Is(err, errNoAnswer)) {
			return index, err
		}
	}
	return 0, consensus.ErrNotLeader
}

func (n *Node) proposeHere(ctx context.Context, g *consensus.Group, payload []byte) (uint64, error) {
	state, _ := n.catalog.State()
	if err := checkProposal(state, g.Members(), n.members.Topology(), payload); err != nil {
		return 0, err
	}
	env := replication.Envelope{Kind: replication.KindCatalog, Term: g.Term(), Time: time.Now().UnixNano(), Payload: payload}
	r, index, err := g.Propose(env.Append(nil)).Wait(ctx)
	if err != nil {
		return 0, err
	}
	return index, r.Err
}

// catchUpCatalog waits until this server knows what the leader of the system database
// knew when it was asked: a command must not be refused, or do nothing, for what
// another one has changed before. Without an answer it goes on after a second.
func (n *Node) catchUpCatalog(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	leader := ""
	if g := n.system.Load(); g != nil {
		leader, _ = g.Leader()
	} else {
		for _, id := range n.systemLeaders() {
			if n.call(ctx, id, request{Op: "leader", Database: systemGroup}, &leader) == nil && leader != "" {
				break
			}
		}
	}
	var st map[string]copyStatus
	if leader != "" && leader != n.id && n.call(ctx, leader, request{Op: "status"}, &st) == nil {
		_ = n.catalog.WaitApplied(ctx, st[systemGroup].Applied)
	}
}

// systemLeaders gives the servers to ask for the system leader, the likeliest first.
func (n *Node) systemLeaders() []string {
	var out []string
	if g := n.system.Load(); g != nil {
		if id, ok := g.Leader(); ok {
			out = append(out, id)
		}
	}
	for _, m := range n.members.Topology().Alive() {
		if m.ID != n.id && m.Mode != "SECONDARY" && !slices.Contains(out, m.ID) {
			out = append(out, m.ID)
		}
	}
	return out
}

// dialSystem opens a feed of the system database from any voter.
func (n *Node) dialSystem(ctx context.Context) (net.Conn, error) {
	for _, id := range n.systemLeaders() {
		var votes bool
		if err := n.call(ctx, id, request{Op: "votes"}, &votes); errors.Is(err, catalog.ErrServerDropped) {
			n.dropped.Store(true)
			return nil, err
		} else if err != nil || !votes {
			continue
		}
		m, ok := n.members.Topology().Member(id)
		if !ok {
			continue
		}
		c, err := n.network.DialDedicated(ctx, m.Cluster, id, transport.Feed, []byte(systemGroup))
		if err == nil {
			return c, nil
		}
	}
	return nil, errNoAnswer
}
