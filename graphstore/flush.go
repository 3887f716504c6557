package graphstore

import (
	"fmt"
	"syscall"

	"graticule/internal/room"
)

// Whatever makes Pebble flush needs care on a full disk. It panics if it cannot finish its write-ahead log, and it waits
// for ever for a table that finds no space.

// flushMargin is for what a flush writes beside its tables.
const flushMargin = 1 << 20

// errNoRoomToFlush wraps ENOSPC so that an Apply that meets it is retried.
var errNoRoomToFlush = fmt.Errorf("%w: %w", room.ErrFull, syscall.ENOSPC)

// roomToFlush fails unless the disk can take what is unsaved, the memtables and Pebble's next log.
func (s *Store) roomToFlush() error {
	s.unsaved.mu.Lock()
	unsaved := int64(s.unsaved.touched.logged)
	s.unsaved.mu.Unlock()
	return s.roomBesideFlush(2 * unsaved) // logged, then flushed
}

func (s *Store) roomBesideFlush(size int64) error {
	if s.cfg.Room != nil && s.cfg.Room.Holds(int64(s.db.Metrics().WAL.Size)+flushMargin+size) != nil {
		return errNoRoomToFlush
	}
	return nil
}

// flush is Pebble's Flush, except that it fails on a full disk.
func (s *Store) flush() error {
	if err := s.roomBesideFlush(0); err != nil {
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
	case <-s.upkeep.noSpace: // signalled again by each retry, so every waiter gets it
		return errNoRoomToFlush
	}
}

// flushToClose saves and flushes everything. After an error the store is as after a crash, and replays its log.
func (s *Store) flushToClose() error {
	if err := s.roomToFlush(); err != nil {
		return err
	}
	if err := s.save(); err != nil {
		return err
	}
	return s.flush()
}
