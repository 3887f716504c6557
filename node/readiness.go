package node

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"graticule/internal/diagnosis"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/readiness"
	"graticule/node/internal/replica"
)

// resolveWarnInterval is how often a server repeats that its own name does not resolve.
const resolveWarnInterval = 30 * time.Second

// The steps of the start that wait for something outside the server.
const (
	stepResolve = "resolve the advertised address"
	stepSystem  = "join or bootstrap the system database"
)

// waiting says why the server is not ready. Reading the step orders this after what the earlier steps have set.
func (n *Node) waiting() diagnosis.Waiting {
	step := n.step.Load()
	switch {
	case step == nil:
		return diagnosis.Waiting{For: diagnosis.Stopping}
	case *step == stepResolve:
		return diagnosis.Waiting{For: diagnosis.ForName}
	case *step != stepSystem:
		return diagnosis.Waiting{For: diagnosis.ForStep, Step: *step}
	}
	w := diagnosis.Waiting{For: diagnosis.ForQuorum, Distrust: diagnosis.Distrusts(n.recentLog.Entries(), time.Now())}
	for _, m := range n.local.Members.Topology().Alive() {
		if m.Mode != "SECONDARY" {
			w.Seen++
		}
	}
	if n.system.Forming() {
		w.For, w.Needed = diagnosis.ForServers, n.cfg.FoundingPrimaries
	}
	return w
}

func (n *Node) newVotes() *readiness.Votes {
	return &readiness.Votes{
		View: func() readiness.View {
			state, _ := n.local.Catalog.State()
			return readiness.View{Self: n.local.ID, State: state, Down: n.local.Unavailable(state), Voters: func(id string) []string {
				if g := n.replicas.Group(id); g != nil {
					return g.Voters()
				}
				return nil
			}}
		},
		SystemVoters: func(ctx context.Context) []string {
			var leader replica.Status
			for _, replicas := range n.replicas.Statuses(ctx) {
				if s := replicas[local.SystemGroup]; s.Leader && s.Term > leader.Term {
					leader = s
				}
			}
			return leader.Voters
		},
	}
}

func (n *Node) newQuorum() *readiness.Quorum {
	return &readiness.Quorum{
		Silence: func() (time.Duration, bool) {
			g := n.system.Group()
			if g == nil || !slices.Contains(g.Members(), n.local.ID) {
				return 0, false
			}
			return g.Silence(), true
		},
		Voters: n.system.LeaderCandidates,
		Neighbours: func() (addresses []string) {
			state, _ := n.local.Catalog.State()
			for _, s := range state.Roster() {
				if s.ID != n.local.ID && s.Region == n.cfg.Region {
					addresses = append(addresses, s.HTTP)
				}
			}
			return addresses
		},
		KnowsLeader: func(ctx context.Context, server string) bool {
			var leader string
			err := n.peers.Call(ctx, server, peer.Request{Op: "leader", Database: local.SystemGroup}, &leader)
			return err == nil && leader != ""
		},
	}
}

// drain fails the probes for DrainTime while the server serves as before. Load balancers send no new connections
// after that, so the remaining clients can be moved.
func (n *Node) drain() {
	if n.cfg.DrainTime <= 0 {
		return
	}
	n.local.Log.Info("draining", "for", n.cfg.DrainTime)
	n.http.Drain.Begin()
	time.Sleep(n.cfg.DrainTime)
	ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
	defer cancel()
	var wg sync.WaitGroup
	if n.bolt != nil {
		wg.Go(func() { n.bolt.Dismiss(ctx, shutdownGrace/2) })
	}
	for _, s := range n.httpServers {
		s.SetKeepAlivesEnabled(false) // closes the idle connections
	}
	n.http.Drain.Wait(ctx)
	wg.Wait()
}

// awaitOwnName waits until the advertised cluster address resolves. Its DNS record may be created after the server.
func (n *Node) awaitOwnName(ctx context.Context) error {
	host, _, _ := net.SplitHostPort(n.cfg.Cluster.Advertised) // validated
	var warned time.Time
	for {
		_, err := n.local.Host.ResolveUDP(ctx, n.cfg.Cluster.Advertised)
		if err == nil {
			return nil
		}
		if time.Since(warned) >= resolveWarnInterval {
			warned = time.Now()
			n.local.Log.Warn("waiting for the advertised cluster address to resolve: create its DNS record, "+
				"or correct server.cluster.advertised_address", "host", host, "error", err)
		}
		if !local.Sleep(ctx, time.Second) {
			return context.Cause(ctx)
		}
	}
}
