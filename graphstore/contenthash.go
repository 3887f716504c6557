package graphstore

import (
	"context"
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/replication"
)

// ContentHash returns the SHA-256 of the tokens, nodes, relationships and schema, and the position at which they stand.
// It leaves out what belongs to the log, so a restored database has the hash of its source. It does not block Apply.
func (s *Store) ContentHash(ctx context.Context) (at replication.Position, sum [32]byte, err error) {
	s.applyMu.Lock()
	if err = s.working.Err(); err == nil {
		err = s.save()
	}
	if err != nil {
		s.applyMu.Unlock()
		return at, sum, err
	}
	at = s.Applied()
	snapshot, repairs := s.db.NewSnapshot(), s.damage.repairs.Load()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.working, cancel)()
	done := make(chan struct{})
	s.workers.Go(func() { // Close waits for it
		defer close(done)
		sum, err = hashRecords(ctx, snapshot, isContent)
		if s.damage.repairs.Load() != repairs { // a repair removes keys from snapshots too
			err = errors.Join(err, ErrNoChecksum)
		}
		s.suspectAfter(err)
		err = errors.Join(err, snapshot.Close())
	})
	s.applyMu.Unlock()
	<-done
	return at, sum, err
}

func isContent(prefix byte) bool {
	return prefix == prefixToken || prefix == prefixNode || prefix == prefixRel || prefix == prefixSchema
}

// CheckpointHash is ContentHash for the checkpoint in dir.
func CheckpointHash(ctx context.Context, dir string) (sum [32]byte, err error) {
	err = inspect(vfs.Default, dir, func(s *Store) error {
		sum, err = hashRecords(ctx, s.db, isContent)
		return err
	})
	return sum, err
}

// CheckpointTime returns AppliedTime for the checkpoint in dir.
func CheckpointTime(dir string) (int64, error) {
	var st state
	err := inspect(vfs.Default, dir, func(s *Store) error {
		meta, closer, err := s.db.Get([]byte{prefixMeta})
		if errors.Is(err, pebble.ErrNotFound) { // nothing was applied
			return nil
		} else if err != nil {
			return err
		}
		r := reader{b: meta}
		st.loadMeta(&r)
		return errors.Join(r.err, closer.Close())
	})
	return st.time, err
}
