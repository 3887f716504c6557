package admission

import (
	"cmp"
	"context"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	// A statement is heavy from this much work or memory on.
	heavyWork  = 20 * time.Millisecond
	heavyBytes = 8 << 20

	// stepMax is the most that the time between two checkpoints counts as work. In a longer one the statement was
	// probably blocked or descheduled, which must not make a light statement heavy.
	stepMax = 2 * time.Millisecond
)

// Request describes a statement to the Controller.
type Request struct {
	Database, Text string
	// HoldsLocks means that its transaction may have locks or a reservation, so that it must not wait.
	HoldsLocks bool
	// TakesLocks means that it may wait only before it starts.
	TakesLocks bool
	// Alone claims the whole memory budget.
	Alone    bool
	Observer Observer
}

// Observer hears of a statement's waits.
type Observer interface {
	Queued() (done func(error))
}

type state int

const (
	light   state = iota
	paused        // heavy, and not using a processor as far as is known
	waiting       // for a slot or memory
	running
	done
)

// Ticket follows one statement from Admit to Release. Its methods are safe for concurrent use in between.
type Ticket struct {
	controller *Controller
	ctx        context.Context
	request    Request
	key        uint64 // of the statement's cost
	background bool   // it is no statement, and is never refused

	lastSeen atomic.Int64 // time of the last checkpoint
	work     atomic.Int64 // time spent running
	reviewAt atomic.Int64 // work at which the controller is next consulted
	peak     atomic.Int64 // bytes kept
	heavy    atomic.Bool  // state is not light
	locked   atomic.Bool  // it must not wait once it has started
	released atomic.Bool

	// Guarded by controller.mu.
	state           state
	database        *database
	started         bool // it has had a slot, and so has a claim
	estimate, claim int64
	sliceEnd        time.Duration // in work
	granted         chan struct{}
}

// Admit begins to follow a statement with a zero Ticket. It waits if the statement is known to be heavy, until ctx
// ends. Release must follow, also after an error.
func (t *Ticket) Admit(ctx context.Context, c *Controller, r Request) error {
	t.controller, t.ctx, t.request, t.key = c, ctx, r, c.costs.key(r.Database, r.Text)
	t.reviewAt.Store(int64(heavyWork))
	if r.HoldsLocks || r.TakesLocks {
		t.HoldsLocks()
	}
	bytes, heavy := c.costs.lookup(t.key)
	if r.HoldsLocks || !heavy && !r.Alone {
		return nil
	}
	if r.Alone {
		bytes = max(c.Memory, c.DatabaseMemory)
	}
	c.mu.Lock()
	t.becomeHeavy(bytes)
	return t.wait()
}

func (t *Ticket) becomeHeavy(estimate int64) {
	t.controller.join(t)
	t.estimate = estimate
	t.heavy.Store(true)
	t.reviewAt.Store(0)
}

func (t *Ticket) sliceUsed() bool { return time.Duration(t.work.Load()) >= t.sliceEnd }

func (t *Ticket) idle() bool {
	return t.state == paused && now()-time.Duration(t.lastSeen.Load()) >= idleTimeout
}

// Heavy reports whether the statement takes turns, and so may have waited.
func (t *Ticket) Heavy() bool { return t.heavy.Load() }

// HoldsLocks notes that the statement's transaction may have taken locks since Admit, so that it must no longer wait.
func (t *Ticket) HoldsLocks() { t.locked.Store(true) }

// wait queues a paused ticket until it has a slot. It is called with controller.mu, and releases it.
func (t *Ticket) wait() error {
	c := t.controller
	err := c.enqueue(t)
	granted, queued := t.granted, t.state == waiting
	c.mu.Unlock()
	if !queued {
		return err
	}
	done := t.request.Observer.Queued()
	select {
	case <-granted:
	case <-t.ctx.Done():
		err = context.Cause(t.ctx)
		c.mu.Lock()
		t.pause()
		c.mu.Unlock()
	}
	done(err)
	return err
}

// Checkpoint is called while the statement works, with the bytes that it keeps. It may wait.
func (t *Ticket) Checkpoint(kept int64) error {
	at := now()
	step := at - time.Duration(t.lastSeen.Swap(int64(at)))
	work := t.work.Add(int64(max(min(step, stepMax), 0)))
	if kept > t.peak.Load() {
		t.peak.Store(kept)
	}
	if work < t.reviewAt.Load() && (kept < heavyBytes || t.heavy.Load()) {
		return nil
	}
	t.reviewAt.Store(work + int64(stepMax))
	return t.review()
}

// review updates the claim of a heavy statement, and has it wait if it lacks a slot or others are due.
func (t *Ticket) review() error {
	if t.released.Load() { // a cursor may still run while it is closed
		return nil
	}
	c := t.controller
	c.mu.Lock()
	need := 2 * t.peak.Load() // it may still be growing
	if t.state == light {
		t.becomeHeavy(max(need, c.Memory/int64(2*max(c.Slots, 1))))
	}
	if t.started && t.state != done {
		if t.sliceUsed() && !t.request.Alone { // by now its own figure is better than the estimate
			t.estimate = need
		}
		c.claim(t, max(t.estimate, t.peak.Load()))
	}
	contended, mayWait := c.waiting > 0, !t.locked.Load()
	if t.state == running && t.sliceUsed() && contended {
		c.pause(t)
	}
	switch {
	case t.state != paused:
	case mayWait:
		return t.wait()
	case !t.started || !t.sliceUsed(): // after its slice it runs beside the slots, since nothing can stop it
		c.run(t)
	}
	c.schedule()
	c.mu.Unlock()
	if contended {
		runtime.Gosched() // all processors are busy, and light statements would wait for the runtime's preemption
	}
	return nil
}

// Pause frees the slot while the statement waits for its commit.
func (t *Ticket) Pause() {
	if t.heavy.Load() {
		t.controller.mu.Lock()
		defer t.controller.mu.Unlock()
		t.pause()
	}
}

// AwaitClient is Pause for a statement that has delivered rows. By then its own figure is better than the estimate, and
// the client may take long to ask for more.
func (t *Ticket) AwaitClient() {
	if c := t.controller; t.heavy.Load() {
		c.mu.Lock()
		defer c.mu.Unlock()
		t.pause()
		c.settle(t)
		c.schedule()
	}
}

func (t *Ticket) pause() {
	if t.state == running || t.state == waiting {
		t.controller.pause(t)
		t.controller.schedule()
	}
}

// Crowded reports whether other heavy statements hold memory. One that became heavy as it ran waits with what it
// has taken so far, and has no claim yet.
func (t *Ticket) Crowded() bool {
	c := t.controller
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	others := 0
	for _, d := range c.databases {
		others += d.tickets
	}
	if t.state != light && t.state != done {
		others--
	}
	return others > 0
}

// Release ends the statement; completed tells whether its cost is typical. A zero Ticket may be released.
func (t *Ticket) Release(completed bool) {
	c := t.controller
	if c == nil {
		return
	}
	t.released.Store(true)
	if completed {
		peak := t.peak.Load()
		c.costs.record(t.key, time.Duration(t.work.Load()) >= heavyWork || peak >= heavyBytes, cmp.Or(peak, 1))
	}
	if !t.heavy.Load() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.state != done {
		c.leave(t)
	}
}
