package gcpace

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// Cycles closer together than busy ask for more garbage between them; those
// further apart than calm need none.
const (
	busy = 3 * time.Second
	calm = 12 * time.Second
)

// least is the first grant, in bytes.
const least = 16 << 20

// Default is Go's own pace: as much garbage as lives.
const defaultPercent = 100

// Pacer grants garbage.
type Pacer struct {
	most    int64 // bytes it may grant
	granted int64
	cached  func() int64
	percent int         // as last set
	last    time.Time   // of the cycle before
	calming *time.Timer // pending while garbage is granted
	ended   atomic.Bool
}

// Start begins to watch the collector's cycles; at most so many bytes of garbage
// are granted beside the live heap. It gives nil, which may be ended too, when
// GOGC sets the pace.
func Start(most int64) *Pacer { return StartBeside(most, func() int64 { return 0 }) }

// StartBeside is Start for a heap of which cached bytes are a cache without pointers. They cost a cycle almost
// nothing, so the heap need not double on their account.
func StartBeside(most int64, cached func() int64) *Pacer {
	if os.Getenv("GOGC") != "" || most < least {
		return nil
	}
	p := &Pacer{most: most, cached: cached, percent: defaultPercent, last: time.Now()}
	p.watch()
	return p
}

// End restores Go's own pace.
func (p *Pacer) End() {
	if p != nil && !p.ended.Swap(true) {
		debug.SetGCPercent(defaultPercent)
	}
}

// watch calls cycled after the next cycle.
func (p *Pacer) watch() {
	sentinel := new([16]byte) // not of the size that shares a block with others
	runtime.AddCleanup(sentinel, func(p *Pacer) { p.cycled() }, p)
}

func (p *Pacer) cycled() {
	if p.ended.Load() {
		return
	}
	now := time.Now()
	p.granted = grant(p.granted, now.Sub(p.last), p.most)
	p.last = now
	p.awaitCalm()
	if next := percentBeside(live(), p.cached(), p.granted); next != p.percent {
		p.percent = next
		debug.SetGCPercent(next)
		if p.ended.Load() {
			debug.SetGCPercent(defaultPercent)
		}
	}
	p.watch()
}

// awaitCalm ends a grant when no cycle has come for a while. An idle process has none, and would keep the garbage of its
// last burst for minutes.
func (p *Pacer) awaitCalm() {
	if p.calming != nil {
		p.calming.Stop()
	}
	if p.granted > 0 {
		p.calming = time.AfterFunc(calm+time.Millisecond, func() {
			if !p.ended.Load() {
				debug.FreeOSMemory()
			}
		})
	}
}

// grant gives what may be granted until the next cycle, after one that came so
// long after the one before.
func grant(now int64, since time.Duration, most int64) int64 {
	switch {
	case since < busy:
		return min(max(2*now, least), most)
	case since > calm:
		return 0
	}
	return now
}

// percent gives the GOGC value that lets so much garbage be, and no less than Go's own.
func percent(live, garbage int64) int {
	return int(max(100*garbage/max(live, 1<<20), defaultPercent))
}

// percentBeside is percent where cached bytes count as a sixteenth. They also use up the grant, which is meant for
// heaps so small that cycles would follow each other at once.
func percentBeside(live, cached, garbage int64) int {
	if cached < least {
		return percent(live, garbage)
	}
	return int(100 * max(garbage-cached, live-min(cached, live)*15/16) / max(live, 1))
}

// live gives the bytes of the heap that the last cycle found in use.
func live() int64 {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(s)
	return int64(s[0].Value.Uint64())
}
