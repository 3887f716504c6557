package transfer

import (
	"sync"
	"sync/atomic"
	"time"

	"graticule/replication"
)

// Tracker publishes the progress of a store copy. It stays active between the attempts of one. The zero value is idle.
type Tracker struct {
	current atomic.Pointer[replication.CopyProgress]
}

// Progress returns the current state.
func (t *Tracker) Progress() replication.CopyProgress {
	if p := t.current.Load(); p != nil {
		return *p
	}
	return replication.CopyProgress{}
}

// Begin starts an attempt; total is 0 when the size is unknown.
func (t *Tracker) Begin(total int64) {
	t.current.Store(&replication.CopyProgress{Active: true, TotalBytes: total})
}

// Add counts bytes of a checkpoint.
func (t *Tracker) Add(bytes int) {
	t.update(func(p *replication.CopyProgress) {
		if p.Bytes += int64(bytes); p.TotalBytes > 0 {
			p.Percent = int(min(100, 100*p.Bytes/p.TotalBytes))
		}
	})
}

// Replayed counts bytes of log entries up to index, of a log that ends at target (0: unknown). The entries that follow
// a checkpoint leave its figures alone.
func (t *Tracker) Replayed(bytes int, index, target uint64) {
	t.update(func(p *replication.CopyProgress) {
		if p.TotalBytes > 0 {
			return
		}
		if p.Bytes += int64(bytes); target > 0 {
			p.Percent = int(min(100, 100*index/target))
		}
	})
}

// End marks the replica as loaded.
func (t *Tracker) End() { t.current.Store(nil) }

func (t *Tracker) update(change func(*replication.CopyProgress)) {
	if old := t.current.Load(); old != nil {
		p := *old
		change(&p)
		t.current.CompareAndSwap(old, &p) // a concurrent Begin or End wins
	}
}

// KeepAlive calls ping every second until stop returns, so that a peer does not take slow local work for silence.
func KeepAlive(ping func() error) (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(time.Second):
			}
			if ping() != nil { // the caller's next write reports it
				return
			}
		}
	})
	return func() { close(done); wg.Wait() }
}
