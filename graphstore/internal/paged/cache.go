package paged

import (
	"sync"
	"sync/atomic"
	"time"
)

// Cache limits the bytes of resident pages across files. It evicts by 2Q (Johnson and Shasha, 1994): a page starts in
// a probation queue, and joins the protected queue only when it is needed again soon after its eviction. A scan
// therefore does not displace the working set.
type Cache struct {
	limit    int64
	deltaMax atomic.Int64 // bytes of deltas per collection
	evicting atomic.Bool

	mu          sync.Mutex
	probation   frameList
	protected   frameList
	evicted     int64 // bytes so far: the clock by which "soon" is measured
	collections int
	lent        int64 // bytes of the limit that Shrink has given up
	lentAt      time.Time

	misses, evictions, read, written, fileBytes, liveBytes atomic.Int64
}

const (
	deltaShare     = 8       // all deltas together take about limit/deltaShare
	deltaBytesMax  = 4 << 20 // per collection
	probationShare = 4       // probation keeps limit/probationShare before protected pages are evicted

	regrowInterval = 2 * time.Second
	regrowSteps    = 16
)

// NewCache returns a cache of limit bytes. Any limit works, even one below the size of a page.
func NewCache(limit int64) *Cache {
	c := &Cache{limit: limit}
	c.addCollections(0)
	return c
}

// Stats are a cache's sizes in bytes and its counters.
type Stats struct {
	Limit, Used, FileBytes                     int64
	Misses, Evictions, BytesRead, BytesWritten int64
	LiveFileBytes                              int64
}

// Stats returns the current figures.
func (c *Cache) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Stats{
		Limit: c.limit, Used: c.used(), FileBytes: c.fileBytes.Load(),
		Misses: c.misses.Load(), Evictions: c.evictions.Load(), BytesRead: c.read.Load(), BytesWritten: c.written.Load(),
		LiveFileBytes: c.liveBytes.Load(),
	}
}

func (c *Cache) addCollections(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.collections += n
	c.deltaMax.Store(min(c.limit/deltaShare/int64(max(c.collections, 1)), deltaBytesMax))
}

// admit accounts for a page that has become resident, and evicts others to make room.
func (c *Cache) admit(f *frame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.evictedAt > 0 && c.evicted-f.evictedAt < c.limit/2 {
		c.protected.push(f)
	} else {
		c.probation.push(f)
	}
	if c.lent > 0 && time.Since(c.lentAt) > regrowInterval {
		c.lent, c.lentAt = max(c.lent-c.limit/regrowSteps-1, 0), time.Now()
	}
	c.trim()
}

// Shrink evicts about n bytes for a process that is short of memory, and returns how many. A quarter of the limit stays.
// The cache grows back in steps, so that it is asked again before it has taken much.
func (c *Cache) Shrink(n int64) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.used()
	if before <= c.limit/4 {
		return 0
	}
	c.lent, c.lentAt = c.limit-min(max(before-n-c.limit/regrowSteps, c.limit/4), c.limit), time.Now()
	c.trim()
	return max(before-c.used(), 0)
}

func (c *Cache) used() int64 { return c.probation.bytes + c.protected.bytes }

// trim evicts pages until the others fit. It releases mu meanwhile.
func (c *Cache) trim() {
	for failures := 0; c.used() > c.limit-c.lent && failures < writeFailuresMax; {
		p := c.victim()
		if p == nil {
			continue
		}
		c.evicted += int64(p.size)
		p.frame.evictedAt = c.evicted
		c.mu.Unlock()
		err := p.evict()
		c.mu.Lock()
		switch err {
		case nil:
			c.evictions.Add(1)
			if !c.evicting.Load() {
				c.evicting.Store(true)
			}
		case ErrClosed: // it stays resident until its last reader ends
		default:
			failures++
			c.protected.push(p.frame)
		}
		p.keepAlive()
	}
}

// writeFailuresMax bounds the work of one admission on a full disk, where only pages written earlier can be evicted.
const writeFailuresMax = 8

// victim takes one step of the replacement policy. It returns an unlisted page to evict, or nil.
func (c *Cache) victim() *page {
	from := &c.protected
	if c.probation.bytes > (c.limit-c.lent)/probationShare || from.head == nil {
		from = &c.probation
	}
	f := from.head
	from.remove(f)
	p := f.page.Value()
	if p != nil && p.used.Swap(false) && from == &c.protected {
		from.push(f)
		return nil
	}
	return p
}

func (c *Cache) forget(f *frame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.list != nil {
		f.list.remove(f)
	}
}

// A frameList is a queue, oldest first.
type frameList struct {
	head, tail *frame
	bytes      int64
}

func (l *frameList) push(f *frame) {
	f.list, f.prev, f.next = l, l.tail, nil
	if l.tail != nil {
		l.tail.next = f
	} else {
		l.head = f
	}
	l.tail = f
	l.bytes += int64(f.size)
}

func (l *frameList) remove(f *frame) {
	if f.prev != nil {
		f.prev.next = f.next
	} else {
		l.head = f.next
	}
	if f.next != nil {
		f.next.prev = f.prev
	} else {
		l.tail = f.prev
	}
	f.list, f.prev, f.next = nil, nil, nil
	l.bytes -= int64(f.size)
}
