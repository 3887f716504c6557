package graphstore

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/internal/history"
	"graticule/replication"
)

// Found makes the checkpoint in dir, of any database, the first state of a new one.
// Everything stays but what speaks of the old log: its position, which commits
// stand in it, and their captured changes. It first reads and decodes every record, so that damage is found before a
// replica depends on it.
func Found(dir string, incarnation uint64) error {
	return FoundAt(dir, incarnation, time.Unix(0, math.MaxInt64))
}

// FoundAt is Found at a time. A later time of the last commit, from a clock that was ahead, stays behind with the old log.
func FoundAt(dir string, incarnation uint64, now time.Time) error {
	return found(dir, func(st *state) (forget bool) {
		st.position, st.mode, st.time = replication.Founding(incarnation), Mode{}, min(st.time, now.UnixNano())
		st.history, st.source = history.History{}, history.History{}
		return true
	})
}

// found has renew change the metadata, and say whether the ids of past commits go.
func found(dir string, renew func(*state) (forget bool)) error {
	if err := verifyRecords(vfs.Default, dir); err != nil {
		return fmt.Errorf("read the first state: %w", err)
	}
	s := &Store{cfg: Config{Dir: dir}.withDefaults()}
	o := s.options()
	o.ErrorIfNotExists = true
	db, err := pebble.Open(dir, o)
	if err != nil {
		return fmt.Errorf("open the first state: %w", err)
	}
	s.db = db
	err = errors.Join(s.cfg.folder().removePages(), s.found(renew))
	return errors.Join(err, db.Close())
}

func (s *Store) found(renew func(*state) bool) error {
	if err := s.checkFormat(); err != nil {
		return fmt.Errorf("read the first state: %w", err)
	}
	meta, closer, err := s.db.Get([]byte{prefixMeta})
	if err != nil {
		return fmt.Errorf("read the first state: %w", err)
	}
	defer closer.Close()
	st, r := newState(), reader{b: meta}
	if st.loadMeta(&r); r.err != nil {
		return fmt.Errorf("read the first state: %w", r.err)
	}
	if err := s.dropCapture(); err != nil {
		return fmt.Errorf("write the first state: %w", err)
	}
	b := s.db.NewBatch()
	if renew(st) {
		err = errors.Join(
			b.DeleteRange([]byte{prefixOrigin}, []byte{prefixOrigin + 1}, nil),
			b.DeleteRange([]byte{prefixClient}, []byte{prefixClient + 1}, nil))
	}
	err = errors.Join(err, b.Set([]byte{prefixMeta}, st.appendMeta(nil), nil), b.Commit(pebble.Sync), s.db.Flush())
	if err != nil {
		return fmt.Errorf("write the first state: %w", err)
	}
	return nil
}
