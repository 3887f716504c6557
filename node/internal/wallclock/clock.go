package wallclock

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	compareInterval = 30 * time.Second
	// retryInterval is the first pause before a peer that has not answered is asked again. It doubles.
	retryInterval = 100 * time.Millisecond
	// askTimeout also bounds the error of a reading, which is half the round trip.
	askTimeout = 2 * time.Second
	// startTimeout is how long a server that starts waits for the clocks of the others.
	startTimeout = 2 * time.Second
	// jumpMin is the least change of the own clock against the timers that has it judged anew.
	jumpMin = time.Second
)

// ErrRefused means that a peer was reached and does not tell its time, like one of an earlier release.
var ErrRefused = errors.New("the server does not compare clocks")

// Server is what a Clock needs from the server it belongs to.
type Server interface {
	// Peers returns the other servers that are up, how many there are with those that are down, and a channel that is
	// closed when the former may have changed.
	Peers() (up []string, all int, changed <-chan struct{})
	// Ask returns Clock.Own of a peer.
	Ask(ctx context.Context, peer string) (time.Time, error)
	// Reached returns the time of the newest commit on this server.
	Reached() time.Time
	// Save stores the result of Horizon for the next start, and reports whether it could.
	Save(horizon time.Time) bool
	// Skewed is called when this server's clock begins or ceases to be far from its peers'.
	Skewed(skew time.Duration, far bool)
}

// Clock is a server's wall clock. The zero value reads that of the machine and compares it with none.
type Clock struct {
	// Read is the machine's clock; nil means time.Now. It is set before first use.
	Read func() time.Time

	judged atomic.Pointer[judgement]

	mu       sync.Mutex
	readings map[string]reading
	floor    time.Time
	horizon  reading
	compared chan struct{} // closed when stamps need not wait any longer
}

// reading is what a wall clock showed at an instant of the monotonic one. Its zero value stands for a refusal.
type reading struct{ wall, at time.Time }

func (r reading) projected(at time.Time) time.Time { return r.wall.Add(at.Sub(r.at)) }

// judgement holds for as long as the own clock does not jump.
type judgement struct {
	verdict
	own reading
}

// Own returns the time by this server's clock alone.
func (c *Clock) Own() time.Time {
	if c.Read == nil {
		return time.Now().Round(0)
	}
	return c.Read().Round(0)
}

// Now returns the time for a stamp.
func (c *Clock) Now() time.Time {
	own, v := c.read()
	return own.Add(v.offset)
}

// Skew returns how far this server's clock is ahead of its peers'.
func (c *Clock) Skew() time.Duration {
	_, v := c.read()
	return v.skew
}

func (c *Clock) read() (time.Time, verdict) {
	own, j := reading{c.Own(), time.Now()}, c.judged.Load()
	if j == nil || own.wall.Sub(j.own.projected(own.at)).Abs() >= jumpMin {
		j = c.judge(own)
	}
	return own.wall, j.verdict
}

func (c *Clock) judge(own reading) *judgement {
	c.mu.Lock()
	defer c.mu.Unlock()
	var offsets []time.Duration
	for _, r := range c.readings {
		if !r.at.IsZero() {
			offsets = append(offsets, r.projected(own.at).Sub(own.wall))
		}
	}
	j := &judgement{judge(offsets, c.floor.Sub(own.wall)), own}
	c.judged.Store(j)
	return j
}

// Horizon returns the time by which ages are measured before something is deleted. It is never after Now.
func (c *Clock) Horizon() time.Time {
	own, v := c.read()
	now := reading{own.Add(v.offset), time.Now()}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.horizon.at.IsZero() {
		c.horizon = now
	}
	// A clock that is behind must not pull the horizon back for good.
	reach := c.horizon.wall.Add(2 * now.at.Sub(c.horizon.at))
	switch {
	case v.agreed:
		c.horizon = now
	case reach.Before(now.wall):
		c.horizon = reading{reach, now.at}
		return reach
	case now.wall.After(c.horizon.wall):
		c.horizon = now
	default:
		c.horizon.at = now.at
	}
	return now.wall
}

// Start precedes Run. horizon is what was saved last; zero if nothing was. A crash has lost one interval of it.
func (c *Clock) Start(horizon time.Time) {
	if horizon.IsZero() {
		horizon = c.Own()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.horizon, c.readings, c.compared = reading{horizon.Add(compareInterval), time.Now()}, map[string]reading{}, make(chan struct{})
}

// AwaitCompared waits, just after the start, until enough other clocks are known to confirm or outvote this one.
func (c *Clock) AwaitCompared(ctx context.Context) {
	if c.compared != nil {
		select {
		case <-c.compared:
		case <-ctx.Done():
		}
	}
}

// Run compares the clocks until ctx ends.
func (c *Clock) Run(ctx context.Context, s Server) {
	release := sync.OnceFunc(func() { close(c.compared) })
	defer release()
	defer time.AfterFunc(startTimeout, release).Stop()
	var asked time.Time
	defer func() { s.Save(c.Horizon()) }()
	for retry, far, saved := retryInterval, false, false; ; {
		up, all, changed := s.Peers()
		again := time.Since(asked) >= compareInterval
		if again {
			asked = time.Now()
		}
		known := c.compare(ctx, s, up, again, func(known int) {
			if _, v := c.read(); v.agreed || known >= min(all, 2) {
				release()
			}
		})
		if skew := c.Skew(); far != (skew.Abs() > Tolerance) {
			far = !far
			s.Skewed(skew, far)
		}
		if again || !saved {
			saved = s.Save(c.Horizon())
		}
		pause := compareInterval - time.Since(asked)
		if known < len(up) || !saved {
			pause, retry = min(pause, retry), min(2*retry, compareInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
			retry = retryInterval
		case <-time.After(pause):
		}
	}
}

// compare asks the peers that are new, or all again, and returns how many are known. It tells progress that number too.
func (c *Clock) compare(ctx context.Context, s Server, up []string, again bool, progress func(known int)) int {
	floor := s.Reached()
	update := func(change func()) int {
		c.mu.Lock()
		change()
		known := len(c.readings)
		c.mu.Unlock()
		c.judge(reading{c.Own(), time.Now()})
		progress(known)
		return known
	}
	var wanted []string
	update(func() {
		wanted = slices.DeleteFunc(slices.Clone(up), func(id string) bool { _, known := c.readings[id]; return known && !again })
		c.floor = floor
		maps.DeleteFunc(c.readings, func(id string, _ reading) bool { return !slices.Contains(up, id) })
	})
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var questions sync.WaitGroup
	for _, id := range wanted {
		questions.Go(func() {
			began := time.Now()
			switch wall, err := s.Ask(ctx, id); {
			case err == nil:
				r := reading{wall, began.Add(time.Since(began) / 2)}
				update(func() { c.readings[id] = r })
			case errors.Is(err, ErrRefused):
				update(func() { c.readings[id] = reading{} })
			}
		})
	}
	questions.Wait()
	return update(func() {})
}
