package wallclock

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const year = 365 * 24 * time.Hour

func TestJudge(t *testing.T) {
	for name, c := range map[string]struct {
		peers []time.Duration
		floor time.Duration
		want  verdict
	}{
		"alone":                 {nil, 0, verdict{}},
		"close":                 {[]time.Duration{time.Second, 2 * time.Second}, 0, verdict{0, true, -time.Second}},
		"one peer is wrong":     {[]time.Duration{year, 0}, 0, verdict{0, true, 0}},
		"ahead of two":          {[]time.Duration{-year, -year}, -year, verdict{-year, true, year}},
		"behind two":            {[]time.Duration{year, year}, year, verdict{year, true, -year}},
		"ahead of one":          {[]time.Duration{-year}, -year, verdict{-year, false, year}},
		"the only peer is late": {[]time.Duration{year}, -time.Minute, verdict{0, false, -year}},
		"it is before a commit": {[]time.Duration{-year}, -time.Minute, verdict{0, false, year}},
		"behind a commit":       {[]time.Duration{year}, year, verdict{year, false, -year}},
	} {
		if got := judge(c.peers, c.floor); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// rightPeers all have the right time.
type rightPeers struct {
	ids   []string
	saved time.Time
}

func (p *rightPeers) Peers() ([]string, int, <-chan struct{})      { return p.ids, len(p.ids), nil }
func (*rightPeers) Ask(context.Context, string) (time.Time, error) { return time.Now(), nil }
func (*rightPeers) Reached() time.Time                             { return time.Time{} }
func (p *rightPeers) Save(horizon time.Time) bool                  { p.saved = horizon; return true }
func (*rightPeers) Skewed(time.Duration, bool)                     {}

// run starts a clock with an offset, and returns what stops it.
func run(t *testing.T, p *rightPeers, offset *atomic.Int64) (*Clock, func()) {
	c := &Clock{Read: func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }}
	c.Start(p.saved)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); c.Run(ctx, p) }()
	c.AwaitCompared(ctx)
	synctest.Wait()
	return c, func() { cancel(); <-done }
}

func TestPeersOutvoteAJumpAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var offset atomic.Int64
		offset.Store(int64(year))
		c, stop := run(t, &rightPeers{ids: []string{"a", "b"}}, &offset)
		defer stop()
		for _, jump := range []time.Duration{year, -year, 0, time.Minute} {
			offset.Store(int64(jump))
			if now := time.Now(); !c.Now().Equal(now) || !c.Horizon().Equal(now) || c.Skew() != jump {
				t.Errorf("off by %v: now %v, horizon %v, skew %v", jump, c.Now(), c.Horizon(), c.Skew())
			}
			time.Sleep(time.Second)
		}
	})
}

func TestSingleServerAgesNothingByAJump(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var offset atomic.Int64
		alone := &rightPeers{}
		_, stop := run(t, alone, &offset)
		stop()
		offset.Store(int64(year))
		for range 2 { // a restart does not make the jump true
			c, stop := run(t, alone, &offset)
			time.Sleep(time.Hour)
			if ahead := time.Until(c.Horizon()); ahead > 2*(time.Hour+compareInterval) {
				t.Errorf("the horizon is %v ahead", ahead)
			}
			stop()
		}
		offset.Store(0)
		time.Sleep(5 * time.Hour) // the server is down
		c, stop := run(t, alone, &offset)
		defer stop()
		time.Sleep(3 * time.Hour)
		if !c.Horizon().Equal(time.Now()) {
			t.Errorf("the horizon is still %v behind", time.Since(c.Horizon()))
		}
	})
}
