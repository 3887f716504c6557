package graphstore

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// ChangeRetention says how long a replica keeps captured changes. A zero field sets no limit.
type ChangeRetention struct {
	Time time.Duration
	// Bytes are counted before compression. A commit expires once that many have followed it, so one that is larger
	// than the limit can still be read.
	Bytes int64
}

const (
	expiryPause = time.Second     // between two rounds
	expiryIdle  = 4 * time.Second // more, while nothing is captured
	exciseMin   = 4 << 20         // bytes of expired events that are worth a change of Pebble's manifest
)

// RetainedChanges returns the size of the retained events before compression, and the commit time of the oldest one,
// which is zero if there is none.
func (s *Store) RetainedChanges() (bytes int64, oldest time.Time) {
	s.changes.use.RLock()
	defer s.changes.use.RUnlock()
	kept := s.changes.retained.Load()
	if !s.changes.open || kept.written == kept.expired {
		return 0, oldest
	}
	_ = s.withEvents(func(it eventIterator) error { // Pebble reports damage by itself
		first, err := it.commitFrom(kept.floor.Index + 1)
		if first != nil {
			oldest = time.Unix(0, first.Time)
		}
		return err
	})
	return int64(kept.written - kept.expired), oldest
}

// expireChanges applies the retention for as long as the replica holds events.
func (s *Store) expireChanges(ctx context.Context) {
	for excised := uint64(0); sleep(ctx, expiryPause); {
		kept, err := s.expireOnce(s.cfg.Now())
		empty := kept.expired == kept.written
		if err == nil && kept.expired > excised && (empty || kept.expired-excised >= exciseMin) {
			if err = s.exciseEvents(ctx, kept.floor); err == nil {
				excised = kept.expired
			}
		}
		if err == nil && empty {
			return
		}
		if err != nil && ctx.Err() == nil {
			s.cfg.Logger.Warn("expire captured changes", "store", s.cfg.Dir, "error", err)
			sleep(ctx, expiryIdle)
		}
		select {
		case <-s.changes.grown:
		case <-time.After(expiryIdle):
		case <-ctx.Done():
		}
	}
}

// expireOnce raises the floor as far as the retention asks, and returns what is retained then.
func (s *Store) expireOnce(now time.Time) (retained, error) {
	var limits ChangeRetention
	if s.cfg.ChangeRetention != nil {
		limits = s.cfg.ChangeRetention()
	}
	s.unsaved.saving.Lock()
	defer s.unsaved.saving.Unlock()
	kept := *s.changes.retained.Load()
	if kept.expired == kept.written {
		return kept, nil
	}
	capture := s.Capture()
	void := capture.Since.Index // events from before capture was turned off
	if !capture.On() {
		void = capture.Last.Index
	}
	if !capture.On() || void > s.unsaved.saved.Index { // a crash must not bring back the earlier mode without its events
		if _, err := s.saveLocked(); err != nil {
			void = 0
		}
		kept = *s.changes.retained.Load()
	}
	void = max(void, s.changes.sightings.outlived(s.unsaved.saved.Index, s.AppliedTime() > now.UnixNano(), limits.Time))
	next := kept
	err := s.withEvents(func(it eventIterator) (err error) {
		next, err = it.expire(kept, s.unsaved.saved.Index, func(c *ChangeCommit) bool {
			return c.Index <= void || limits.Time > 0 && now.Sub(time.Unix(0, c.Time)) > limits.Time
		}, uint64(max(limits.Bytes, 0)))
		return err
	})
	if err != nil || next == kept {
		return kept, err
	}
	if err := s.cfg.Room.Spare(0); err != nil { // Pebble ends the process if its log cannot be written
		return kept, err
	}
	if err := s.db.Set([]byte{prefixRetained}, next.append(nil), pebble.NoSync); err != nil {
		return kept, err
	}
	s.changes.retained.Store(&next)
	signal(s.upkeep.unsynced)
	return next, nil
}

// expire returns what is retained without the commits that are old, or that bytes of others have followed. last is at
// least the index of the newest commit.
func (it eventIterator) expire(kept retained, last uint64, old func(*ChangeCommit) bool, bytes uint64) (retained, error) {
	survivor, err := it.search(kept.floor.Index+1, last, func(c *ChangeCommit) (bool, error) {
		if old(c) {
			return false, nil
		}
		if bytes == 0 || kept.written-c.offset <= bytes {
			return true, nil
		}
		next, err := it.commitFrom(c.Index + 1)
		return next == nil || kept.written-next.offset < bytes, err
	})
	if err != nil {
		return kept, err
	}
	next, end := kept, uint64(math.MaxUint64)
	if next.expired = kept.written; survivor != nil {
		next.expired, end = survivor.offset, survivor.Index
	}
	if next.expired == kept.expired {
		return kept, nil
	}
	b, err := it.blockBefore(end, 0)
	if b == nil {
		return kept, errors.Join(ErrDamaged, err)
	}
	commit, err := it.commitFrom(b.index)
	if commit == nil {
		return kept, errors.Join(ErrDamaged, err)
	}
	// Whoever has read the last event of the commit has missed nothing.
	if next.floor = commit.end(); b.count > 0 {
		next.floor.Seq = b.first + b.count - 1
	}
	return next, nil
}

// search returns the first commit from low to high for which a predicate holds that also holds for all later ones.
func (it eventIterator) search(low, high uint64, holds func(*ChangeCommit) (bool, error)) (found *ChangeCommit, _ error) {
	for probe := low; low <= high; probe = low + (high-low)/2 { // mostly it is the first
		c, err := it.commitFrom(probe)
		ok := true
		if c != nil {
			ok, err = holds(c)
		}
		switch {
		case err != nil:
			return nil, err
		case !ok:
			low = c.Index + 1
		default:
			found, high = c, probe-1
		}
	}
	return found, nil
}

// exciseEvents removes the tables of the events up to a floor. A range deletion would reach from there to the newest
// events in the next flushed table, and have all of them rewritten.
func (s *Store) exciseEvents(ctx context.Context, floor ChangePosition) error {
	span := pebble.KeyRange{Start: eventKeys.Start, End: eventKey(floor.Index+1, 0)}
	found := false
	err := s.withEvents(func(it eventIterator) error {
		found = it.SeekLT(span.End)
		return nil
	})
	if err != nil || !found {
		return err
	}
	if err := s.cfg.Room.Spare(0); err != nil {
		return err
	}
	if err := s.db.LogData(nil, pebble.Sync); err != nil { // the removal is durable at once, so the floor has to be
		return err
	}
	return s.db.Excise(ctx, span)
}

// dropCapture removes all traces of change data capture from a store that is not in use.
func (s *Store) dropCapture() error {
	_, closer, err := s.db.Get([]byte{prefixCapture})
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	return errors.Join(closer.Close(), s.db.Excise(context.Background(), pebble.KeyRange{Start: eventKeys.Start, End: replicatedStart}),
		s.db.Delete([]byte{prefixCapture}, pebble.NoSync))
}
