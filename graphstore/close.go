package graphstore

import (
	"fmt"

	"graticule/internal/room"
)

// flushMargin is for what a flush writes beside its tables.
const flushMargin = 1 << 20

// roomToFlush fails unless the disk can take what is unsaved, the memtables and Pebble's next log.
func (s *Store) roomToFlush() error {
	if s.cfg.Room == nil {
		return nil
	}
	s.unsaved.mu.Lock()
	unsaved := int64(s.unsaved.touched.logged)
	s.unsaved.mu.Unlock()
	return s.cfg.Room.Holds(int64(s.db.Metrics().WAL.Size) + 2*unsaved + flushMargin) // logged, then flushed
}

// flushToClose saves and flushes everything, unless the disk is full. There Pebble's Flush would panic if it cannot
// begin a log, and otherwise wait for ever. The store is then left as after a crash, and replays its log.
func (s *Store) flushToClose() error {
	if err := s.roomToFlush(); err != nil {
		return err
	}
	if err := s.save(); err != nil {
		return err
	}
	select {
	case <-s.upkeep.noSpace: // of an earlier shortage
	default:
	}
	flushed, err := s.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-s.upkeep.noSpace:
		return fmt.Errorf("%w: a table found no space", room.ErrFull)
	}
}
