package system

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/transport"
)

// sourceReview is how often a follower looks whether its source keeps up.
const sourceReview = time.Second

// Stalled reports whether the catalog has known of a change for longer than the lag limit without applying it.
func (n *Database) Stalled() bool {
	var behind time.Duration
	if g := n.Group(); g != nil {
		_, behind = g.Lag()
	} else if r := n.feed.Load(); r != nil {
		behind = r.Lag().Behind
	}
	return behind > n.MaxLag()
}

// Current reports whether the catalog has heard from the cluster since the start, and has applied all that it heard of.
func (n *Database) Current() bool {
	if g := n.Group(); g != nil {
		entries, _ := g.Lag()
		return g.CaughtUp() && entries == 0
	}
	r := n.feed.Load()
	return r != nil && r.Lag().Heard && r.Lag().Entries == 0
}

// sources orders the servers that may feed the catalog: one in this region that hears from the leader comes first, and
// those that do not keep up come last.
func (n *Database) sources(ctx context.Context) []string {
	var near, far, behind []string
	for _, id := range n.LeaderCandidates() {
		switch m, _ := n.Members.Topology().Member(id); {
		case local.SaysBehind(m, local.SystemGroup):
			behind = append(behind, id)
		case near == nil && m.Region == n.Config.Region && n.knowsLeader(ctx, id):
			near = append(near, id)
		default:
			far = append(far, id)
		}
	}
	return slices.Concat(near, far, behind)
}

// dialSystem opens a feed of the system database from the first voter that answers.
func (n *Database) dialSystem(ctx context.Context) (net.Conn, error) {
	for _, id := range n.sources(ctx) {
		var votes bool
		if err := n.Peers.Call(ctx, id, peer.Request{Op: "votes"}, &votes); errors.Is(err, catalog.ErrServerDropped) {
			n.Dropped.Store(true)
			return nil, err
		} else if err != nil || !votes {
			continue
		}
		m, ok := n.Members.Topology().Member(id)
		if !ok {
			continue
		}
		if err := n.checkHistory(ctx, id); errors.Is(err, consensus.ErrOverruled) {
			return nil, fmt.Errorf("%w: %w", replication.ErrStopped, err)
		} else if err != nil {
			continue
		}
		c, err := n.Network.DialDedicated(ctx, m.Cluster, id, transport.Feed, []byte(local.SystemGroup))
		if err == nil {
			feed := local.NewFeed(c, id)
			go n.leaveStalledSource(ctx, feed)
			return feed, nil
		}
	}
	return nil, failure.ErrNoAnswer
}

// leaveStalledSource ends a feed whose source does not keep up, once another voter hears from the leader.
func (n *Database) leaveStalledSource(ctx context.Context, feed *local.Feed) {
	better := func(id string) bool { return !n.IsBehind(id, local.SystemGroup) && n.knowsLeader(ctx, id) }
	for local.Sleep(ctx, sourceReview) && feed.Open() {
		if n.IsBehind(feed.Server, local.SystemGroup) && slices.ContainsFunc(n.LeaderCandidates(), better) {
			_ = feed.Close()
		}
	}
}

// knowsLeader reports whether another server hears from the leader of the system database.
func (n *Database) knowsLeader(ctx context.Context, server string) bool {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
	defer cancel()
	var leader string
	err := n.Peers.Call(ctx, server, peer.Request{Op: "leader", Database: local.SystemGroup}, &leader)
	return err == nil && leader != ""
}
