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
	return found(dir, newLog(incarnation, now), forgetTokens)
}

// FoundWithKeys is FoundAt for a database that keeps the idempotency keys of the commits that it inherits, so that a
// write which is repeated across a restore is still applied once. It needs replication.Level4.
func FoundWithKeys(dir string, incarnation uint64, now time.Time) error {
	return found(dir, newLog(incarnation, now), inheritTokens)
}

func newLog(incarnation uint64, now time.Time) func(*state) {
	return func(st *state) {
		st.position, st.mode, st.time = replication.Founding(incarnation), Mode{}, min(st.time, now.UnixNano())
		st.history, st.source = history.History{}, history.History{}
	}
}

// pastCommits adds to a batch what becomes of the ids and tokens of the commits in the old log.
type pastCommits func(*pebble.DB, *pebble.Batch) error

func keepCommits(*pebble.DB, *pebble.Batch) error { return nil }

func forgetTokens(_ *pebble.DB, b *pebble.Batch) error {
	return errors.Join(
		b.DeleteRange([]byte{prefixOrigin}, []byte{prefixOrigin + 1}, nil),
		b.DeleteRange([]byte{prefixClient}, []byte{prefixClient + 1}, nil))
}

// inheritTokens keeps the order of the tokens, and drops their indexes, which mean nothing in the new log.
func inheritTokens(db *pebble.DB, b *pebble.Batch) error {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{prefixClient}, UpperBound: []byte{prefixClient + 1}})
	if err != nil {
		return err
	}
	old := newDedupe()
	for it.First(); it.Valid(); it.Next() {
		old.addToken(string(it.Key()[1:]), (&reader{b: it.Value()}).tokenRank())
	}
	if err := errors.Join(it.Close(), forgetTokens(db, b)); err != nil {
		return err
	}
	old.sortTokens()
	for i, token := range old.order[max(len(old.order)-tokensKept, 0):] {
		if err := b.Set(append([]byte{prefixClient}, token...), tokenRank(i+1).stored(), nil); err != nil {
			return err
		}
	}
	return nil
}

// found has renew change the metadata.
func found(dir string, renew func(*state), past pastCommits) error {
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
	err = errors.Join(s.cfg.folder().removePages(), s.found(renew, past))
	return errors.Join(err, db.Close())
}

func (s *Store) found(renew func(*state), past pastCommits) error {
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
	renew(st)
	err = errors.Join(past(s.db, b), b.Set([]byte{prefixMeta}, st.appendMeta(nil), nil), b.Commit(pebble.Sync), s.db.Flush())
	if err != nil {
		return fmt.Errorf("write the first state: %w", err)
	}
	return nil
}
