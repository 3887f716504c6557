package paged

import (
	"context"
	"math/bits"
	"runtime"
	"sync"
	"time"
)

// A Shrinker is a Device that can give space back.
type Shrinker interface {
	// Punch frees a range, which then reads as anything. The length of the device stays.
	Punch(offset, length int64) error
	Truncate(size int64) error
}

// Usage divides the bytes that a file takes on its device.
type Usage struct {
	Live  int64 // pages that the garbage collector has not found unreachable
	Held  int64 // other pages of the last manifest, which the next one frees
	Loose int64 // free, and what Trim gives back
}

// Usage returns the current figures, in time proportional to the size of the file.
func (f *File) Usage() Usage {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := &f.space
	var held, loose int
	for i := range (s.end + 63) / 64 {
		held += bits.OnesCount64(s.durable.word(i) &^ s.live.word(i))
		loose += bits.OnesCount64(s.loose(i))
	}
	return Usage{s.used * blockSize, int64(held) * blockSize, int64(loose) * blockSize}
}

const (
	churnBlocks = 1 << 20 / blockSize
	punchBlocks = 64 << 20 / blockSize // at once, which Seal waits for

	// A file may grow by garbageShare of its live blocks, and at least garbageBlocks, between two garbage collections.
	garbageShare  = 4
	garbageBlocks = 4 << 20 / blockSize

	collectDuty       = 8 // forced collections run at most one part in this many of the time
	urgentCollectDuty = 2 // the same, for a file that has grown by several times its allowance
)

// churned counts blocks that were claimed or freed. The caller holds mu.
func (f *File) churned(n int64) {
	if f.space.churn += n; f.space.churn >= max(churnBlocks, f.space.used/64) {
		f.signalChurn()
	}
}

// PollChurn signals Churn if much was freed. Freeing does not, because it runs on the runtime's goroutine for cleanups,
// which may not touch a channel of a simulated server.
func (f *File) PollChurn() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.churned(0)
}

func (f *File) signalChurn() {
	f.space.churn = 0
	select {
	case f.cfg.Churn <- struct{}{}:
	default:
	}
}

// collectIfGrown bounds the superseded pages in a file. Their space is freed by the garbage collector, whose own pace
// follows the heap and may let hundreds of megabytes pass. The caller holds mu.
func (f *File) collectIfGrown() {
	s := &f.space
	if excess := (s.used - s.settled) / max(s.settled/garbageShare, garbageBlocks); excess > 0 && collect(excess) {
		s.settled = s.used
	}
}

// collector paces the forced collections of the process.
var collector struct {
	sync.Mutex
	running bool
	began   time.Time
	took    time.Duration
}

// collectInterval is the least time between the starts of two forced collections. It shrinks for a file whose growth is
// excess times the allowance, or fast writers would make the bound meaningless.
func collectInterval(took time.Duration, excess int64) time.Duration {
	return took * time.Duration(max(collectDuty/excess, urgentCollectDuty))
}

// Collect starts a garbage collection, which frees the space of superseded pages, unless the last one was too recent.
func Collect() (started bool) { return collect(1) }

func collect(excess int64) (started bool) {
	c := &collector
	c.Lock()
	defer c.Unlock()
	if c.running || time.Since(c.began) < collectInterval(c.took, excess) {
		return false
	}
	c.running, c.began = true, time.Now()
	go func() {
		runtime.GC()
		c.Lock()
		defer c.Unlock()
		c.running, c.took = false, time.Since(c.began)
	}()
	return true
}

// Trim gives free space back to a device that is a Shrinker. One call at a time.
func (f *File) Trim(ctx context.Context) error {
	if err := f.truncate(); err != nil {
		return err
	}
	for from, more := int64(0), true; more && ctx.Err() == nil; {
		var err error
		if from, more, err = f.punchNext(from); err != nil {
			return err
		}
	}
	return nil
}

// shrinker returns the device unless it may not be changed. The caller holds ioMu and mu.
func (f *File) shrinker() Shrinker {
	if d, ok := f.device.(Shrinker); ok && !f.sealed {
		return d
	}
	return nil
}

// punchNext frees the first loose run at or after from. No page is placed there meanwhile: it counts as live.
func (f *File) punchNext(from int64) (next int64, found bool, err error) {
	f.ioMu.RLock()
	defer f.ioMu.RUnlock()
	f.mu.Lock()
	defer f.mu.Unlock()
	d := f.shrinker()
	block, n := f.space.nextLoose(from, punchBlocks)
	if d == nil || n == 0 {
		return 0, false, nil
	}
	f.space.live.set(block, n, true)
	f.mu.Unlock()
	err = d.Punch(block*blockSize, n*blockSize)
	f.mu.Lock()
	f.space.live.set(block, n, false)
	f.space.backed.set(block, n, err != nil)
	f.space.freed += n // a search may have passed over them
	return block + n, true, err
}

// truncate cuts off the free end. It holds mu throughout, so that no page is placed there.
func (f *File) truncate() error {
	f.ioMu.RLock()
	defer f.ioMu.RUnlock()
	f.mu.Lock()
	defer f.mu.Unlock()
	d, end := f.shrinker(), f.space.needed()
	if d == nil || end >= f.space.end {
		return nil
	}
	if err := d.Truncate(end * blockSize); err != nil {
		return err
	}
	f.space.backed.set(end, f.space.end-end, false)
	f.resize(end)
	f.space.rewind()
	return nil
}
