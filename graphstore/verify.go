package graphstore

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/internal/durable"
	"graticule/replication"
)

// VerifyCheckpoint reads the checkpoint in dir whole, changes nothing in it, and returns its position. It verifies
// every block of every table, that no file is missing or cut short, and that the metadata can be decoded. Damage gives
// an error that matches ErrDamaged.
func VerifyCheckpoint(ctx context.Context, dir string) (replication.Position, error) {
	return verifyCheckpoint(ctx, vfs.Default, dir)
}

func verifyCheckpoint(ctx context.Context, files vfs.FS, dir string) (at replication.Position, err error) {
	tables, err := durable.Tables(files, dir)
	if err != nil {
		return at, fmt.Errorf("read checkpoint: %w", err)
	}
	for _, name := range tables {
		if err := durable.VerifyTableFile(ctx, files, files.PathJoin(dir, name)); err != nil {
			return at, err
		}
	}
	return checkpointPosition(files, dir)
}

// checkpointPosition opens a checkpoint, which verifies Pebble's manifest and write-ahead log, and reads its metadata.
func checkpointPosition(files vfs.FS, dir string) (at replication.Position, err error) {
	err = inspect(files, dir, func(s *Store) error {
		st, err := s.loadMetadata()
		if err == nil {
			at = st.position
		}
		return err
	})
	return at, err
}

// inspect calls read with a store that has only its records, opened read-only.
func inspect(files vfs.FS, dir string, read func(*Store) error) error {
	s := &Store{cfg: Config{Dir: dir, FS: unlockedFS{files}}.withDefaults()}
	o := s.options()
	o.ReadOnly, o.ErrorIfNotExists, o.DisableTableStats = true, true, true
	db, err := pebble.Open(dir, o)
	if err == nil {
		s.db = db
		if err = s.checkFormat(); err == nil {
			err = read(s)
		}
		err = errors.Join(err, db.Close())
	}
	// Every store has a format key, so an attempt to write one means that it was lost.
	lost := errors.Is(err, pebble.ErrDBDoesNotExist) || errors.Is(err, pebble.ErrReadOnly)
	if lost || durable.Damaged(err) || errors.Is(err, ErrBadChangeset) {
		return &durable.FileError{Path: dir, Err: err}
	}
	return err
}

// unlockedFS keeps Pebble from adding a lock file to a folder that it only reads.
type unlockedFS struct{ vfs.FS }

func (unlockedFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }
