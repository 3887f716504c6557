package admission

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const mib = 1 << 20

// statement is a simulated one, in virtual time.
type statement struct {
	Request
	work  time.Duration
	bytes int64

	ticket Ticket
	waited time.Duration
	err    error
}

func (s *statement) Queued() func(error) {
	began := time.Now()
	return func(error) { s.waited += time.Since(began) }
}

func (s *statement) start(ctx context.Context, c *Controller) {
	s.Observer = s
	s.err = s.ticket.Admit(ctx, c, s.Request)
	for spent := time.Duration(0); spent < s.work && s.err == nil; spent += time.Millisecond {
		time.Sleep(time.Millisecond)
		s.err = s.ticket.Checkpoint(s.bytes)
	}
}

func (s *statement) run(ctx context.Context, c *Controller) *statement {
	s.start(ctx, c)
	s.ticket.Release(s.err == nil)
	return s
}

func heavy(database string) *statement {
	return &statement{Request: Request{Database: database, Text: "heavy"}, work: 100 * time.Millisecond, bytes: 10 * mib}
}

// simulate runs a test with a controller that knows the statements of heavy("a"), and checks that nothing is left.
func simulate(t *testing.T, c *Controller, test func(t *testing.T, clients *sync.WaitGroup)) {
	synctest.Test(t, func(t *testing.T) {
		for range heavyStreak {
			heavy("a").run(t.Context(), c)
		}
		var clients sync.WaitGroup
		test(t, &clients)
		clients.Wait()
		time.Sleep(leaseTimeout)
		c.mu.Lock()
		defer c.mu.Unlock()
		if len(c.databases)+len(c.running)+len(c.started)+c.waiting > 0 || c.claimed != 0 || c.timer != nil {
			t.Errorf("left: %d databases, %d running, %d waiting, %d bytes", len(c.databases), len(c.running), c.waiting, c.claimed)
		}
	})
}

func TestSlotsAndMemoryBoundTheRate(t *testing.T) {
	for name, c := range map[string]*Controller{
		"slots": {Slots: 2}, "memory": {Slots: 8, Memory: 25 * mib}, "memory of the database": {Slots: 8, DatabaseMemory: 25 * mib},
	} {
		simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
			began := time.Now()
			for range 20 {
				clients.Go(func() { heavy("a").run(t.Context(), c) })
			}
			if clients.Wait(); time.Since(began) != time.Second {
				t.Errorf("%s: 20 statements of 100 ms, two at a time, took %v", name, time.Since(began))
			}
		})
	}
}

func TestOthersDoNotWaitForABusyDatabase(t *testing.T) {
	c := &Controller{Slots: 2}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		for range 64 {
			clients.Go(func() { heavy("a").run(t.Context(), c) })
		}
		synctest.Wait()
		light := statement{Request: Request{Database: "a", Text: "light"}, work: heavyWork / 2}
		if light.run(t.Context(), c); light.waited > 0 {
			t.Errorf("a light statement waited %v", light.waited)
		}
		if other := heavy("b").run(t.Context(), c); other.waited == 0 || other.waited > other.work {
			t.Errorf("a heavy statement of another database waited %v", other.waited)
		}
	})
}

func TestNoHolderKeepsOthersWaiting(t *testing.T) {
	for name, test := range map[string]struct {
		holder *statement
		most   time.Duration
	}{
		"long":            {&statement{work: 10 * time.Second, bytes: mib}, timeSlice},
		"long with locks": {&statement{Request: Request{HoldsLocks: true}, work: 10 * time.Second, bytes: mib}, timeSlice},
		"blocked":         {&statement{work: 50 * time.Millisecond, bytes: mib}, 2 * leaseTimeout},
		"with all memory": {&statement{work: 50 * time.Millisecond, bytes: 100 * mib}, memoryTimeout + 2*leaseTimeout},
	} {
		c := &Controller{Slots: 1, Memory: 100 * mib}
		simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
			clients.Go(func() { test.holder.start(t.Context(), c) })
			time.Sleep(40 * time.Millisecond)
			if s := heavy("a").run(t.Context(), c); s.waited == 0 || s.waited > test.most {
				t.Errorf("%s: waited %v, want at most %v", name, s.waited, test.most)
			}
			clients.Wait()
			test.holder.ticket.Release(false)
		})
	}
}

func TestLockHoldersNeverWait(t *testing.T) {
	c := &Controller{Slots: 1}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		for range 10 {
			clients.Go(func() { heavy("a").run(t.Context(), c) })
		}
		synctest.Wait()
		for _, r := range []Request{{Database: "a", Text: "heavy", HoldsLocks: true}, {Database: "a", Text: "new", TakesLocks: true}} {
			if s := (&statement{Request: r, work: 2 * timeSlice}).run(t.Context(), c); s.waited > 0 {
				t.Errorf("%+v waited %v", r, s.waited)
			}
		}
	})
}

func TestAFullQueueRefusesAndWaitersCanBeTerminated(t *testing.T) {
	c := &Controller{Slots: 1}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		ctx, terminate := context.WithCancel(t.Context())
		var terminated atomic.Int64
		for range QueueMax + 1 {
			clients.Go(func() {
				if errors.Is(heavy("a").run(ctx, c).err, context.Canceled) {
					terminated.Add(1)
				}
			})
		}
		synctest.Wait()
		if err := heavy("a").run(ctx, c).err; err == nil || !strings.Contains(err.Error(), "overloaded") {
			t.Errorf("with %d waiting: %v", c.Waiting()["a"], err)
		}
		terminate()
		if synctest.Wait(); terminated.Load() != QueueMax {
			t.Errorf("%d of %d waiting statements have ended", terminated.Load(), QueueMax)
		}
	})
}

func TestOneLightRunClearsAStatement(t *testing.T) {
	c := &Controller{Slots: 1}
	simulate(t, c, func(t *testing.T, _ *sync.WaitGroup) {
		s := (&statement{Request: heavy("a").Request}).run(t.Context(), c)
		if _, known := c.costs.lookup(s.ticket.key); known || !s.ticket.heavy.Load() {
			t.Errorf("admitted as heavy: %v; still known as heavy: %v", s.ticket.heavy.Load(), known)
		}
	})
}

func TestOpenResultsDoNotThrottleOthers(t *testing.T) {
	for name, test := range map[string]struct {
		holders   int
		bytes     int64
		delivered bool
		most      time.Duration
	}{
		"between fetches":     {4, mib, true, 0},
		"blocked on a socket": {4, mib, false, idleTimeout + leaseTimeout},
		"with much memory":    {1, 120 * mib, true, idleTimeout + leaseTimeout},
	} {
		c := &Controller{Slots: 2, Memory: 100 * mib}
		simulate(t, c, func(t *testing.T, _ *sync.WaitGroup) {
			for range test.holders {
				s := &statement{work: 2 * heavyWork, bytes: test.bytes}
				defer s.ticket.Release(false)
				if s.start(t.Context(), c); test.delivered {
					s.ticket.AwaitClient()
				}
			}
			var waited time.Duration
			for range 5 {
				waited += heavy("a").run(t.Context(), c).waited
			}
			if waited > test.most {
				t.Errorf("%s: waited %v, want at most %v", name, waited, test.most)
			}
		})
	}
}

func TestLeaversDoNotExtendTheWaitForMemory(t *testing.T) {
	c := &Controller{Slots: 2, Memory: 100 * mib}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		holder := &statement{work: 2 * heavyWork, bytes: 200 * mib}
		holder.start(t.Context(), c)
		defer holder.ticket.Release(false)
		first := heavy("a")
		clients.Go(func() { first.run(t.Context(), c) })
		synctest.Wait()
		for range 10 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			heavy("a").run(ctx, c)
			cancel()
		}
		if clients.Wait(); first.waited > memoryTimeout+leaseTimeout {
			t.Errorf("waited %v", first.waited)
		}
	})
}

func TestAReadStopsWaitingOnceItsTransactionHasLocks(t *testing.T) {
	c := &Controller{Slots: 1}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		read := heavy("a")
		read.start(t.Context(), c)
		defer read.ticket.Release(true)
		read.ticket.AwaitClient()
		clients.Go(func() { heavy("a").run(t.Context(), c) })
		time.Sleep(2 * stepMax)
		read.ticket.HoldsLocks()
		if err := read.ticket.Checkpoint(mib); err != nil || read.waited > 0 {
			t.Errorf("waited %v, error %v", read.waited, err)
		}
	})
}
