package graphstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"

	"graticule/internal/durable"
)

// openRecords opens Pebble. If a table is missing or cut short it opens all the same, provided that there are pages to
// repair it from.
func (s *Store) openRecords() (*pebble.DB, error) {
	s.damage.mu.Lock()
	s.damage.tables, s.damage.suspects = nil, nil // of the content before a Restore
	s.damage.mu.Unlock()
	torn, err := checkFolder(s.cfg.folder())
	if err != nil {
		return nil, err
	}
	open := func(lenient bool) (*pebble.DB, error) {
		o := s.options()
		// The default scheduler wakes ten times a second to see whether more compactions may run at once. Here the limit
		// is always one, so the end of a compaction is the only moment at which a waiting one can start.
		o.CompactionConcurrencyRange = func() (lower, upper int) { return 1, 1 }
		o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
		o.DisableConsistencyCheck, o.DisableTableStats = lenient, lenient // statistics would be retried without a pause
		return pebble.Open(s.cfg.Dir, o)
	}
	db, err := open(false)
	if durable.Damaged(err) && torn == nil && s.cfg.folder().has(manifestName) {
		if db, again := open(true); again == nil {
			s.damage.suspect(anyTable)
			return db, nil
		}
	}
	return db, err
}

// checkFolder finds damage that Pebble would take for a new store or for a crash, and then make worse by deleting the
// tables that it no longer knows. torn says that Pebble's manifest cannot be read to its end, which a power failure may
// cause harmlessly.
func checkFolder(dir folder) (torn, err error) {
	names, err := dir.fs.List(dir.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	desc, err := pebble.Peek(dir.dir, dir.fs)
	switch {
	case err != nil:
		return nil, err
	case !desc.Exists && slices.ContainsFunc(names, durable.IsTable):
		return nil, &durable.FileError{Path: dir.dir, Err: errors.New("it has tables, and no marker that names its manifest")}
	case !desc.Exists:
		return nil, nil
	}
	manifest, err := dir.read(dir.fs.PathBase(desc.ManifestFilename))
	if err != nil {
		return nil, err
	}
	bounds, err := readReplayBounds(manifest)
	if err == nil {
		return nil, checkLogs(dir, bounds)
	}
	torn = &durable.FileError{Path: desc.ManifestFilename, Err: err}
	if !slices.Contains(names, fmt.Sprintf("%06d.log", bounds.log)) { // it is deleted only after a later edit was synced
		return torn, torn
	}
	return torn, nil
}

// readReplayBounds returns what the readable edits of Pebble's manifest say. An edit begins with the comparer's name and
// some numbers, each optional and after its tag.
func readReplayBounds(manifest []byte) (b replayBounds, _ error) {
	const tagComparer, tagLogNumber, tagNextFile, tagLastSequence, tagPrevLogNumber = 1, 2, 3, 4, 9
	for edits := record.NewReader(bytes.NewReader(manifest), 0); ; {
		next, err := edits.Next()
		if err == io.EOF {
			return b, nil
		} else if err != nil {
			return b, err
		}
		edit, err := io.ReadAll(next)
		if err != nil {
			return b, err
		}
		r := reader{b: edit}
		tag := r.uvarint()
		if tag == tagComparer {
			r.bytes()
			tag = r.uvarint()
		}
		for ; tag == tagLogNumber || tag == tagPrevLogNumber || tag == tagNextFile; tag = r.uvarint() {
			if number := r.uvarint(); tag == tagLogNumber {
				b.log = number
			}
		}
		if b.sequence = math.MaxInt64; tag == tagLastSequence { // behind other tags it stays unknown
			b.sequence = r.uvarint()
		}
	}
}
