package graphstore

import (
	"context"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// Pebble keeps up to 32 KiB of unsynced records in the process for any length of time. They are synced once no save
	// has come for syncIdle and none is due, and after syncDelayMax at the latest.
	syncIdle     = 500 * time.Millisecond
	syncDelayMax = 10 * time.Second
)

// upkeep connects saves to the background work that follows them. Its goroutines sleep until they are signalled, so an
// idle database costs no wakeups.
type upkeep struct {
	unsynced chan struct{}
	garbage  chan struct{} // records or pages may have space to give back
	noSpace  chan struct{} // a flush or a compaction has failed for lack of it

	mu     sync.Mutex
	shrunk [2]shrinkage // saved and not yet compacted
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// sleep reports whether d has passed before the end of ctx.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

func (u *upkeep) saved(shrunk [2]shrinkage) {
	signal(u.unsynced)
	if u.addShrinkage(shrunk) {
		signal(u.garbage)
	}
}

// startUpkeep starts the goroutines that live as long as s.db. The caller holds applyMu.
func (s *Store) startUpkeep() {
	ctx := s.working
	on := func(c <-chan struct{}, work func(context.Context)) {
		s.workers.Go(func() {
			for {
				select {
				case <-c:
					work(ctx)
				case <-ctx.Done():
					return
				}
			}
		})
	}
	s.findOldGarbage()
	on(s.damage.found, s.mendPaced)
	on(s.upkeep.unsynced, s.syncWhenIdle)
	s.workers.Go(func() { s.keepReclaiming(ctx) })
	on(s.changes.grown, s.expireChanges)
}

func (s *Store) syncWhenIdle(ctx context.Context) {
	for began, busy := time.Now(), true; busy && time.Since(began) < syncDelayMax; {
		if !sleep(ctx, syncIdle) {
			return
		}
		select {
		case <-s.upkeep.unsynced:
		default:
			s.unsaved.mu.Lock()
			busy = s.unsaved.due
			s.unsaved.mu.Unlock()
		}
	}
	if s.cfg.Room.Await(ctx) != nil { // Pebble ends the process if its log cannot be written
		return
	}
	s.unsaved.saving.Lock()
	err := s.pages.Load().journal.sync() // first, so that the records are not ahead of it
	s.unsaved.saving.Unlock()
	if err != nil {
		s.cfg.Logger.Warn("the page journal was not synced; a start after a power failure takes longer", "error", err)
	}
	if err := s.db.LogData(nil, pebble.Sync); err != nil {
		s.cfg.Logger.Warn("sync the store", "error", err)
	}
}
