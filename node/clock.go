package node

import (
	"context"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/wallclock"
	"graticule/replication"
)

const (
	clockOp     = "clock"
	horizonFile = "horizon"
)

// readClock is the machine's wall clock, with the offset that emulates a wrong one.
func (n *Node) readClock() time.Time { return n.local.Host.Now().Add(n.cfg.Archives.ClockOffset) }

func (n *Node) opClock(context.Context, peer.Request) (any, error) {
	return n.local.Clock.Own().UnixNano(), nil
}

// startClock goes on from the horizon of the last run. Without one the clock is taken as it is.
func (n *Node) startClock(group *errgroup.Group, work context.Context) (func(), error) {
	var horizon time.Time
	text, _ := local.ReadDurable(n.local.Path(horizonFile))
	if nanos, err := strconv.ParseInt(text, 10, 64); err == nil {
		horizon = time.Unix(0, nanos)
	}
	n.local.Clock.Start(horizon)
	return background(group, work, func(ctx context.Context) { n.local.Clock.Run(ctx, clocks{n}) }), nil
}

// clocks implements wallclock.Server.
type clocks struct{ n *Node }

func (c clocks) Peers() (up []string, all int, changed <-chan struct{}) {
	up, changed = generations(c).Peers()
	state, _ := c.n.local.Catalog.State()
	return up, max(len(state.Servers)-1, len(up)), changed
}

func (c clocks) Ask(ctx context.Context, server string) (time.Time, error) {
	if m, _ := c.n.local.Members.Topology().Member(server); m.FormatLevel < int(replication.Level4) {
		return time.Time{}, wallclock.ErrRefused
	}
	var nanos int64
	err := c.n.peers.Call(ctx, server, peer.Request{Op: clockOp}, &nanos)
	return time.Unix(0, nanos), err
}

func (c clocks) Reached() time.Time {
	var nanos int64
	state, _ := c.n.local.Catalog.State()
	for _, d := range state.Databases {
		nanos = max(nanos, d.Created)
	}
	for _, r := range c.n.replicas.All() {
		nanos = max(nanos, r.Store.AppliedTime())
	}
	return time.Unix(0, nanos)
}

func (c clocks) Save(horizon time.Time) bool {
	return c.n.local.FormatLevel() >= replication.Level4 && // an older one only delays deletions
		local.WriteDurably(c.n.local.Path(horizonFile), strconv.FormatInt(horizon.UnixNano(), 10)) == nil
}

func (c clocks) Skewed(skew time.Duration, far bool) {
	if far {
		c.n.local.Log.Warn("this server's clock is far from those of the others; check the time synchronization",
			"ahead", skew.Round(time.Millisecond))
	} else {
		c.n.local.Log.Info("this server's clock agrees with those of the others again")
	}
}

var (
	clockSkewDesc  = describe("clock_skew_seconds", "How far this server's clock is ahead of the median of the others'.")
	stampAheadDesc = describe("commit_time_ahead_seconds",
		"How far the time of the replica's last commit is in the future, after a leader whose clock was ahead.", "database")
)

func (n *Node) collectClock(gauge func(*prometheus.Desc, float64, ...string)) {
	gauge(clockSkewDesc, n.local.Clock.Skew().Seconds())
	now := n.local.Clock.Now()
	for _, r := range n.replicas.All() {
		gauge(stampAheadDesc, max(time.Unix(0, r.Store.AppliedTime()).Sub(now), 0).Seconds(), r.Def.Name)
	}
}
