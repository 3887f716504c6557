package scrub

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// Each case scrubs for an hour on a simulated clock. A read has 256 KiB and takes cost.
func TestPace(t *testing.T) {
	const readBytes = 256 << 10
	for name, c := range map[string]struct {
		cfg         Config
		cost        time.Duration
		reads       int // of one pass
		least, most int // reads in the hour
	}{
		"the rate limits a fast disk":        {Config{}, 100 * time.Microsecond, 1 << 30, 3500 * 32, 3600 * 32},
		"a configured rate":                  {Config{Rate: 1 << 20}, 100 * time.Microsecond, 1 << 30, 3500 * 4, 3600 * 4},
		"a slow disk is used 2% of the time": {Config{}, 20 * time.Millisecond, 1 << 30, 3500, 3600},
		"small data waits for the interval":  {Config{}, time.Millisecond, 10, 120, 120},
		"disabled":                           {Config{Disabled: true}, time.Millisecond, 10, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			target := func(ctx context.Context, pace Pace) {
				for range c.reads {
					if time.Sleep(c.cost); pace(ctx, readBytes) != nil {
						return
					}
				}
			}
			total := 0
			Run(ctx, c.cfg, func() []Target { return []Target{target} }, func(bytes int) { total += bytes })
			if reads := total / readBytes; reads < c.least || reads > c.most {
				t.Errorf("%s: %d reads, want %d to %d", name, reads, c.least, c.most)
			}
		})
	}
}
