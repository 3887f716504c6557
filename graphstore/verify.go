package graphstore

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/internal/durable"
	"graticule/internal/history"
	"graticule/replication"
)

// VerifyCheckpoint reads the checkpoint in dir whole, changes nothing in it, and returns its position. It verifies
// every block of every table, that no file is missing or cut short, and that the metadata can be decoded. Damage gives
// an error that matches ErrDamaged.
func VerifyCheckpoint(ctx context.Context, dir string) (replication.Position, error) {
	at, _, err := verifyCheckpoint(ctx, vfs.Default, dir)
	return at, err
}

func verifyCheckpoint(ctx context.Context, files vfs.FS, dir string) (at replication.Position, h history.History, err error) {
	if err := verifyFolder(ctx, files, dir); err != nil {
		return at, h, err
	}
	err = inspect(files, dir, func(s *Store) error {
		st, err := s.loadMetadata()
		if err == nil {
			at, h = st.position, st.ownHistory()
		}
		return err
	})
	return at, h, err
}

func verifyFolder(ctx context.Context, files vfs.FS, dir string) error {
	tables, err := durable.Tables(files, dir)
	if err != nil {
		return fmt.Errorf("read checkpoint: %w", err)
	}
	for _, name := range tables {
		if err := durable.VerifyTableFile(ctx, files, files.PathJoin(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// verifyRecords verifies a checkpoint and decodes all that it holds.
func verifyRecords(files vfs.FS, dir string) error {
	if err := verifyFolder(context.Background(), files, dir); err != nil {
		return err
	}
	return inspect(files, dir, func(s *Store) error {
		_, err := s.loadMetadata()
		for _, prefix := range []byte{prefixNode, prefixRel} {
			if err == nil {
				err = scanRecords(s.db, prefix, new(recordReader), nil, func(uint64, row) {})
			}
		}
		return err
	})
}

// CheckpointPosition returns the position of the checkpoint in dir. It reads the write-ahead log and few other bytes.
// Pebble takes damage in that log for its end, so a position below the expected one means damage.
func CheckpointPosition(dir string) (replication.Position, error) {
	return checkpointPosition(vfs.Default, dir)
}

func checkpointPosition(files vfs.FS, dir string) (replication.Position, error) {
	var st state
	err := inspect(files, dir, func(s *Store) error {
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
	return st.position, err
}

// inspect calls read with a store that has only its records, opened read-only.
func inspect(files vfs.FS, dir string, read func(*Store) error) error {
	s := &Store{cfg: Config{Dir: dir, FS: unlockedFS{files}}.withDefaults()}
	o := s.options()
	o.ReadOnly, o.ErrorIfNotExists, o.DisableTableStats = true, true, true
	var db *pebble.DB
	torn, err := checkFolder(s.cfg.folder())
	if torn != nil { // no crash interrupts the writing of a checkpoint that is then used
		return torn
	}
	if err == nil {
		db, err = pebble.Open(dir, o)
	}
	if err == nil {
		s.db = db
		if err = s.checkFormat(); err == nil {
			err = read(s)
		}
		err = errors.Join(err, db.Close())
	}
	// Every store has a format key, so an attempt to write one means that it was lost.
	lost := errors.Is(err, pebble.ErrDBDoesNotExist) || errors.Is(err, pebble.ErrReadOnly)
	if named := new(*durable.FileError); errors.As(err, named) {
		return err
	}
	if lost || durable.Damaged(err) || errors.Is(err, ErrBadChangeset) {
		return &durable.FileError{Path: dir, Err: err}
	}
	return err
}

// unlockedFS keeps Pebble from adding a lock file to a folder that it only reads.
type unlockedFS struct{ vfs.FS }

func (unlockedFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }
