package exec

import (
	"iter"
	"sync"

	"graticule/cypher/internal/eval"
)

// sparesMax is how many coroutines wait for the next run; more are let go.
const sparesMax = 64

// spares are a server's coroutines that wait. A stack that has grown is what makes one worth keeping: a run on a new
// stack spends a fifth of a point read's time on growing it.
type spares struct {
	mu     sync.Mutex
	top    *coroutine
	count  int
	closed bool
}

// take returns nil if none waits.
func (s *spares) take() *coroutine {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.top
	if c != nil {
		s.top, s.count = c.below, s.count-1
	}
	return c
}

// keep reports whether there was room.
func (s *spares) keep(c *coroutine) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.count == sparesMax {
		return false
	}
	c.below, s.top, s.count = s.top, c, s.count+1
	return true
}

// Close ends the goroutines that wait for the next statement.
func (w *Workers) Close() {
	w.spares.mu.Lock()
	w.spares.closed = true
	w.spares.mu.Unlock()
	for c := w.spares.take(); c != nil; c = w.spares.take() {
		c.stop()
	}
}

// coroutine carries out one run after the other, stopping when it has some rows.
type coroutine struct {
	resume func() (*resultRows, bool)
	stop   func()
	owner  *Workers   // keeps it between runs; may be nil
	below  *coroutine // in spares

	work    func(push func(*resultRows) error) error
	closing bool // the run at hand is to end at its next rows
	ended   bool // the run at hand has ended, with err
	err     error
}

// errClosed unwinds a run whose result was closed.
var errClosed error = &eval.Enough{}

// startCoroutine gives a coroutine for work, which begins with the first call of next.
func startCoroutine(owner *Workers, work func(push func(*resultRows) error) error) *coroutine {
	var c *coroutine
	if owner != nil {
		c = owner.spares.take()
	}
	if c == nil {
		c = &coroutine{owner: owner}
		c.resume, c.stop = iter.Pull(c.carryOut)
	}
	c.work, c.closing, c.ended, c.err = work, false, false, nil
	return c
}

// carryOut is what runs on the coroutine.
func (c *coroutine) carryOut(yield func(*resultRows) bool) {
	push := func(rows *resultRows) error {
		if c.closing || !yield(rows) || c.closing {
			return errClosed
		}
		return nil
	}
	for {
		c.err = c.work(push)
		c.ended = true
		if !yield(nil) {
			return
		}
	}
}

// next gives the next rows; ok=false means that the run has ended, with err, and
// that the coroutine is no longer the caller's. A panic of the run goes through.
func (c *coroutine) next() (rows *resultRows, err error, ok bool) {
	rows, alive := c.resume()
	if alive && !c.ended {
		return rows, nil, true
	}
	if err = c.err; err == errClosed {
		err = nil
	}
	if c.work, c.err = nil, nil; alive {
		c.release()
	}
	return nil, err, false
}

// close ends a run that has not ended.
func (c *coroutine) close() {
	c.closing = true
	for ok := true; ok; {
		_, _, ok = c.next()
	}
}

func (c *coroutine) release() {
	if c.owner == nil || !c.owner.spares.keep(c) {
		c.stop()
	}
}
