package replica

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication/consensus"
	"graticule/transport"
)

const (
	// feedReview is how often a secondary that is not fed by the nearest primary
	// looks whether it can be.
	feedReview = time.Second
	// feedSilence is how long a primary that knows of no leader goes on feeding.
	feedSilence = 3 * time.Second
	// probeRTTMax bounds the round trip that a probe allows for: the estimate still holds a recent stall of the source.
	probeRTTMax = 500 * time.Millisecond
	// rttNoise is how much nearer a source must be, beside a fifth of the round trip, for a feed to move there.
	rttNoise = 5 * time.Millisecond
)

func probeTimeout(rtt time.Duration) time.Duration { return leadsTimeout + 2*min(rtt, probeRTTMax) }

// feedSource is a server that could feed a secondary.
type feedSource struct {
	id      string
	near    bool // in the secondary's region
	rtt     time.Duration
	touches bool // it knows a leader, so it hears of new commits
	behind  bool // it says that it does not keep up
	relay   bool // it is a secondary
}

// suits reports whether the source receives and applies new commits.
func (s feedSource) suits() bool { return s.touches && !s.behind }

// orderSources puts the primary to be fed by first. The nearest one of those that
// hear from the leader shows a commit as soon as the leader itself could, since
// commits are on their way to it anyway, and far links carry them once.
func orderSources(all []feedSource) {
	rank := func(s feedSource) int {
		r := 0
		if s.behind {
			r += 2
		}
		if !s.touches {
			r += 4
		}
		if !s.near {
			r++
		}
		return r
	}
	slices.SortStableFunc(all, func(a, b feedSource) int {
		if d := rank(a) - rank(b); d != 0 {
			return d
		}
		return int(a.rtt - b.rtt)
	})
}

// worthMoving reports whether the first of the ordered sources suits clearly better than the present one.
func worthMoving(all []feedSource, present string) bool {
	if len(all) == 0 || !all[0].suits() {
		return false
	}
	i := slices.IndexFunc(all, func(s feedSource) bool { return s.id == present })
	return i < 0 || !all[i].suits() || all[i].near != all[0].near || all[0].rtt+rttNoise < all[i].rtt*4/5
}

// feedSources asks the primaries that are alive whether they know a leader.
func (d *Replica) feedSources(ctx context.Context, def *catalog.Database) []feedSource {
	t := d.n.Members.Topology()
	var mu sync.Mutex
	var all []feedSource
	var asked sync.WaitGroup
	for _, v := range def.Voters {
		m, ok := t.Member(v)
		if !ok {
			continue
		}
		s := feedSource{id: v, near: m.Region == d.n.Config.Region, behind: IsBehind(m, def.ID)}
		s.rtt, _ = t.RTT(d.n.ID, v)
		asked.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, probeTimeout(s.rtt))
			defer cancel()
			var leader string
			s.touches = d.n.Peers.Call(ctx, v, peer.Request{Op: "leader", Database: def.ID}, &leader) == nil && leader != ""
			mu.Lock()
			defer mu.Unlock()
			all = append(all, s)
		})
	}
	asked.Wait()
	slices.SortFunc(all, func(a, b feedSource) int { return slices.Index(def.Voters, a.id) - slices.Index(def.Voters, b.id) })
	orderSources(all)
	return all
}

// dialFeed opens a feed from the primary that suits best, or from any other.
func (d *Replica) dialFeed(ctx context.Context) (net.Conn, error) {
	if err := d.halt.pass(ctx); err != nil {
		return nil, err
	}
	s, _ := d.n.Catalog.State()
	def := s.Database(d.Def.Name)
	if def == nil {
		return nil, failure.ErrNoAnswer
	}
	var last error = failure.ErrNoAnswer
	sources := d.withRelay(ctx, d.feedSources(ctx, def))
	hint := d.n.Path("databases", d.Def.ID, "source")
	if d.Feed.Interrupted() {
		preferLastSource(sources, hint)
	}
	for i, source := range sources {
		m, ok := d.n.Members.Topology().Member(source.id)
		if !ok {
			continue
		}
		dial, cancel := context.WithTimeout(ctx, peer.CallTimeout)
		c, err := d.n.Network.DialDedicated(dial, m.Cluster, source.id, transport.Feed, []byte(d.Def.ID))
		cancel()
		if err != nil {
			last = err
			continue
		}
		level := slog.LevelInfo
		if d.from == source.id { // it was cut off, or knew of no leader, and is asked again and again
			level = slog.LevelDebug
		} else {
			_ = os.WriteFile(hint, []byte(source.id), 0o600) // without it a store copy may start over, no more
		}
		d.from = source.id
		d.n.Log.Log(ctx, level, "fed by", "database", d.Def.Name, "server", m.Name, "region", m.Region, "choice", i+1)
		watched := local.NewFeed(c, source.id)
		d.source.Store(watched)
		d.halt.fed(watched)
		if !source.relay {
			d.upstream.Store(watched)
		}
		go d.reviewFeed(ctx, def, source.id, watched)
		go d.probeAfterElections(ctx, watched)
		own := d.Store.History()
		d.wg.Go(func() { d.checkHistory(ctx, own, watched.Done()) })
		return watched, nil
	}
	return nil, last
}

// preferLastSource moves the source named in a file to the front, if it can feed. Any other has different files, so an
// interrupted store copy would start over.
func preferLastSource(sources []feedSource, file string) {
	last, _ := os.ReadFile(file)
	if i := slices.IndexFunc(sources, func(s feedSource) bool { return s.id == string(last) && s.suits() }); i > 0 {
		sources[0], sources[i] = sources[i], sources[0]
	}
}

// reviewFeed ends a feed once another primary suits better; the next one comes
// from that, and goes on where this one ended. Nobody is asked while the feed
// comes from the own region and keeps up: such a source ends it when it is cut off.
func (d *Replica) reviewFeed(ctx context.Context, def *catalog.Database, source string, c *local.Feed) {
	tick := time.NewTicker(feedReview)
	defer tick.Stop()
	for {
		select {
		case <-c.Done():
			return
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		m, ok := d.n.Members.Topology().Member(source)
		if (ok && m.Region == d.n.Config.Region || d.Copying().Active) && !IsBehind(m, def.ID) {
			continue
		}
		def = d.Placement()
		if relay, _ := d.findRelay(ctx); relay != "" && relay < d.n.ID {
			c.Close()
			return
		}
		if worthMoving(d.feedSources(ctx, def), source) {
			c.Close()
			return
		}
	}
}

// probeAfterElections ends a feed whose source does not answer when this server learns of another leader. An election
// is the first sign that the source has died, seconds before the feed's own timeout.
func (d *Replica) probeAfterElections(ctx context.Context, c *local.Feed) {
	for news, leader := d.leaderNews(), d.leaderHere(); ; {
		select {
		case <-c.Done():
			return
		case <-ctx.Done():
			return
		case <-news:
		}
		before := leader
		// The leader is "" if a failed call has already made this server forget it.
		news, leader = d.leaderNews(), d.leaderHere()
		if leader == c.Server || leader != "" && leader == before || d.Copying().Active { // a copy delays answers
			continue
		}
		rtt, _ := d.n.Members.Topology().RTT(d.n.ID, c.Server)
		probe, cancel := context.WithTimeout(ctx, probeTimeout(rtt))
		err := d.n.Peers.Call(probe, c.Server, peer.Request{Op: "leader", Database: d.Def.ID}, new(string))
		if cancel(); errors.Is(err, failure.ErrNoAnswer) && !d.Copying().Active {
			_ = c.Close() // it is given up
			return
		}
	}
}

// endSilentFeed ends what this server feeds once it has known no leader for long:
// it is cut off or alone, and another primary may know more.
func endSilentFeed(ctx context.Context, g *consensus.Group, end func()) {
	tick := time.NewTicker(feedSilence / 3)
	defer tick.Stop()
	heard := time.Now()
	for {
		if _, ok := g.Leader(); ok {
			heard = time.Now()
		} else if time.Since(heard) > feedSilence {
			end()
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
