package scrub

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"
)

const (
	defaultRate     = 8 << 20
	defaultInterval = 5 * time.Minute

	// startDelay keeps the first pass out of the way of a server that is catching up.
	startDelay = 30 * time.Second
	// duty limits reading and verifying to one part in this many of the time, so a slow disk or a busy processor slows
	// the scrub rather than the clients.
	duty = 50
	// sleepMin is the shortest pause worth a wakeup.
	sleepMin = 100 * time.Millisecond
)

// Config sets the pace. The zero value is the default.
type Config struct {
	Disabled bool
	Rate     int64         // bytes a second at most; default 8 MiB
	Interval time.Duration // least time from the start of one pass to the next; default 5 minutes
}

// Pace is called after each read with its size. It blocks to keep the pace, and fails only when ctx ends.
type Pace = func(ctx context.Context, bytes int) error

// A Target reads and verifies one replica. It deals with what it finds.
type Target func(ctx context.Context, pace Pace)

// Run scrubs the targets again and again until ctx ends. It tells read of the bytes.
func Run(ctx context.Context, cfg Config, targets func() []Target, read func(bytes int)) {
	if cfg.Disabled {
		return
	}
	interval := cmp.Or(cfg.Interval, defaultInterval)
	p := pacer{rate: cmp.Or(cfg.Rate, defaultRate), read: read}
	for wait := min(startDelay, interval); sleep(ctx, wait); {
		began, all := time.Now(), targets()
		// In a fixed order, a server that restarts often would never reach the last ones.
		rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		for _, target := range all {
			p.resumed = time.Now()
			target(ctx, p.pace)
			_ = p.pace(ctx, 0) // for the work after the last read; the next sleep notices the end of ctx
		}
		wait = interval - time.Since(began)
	}
}

// pause returns how long to rest after being busy with some bytes.
func pause(bytes int, busy time.Duration, rate int64) time.Duration {
	return max(time.Duration(float64(bytes)/float64(rate)*float64(time.Second))-busy, busy*(duty-1))
}

// busyMax bounds the time that one read is taken to have cost, in case the whole process stood still.
const busyMax = time.Second

type pacer struct {
	rate    int64
	read    func(bytes int)
	resumed time.Time
	owed    time.Duration
}

func (p *pacer) pace(ctx context.Context, bytes int) error {
	p.read(bytes)
	if p.owed += pause(bytes, min(time.Since(p.resumed), busyMax), p.rate); p.owed >= sleepMin {
		sleep(ctx, p.owed)
		p.owed = 0
	}
	p.resumed = time.Now()
	return context.Cause(ctx)
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
