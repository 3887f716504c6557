package readiness

import (
	"context"
	"sync/atomic"
	"time"
)

const drainPoll = 10 * time.Millisecond

// Drain is the state of a server that fails its probes and still serves. The zero value is not draining.
type Drain struct {
	begun    atomic.Bool
	requests atomic.Int64
}

// Begin makes the probes fail from now on.
func (d *Drain) Begin() { d.begun.Store(true) }

// Begun reports whether the server is draining.
func (d *Drain) Begun() bool { return d.begun.Load() }

// Enter counts a request as running until Leave.
func (d *Drain) Enter() { d.requests.Add(1) }

// Leave ends what Enter began.
func (d *Drain) Leave() { d.requests.Add(-1) }

// Wait returns once no request runs, or ctx ends.
func (d *Drain) Wait(ctx context.Context) {
	for d.requests.Load() > 0 {
		select {
		case <-ctx.Done():
			return
		case <-time.After(drainPoll):
		}
	}
}
