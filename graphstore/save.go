package graphstore

import (
	"fmt"
	"sync"
	"time"

	"graticule/replication"
)

const (
	// saveDelay is how long applied entries may stand in memory alone. The log has
	// them, so that a crash costs their replay and nothing else; what they change
	// together is written once.
	saveDelay = 50 * time.Millisecond

	// A save has a fixed cost, which a server with many lightly used databases pays for each. After one of fewer than
	// smallSave records, the next waits for smallSaveDelay.
	smallSave      = 64
	smallSaveDelay = 500 * time.Millisecond

	// A small change to a large record rewrites all of it. After a save that was mostly such rewrites, the next one
	// waits until they average rewriteRate bytes a second, but no longer than saveDelayMax.
	largeRecord  = 256 << 10
	rewriteRate  = 8 << 20
	saveDelayMax = 5 * time.Second

	// unsavedMax is how many changed records may wait before Apply waits for the disk.
	unsavedMax = 1 << 16
)

// unsaved is what Apply has published and Pebble does not hold yet. Its mutex is
// held wherever that and the published state change together.
type unsaved struct {
	mu        sync.Mutex
	touched   touched
	seen      []pair
	due       bool      // a goroutine is about to save
	behind    bool      // no more may come before this was saved
	notBefore time.Time // of the next save that nobody waits for

	saving sync.Mutex           // one batch at a time; taken before mu, and by who reads Pebble
	saved  replication.Position // what the last batch holds; guarded by saving
	large  int                  // bytes of its large records; guarded by saving
}

// A pair is a key and its value; without a value the key goes.
type pair struct{ key, value []byte }

// keepUp saves if too much waits for that, or if it failed before.
func (s *Store) keepUp() error {
	s.unsaved.mu.Lock()
	behind := s.unsaved.behind
	s.unsaved.mu.Unlock()
	if !behind {
		return nil
	}
	return s.save()
}

// publish makes st, which Apply has made, the newest state, and has it saved soon.
// The caller holds applyMu.
func (s *Store) publish(st *state, seen []pair) {
	t := st.touched
	st.settle()
	if s.addBacklog(1 + len(t.nodes) + len(t.rels)); t.schema {
		st.declareCollections()
		if st.schemaStored = true; st.schema.typed() {
			st.format = max(st.format, 2)
		}
	}
	u := &s.unsaved
	u.mu.Lock()
	u.touched.join(t)
	u.seen = append(u.seen, seen...)
	s.state.Store(st)
	u.behind = u.behind || len(u.touched.nodes)+len(u.touched.rels) > unsavedMax || u.touched.capturedBytes > capturedMax
	start, notBefore := !u.due, u.notBefore
	u.due = true
	u.mu.Unlock()
	if !start {
		return
	}
	working := s.working
	s.workers.Go(func() {
		select {
		case <-time.After(max(saveDelay, time.Until(notBefore))):
		case <-working.Done():
			if s.roomToFlush() != nil { // the save could wait for a flush that never succeeds
				u.mu.Lock()
				defer u.mu.Unlock()
				u.due = false
				return
			}
		}
		if err := s.save(); err != nil {
			s.cfg.Logger.Warn("applied entries wait for the disk", "error", err)
			s.suspectAfter(err)
		}
	})
}

// save writes what is not saved yet, with the position, in one batch. After an
// error it all stays to be written with what comes next.
func (s *Store) save() error {
	s.unsaved.saving.Lock()
	defer s.unsaved.saving.Unlock()
	_, err := s.saveLocked()
	return err
}

// saveLocked returns the state that Pebble holds afterwards. The caller holds unsaved.saving.
func (s *Store) saveLocked() (*state, error) {
	u := &s.unsaved
	u.mu.Lock()
	st, t, seen := s.state.Load(), u.touched, u.seen
	u.touched, u.seen, u.due, u.behind = touched{}, nil, false, false
	u.mu.Unlock()
	if st.position == u.saved {
		return st, nil
	}
	journal, meta := &s.pages.Load().journal, string(st.appendMeta(nil))
	if err := journal.append(meta, &t); err != nil {
		s.cfg.Logger.Warn("the page journal was not written; a start after a crash takes longer", "error", err)
	}
	if err := s.write(st, &t, seen); err != nil {
		u.mu.Lock()
		t.join(&u.touched)
		u.touched, u.seen, u.behind = t, append(seen, u.seen...), true
		u.mu.Unlock()
		return nil, fmt.Errorf("write applied entries: %w", err)
	}
	u.saved, journal.last = st.position, meta
	u.mu.Lock()
	u.notBefore = time.Now().Add(savePause(len(t.nodes)+len(t.rels), t.logged, u.large))
	u.mu.Unlock()
	s.upkeep.saved(t.shrunk)
	return st, nil
}

// savePause returns the least time between a save and the next one that nobody waits for. The save had so many records,
// changed by logged bytes of log entries, and large bytes of it were large records.
func savePause(records, logged, large int) (pause time.Duration) {
	if records < smallSave && logged < largeRecord {
		pause = smallSaveDelay
	}
	if large > 4*logged {
		pause = max(pause, min(time.Duration(large)*time.Second/rewriteRate, saveDelayMax))
	}
	return pause
}
