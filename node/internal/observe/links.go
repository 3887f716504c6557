package observe

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/internal/idle"
	"graticule/region"
	"graticule/transport"
)

const (
	sampleInterval = 5 * time.Second
	samplesKept    = 7 // they span 30 s
	checkInterval  = 30 * time.Second
	// suspectLoss in one sample has a link checked at once: a small MTU loses all large packets.
	suspectLoss = 0.05
)

// LinkMonitor watches the links. Its exported fields are set once, before first use.
type LinkMonitor struct {
	Network *transport.Endpoint
	Members *region.Directory
	Catalog *catalog.Machine
	Log     *slog.Logger
	Resolve func(ctx context.Context, hostport string) ([]*net.UDPAddr, error)
	// AskReaches sends ReachOperation to witness.
	AskReaches func(ctx context.Context, witness, server string) bool

	changed atomic.Bool // the own name no longer stands for the announced address

	mu      sync.Mutex
	watched map[string]*watched // by server id, this one too
}

type watched struct {
	samples  []sample // oldest first
	member   standing // at the last check
	checked  time.Time
	checking bool
	seen     transport.Cause   // by the last check
	problem  transport.Problem // seen twice in a row, so that a restart is none
}

// standing is what gossip says of a server.
type standing struct {
	state   region.State
	address string
}

type sample struct {
	at time.Time
	transport.LinkStats
}

// Figures describes the link to one server over the last 30 s.
type Figures struct {
	RTT            time.Duration // 0 without a connection
	Loss           float64       // share of the packets sent
	PacketsLost    uint64
	Sent, Received float64 // bytes a second
	Connections    int
	transport.Problem
}

func figures(first, last sample) Figures {
	f := Figures{RTT: last.RTT, Connections: last.Connections, PacketsLost: last.PacketsLost - first.PacketsLost}
	if seconds := last.at.Sub(first.at).Seconds(); seconds > 0 {
		f.Sent, f.Received = float64(last.Sent-first.Sent)/seconds, float64(last.Received-first.Received)/seconds
	}
	if sent := last.PacketsSent - first.PacketsSent; sent > 0 {
		f.Loss = min(float64(f.PacketsLost)/float64(sent), 1)
	}
	return f
}

// Figures returns the figures by server id. Those of this server hold only the problem with its own address.
func (m *LinkMonitor) Figures() map[string]Figures {
	m.mu.Lock()
	defer m.mu.Unlock()
	all, links, now := map[string]Figures{}, m.Network.Links(), time.Now()
	for server, w := range m.watched {
		f := figures(w.samples[0], sample{now, links[server]})
		f.Problem = w.problem
		all[server] = f
	}
	return all
}

// Run samples and checks until ctx ends.
func (m *LinkMonitor) Run(ctx context.Context) {
	var checks sync.WaitGroup
	defer checks.Wait()
	for {
		for _, server := range m.sample() {
			checks.Go(func() { m.check(ctx, server) })
		}
		select {
		case <-time.After(idle.UntilTick(sampleInterval)):
		case <-ctx.Done():
			return
		}
	}
}

// sample records the counts of all links, and returns the servers whose check is due.
func (m *LinkMonitor) sample() (due []string) {
	servers := map[string]standing{}
	state, _ := m.Catalog.State()
	for id := range state.Servers {
		servers[id] = standing{}
	}
	for _, member := range m.Members.Topology().Members() {
		if _, registered := servers[member.ID]; member.State == region.Left {
			delete(servers, member.ID)
		} else if registered || member.State == region.Alive {
			servers[member.ID] = standing{member.State, member.Cluster}
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	links, now := m.Network.Links(), time.Now()
	previous := m.watched
	m.watched = make(map[string]*watched, len(servers))
	for _, server := range slices.Sorted(maps.Keys(servers)) {
		w := previous[server]
		if w == nil {
			w = &watched{}
		}
		m.watched[server] = w
		w.samples = append(w.samples[max(len(w.samples)-samplesKept+1, 0):], sample{now, links[server]})
		if w.due(servers[server], now) {
			w.member, w.checked, w.checking = servers[server], now, true
			due = append(due, server)
		}
	}
	return due
}

func (w *watched) due(member standing, now time.Time) bool {
	if len(w.samples) < 2 || w.checking {
		return false
	}
	lossy := figures(w.samples[len(w.samples)-2], w.samples[len(w.samples)-1]).Loss >= suspectLoss
	return member != w.member || w.seen != w.problem.Cause || lossy && w.problem.Cause == "" || now.Sub(w.checked) >= checkInterval
}

// check logs a problem when it begins and when it ends.
func (m *LinkMonitor) check(ctx context.Context, server string) {
	found := m.Check(ctx, server).Problem
	if server == m.Network.Server() {
		m.noteOwnAddress(ctx)
	}
	if ctx.Err() != nil || !m.record(server, found) {
		return
	}
	member, _ := m.Members.Topology().Member(server)
	if found.Cause == "" {
		m.Log.Info("a server's cluster address is in order again", "server", server, "name", member.Name)
		return
	}
	m.Log.Warn("a server's cluster address has a problem", "server", server, "name", member.Name,
		"cause", string(found.Cause), "detail", found.Detail)
}

// noteOwnAddress logs when this server's name has come to stand for another address than at its start. That is no
// problem by itself, since gossip goes by server id and the others resolve the name anew.
func (m *LinkMonitor) noteOwnAddress(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	self := m.Members.Topology().Self()
	announced := m.Members.Announced(self.ID)
	all, err := m.Resolve(ctx, self.Cluster)
	if err != nil {
		return // the others report it
	}
	same := func(a *net.UDPAddr) bool { return (&net.UDPAddr{IP: a.IP, Port: a.Port}).String() == announced }
	if changed := !slices.ContainsFunc(all, same); m.changed.Swap(changed) != changed && changed {
		m.Log.Warn("the advertised cluster address has changed since the start: its DNS record was stale then, or is now",
			"host", self.Cluster, "addr", announced, "to", all[0].String())
	}
}

// record reports whether a finding changes the server's problem.
func (m *LinkMonitor) record(server string, found transport.Problem) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	w := m.watched[server]
	if w == nil {
		return false
	}
	changed := found.Cause != w.problem.Cause && (found.Cause == "" || found.Cause == w.seen)
	if w.checking, w.seen = false, found.Cause; changed {
		w.problem = found
	}
	return changed
}
