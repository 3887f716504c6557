package graphstore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"

	"graticule/internal/durable"
	"graticule/replication"
)

// Checkpoint writes a consistent copy of the store into dir, which must not exist. The tables are hard links and are
// not read: whoever copies their bytes verifies them, as replication.Pack does, and reports damage to Suspect.
func (s *Store) Checkpoint(dir string) (replication.Position, error) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if s.restoring {
		return replication.Position{}, errRestoring
	}
	if err := errors.Join(s.damage.stopped(), s.save()); err != nil {
		return replication.Position{}, err
	}
	err := s.checkpoint(dir)
	if errors.Is(err, errShortLog) && s.cfg.Room.Err() == nil {
		// The memtables hold what the log held, and a flush makes it unnecessary.
		cause := err
		if err = s.flush(); err == nil {
			s.report(Damage{cause, Repaired})
			err = s.checkpoint(dir)
		}
	}
	if err != nil {
		return replication.Position{}, fmt.Errorf("checkpoint store: %w", err)
	}
	if s.pages.Load().schedule.backlog > 0 { // a start after a crash then reads no record from the shared tables
		s.requestManifest()
	}
	return s.Applied(), nil
}

// VitalTables names at most vitalMax bytes, and counts a table as at least vitalTableMin to bound their number.
const (
	vitalMax      = 32 << 20
	vitalTableMin = 64 << 10
)

// VitalTables returns the file names of the tables that Open reads before it has pages to repair them from: those with
// metadata, and all of a store that is too small to keep its pages. A snapshot should not share these with the store.
func (s *Store) VitalTables() (names []string) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if s.restoring {
		return nil
	}
	levels, err := s.db.SSTables()
	if err != nil { // one is missing, and no snapshot succeeds before its repair
		return nil
	}
	tables, small := slices.Concat(levels...), s.small()
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return cmp.Compare(a.Size, b.Size) })
	var size uint64
	for _, t := range tables {
		first, last := t.Smallest.UserKey, t.Largest.UserKey
		if !small && isRecordKey(first) && first[0] == last[0] || last[0] == prefixEvents || slices.Contains(names, tableName(t)) {
			continue
		}
		if size += max(t.Size, vitalTableMin); size > vitalMax {
			break
		}
		names = append(names, tableName(t))
	}
	return names
}

var errShortLog = errors.New("its write-ahead log cannot be read to the end")

var logErrors = []error{record.ErrInvalidChunk, record.ErrZeroedChunk, record.ErrUnexpectedEOF}

// checkpoint verifies the files that Pebble copies rather than links: its manifest and its write-ahead logs.
func (s *Store) checkpoint(dir string) error {
	err := s.db.Checkpoint(dir, pebble.WithFlushedWAL())
	if err != nil {
		if torn, _ := checkFolder(s.cfg.folder()); torn != nil && record.IsInvalidRecord(err) {
			s.stopFor(Damage{torn, RecordsLost})
			return torn
		}
		if errors.Is(err, fs.ErrNotExist) {
			s.damage.suspect(anyTable)
		}
		return err
	}
	at, err := checkpointPosition(s.cfg.FS, dir)
	if err == nil && at.Index == s.Applied().Index {
		return nil
	}
	if err == nil || slices.ContainsFunc(logErrors, func(e error) bool { return errors.Is(err, e) }) {
		err = &durable.FileError{Path: s.cfg.Dir, Err: errShortLog}
	}
	s.Suspect(err)
	return errors.Join(err, s.cfg.FS.RemoveAll(dir))
}
