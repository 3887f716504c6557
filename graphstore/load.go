package graphstore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// load returns the state of the records: from the manifest and the journal if they lead there, else by a rebuild.
func (s *Store) load() (*state, *pageFiles, error) {
	if err := s.cfg.folder().removePrefixed(ingestName); err != nil {
		return nil, nil, err
	}
	metadata, err := s.loadMetadata()
	if err != nil {
		return nil, nil, err
	}
	st, p, err := s.loadWith(metadata, s.resume)
	if err == nil {
		return st, p, nil
	}
	if s.cfg.folder().has(manifestName) { // these pages may be the last copy of what a damaged table held
		if err := s.verifyTables(context.Background(), nil, nil); err != nil {
			return nil, nil, err
		}
	}
	if !errors.Is(err, fs.ErrNotExist) {
		s.cfg.Logger.Warn("the page files cannot be used and are rebuilt from the records", "store", s.cfg.Dir, "cause", err)
	}
	if err := s.cfg.folder().removePages(); err != nil {
		return nil, nil, fmt.Errorf("remove page files: %w", err)
	}
	began := time.Now()
	if st, p, err = s.loadWith(metadata, s.rebuild); err != nil {
		return nil, nil, errors.Join(err, s.cfg.folder().removePages()) // they may be what fills the disk
	}
	if st.nodes.Len()+st.rels.Len() > inlineMax {
		s.cfg.Logger.Info("built pages from the records", "store", s.cfg.Dir, "nodes", st.nodes.Len(),
			"relationships", st.rels.Len(), "duration", time.Since(began))
	}
	return st, p, nil
}

// loadWith has fill put the graph into a copy of metadata, and opens the indexes that are missing then.
func (s *Store) loadWith(metadata *state, fill func(*state, *pageFiles) error) (_ *state, _ *pageFiles, err error) {
	st, p := metadata.fork(), s.newPageFiles()
	defer func() {
		if err != nil {
			p.close()
		}
	}()
	defer paged.Catch(&err)
	st.place(p.file)
	if err := fill(st, p); err != nil {
		return nil, nil, err
	}
	for _, d := range st.schema.indexes {
		if d.Type != graph.IndexLookup && st.indexes[d.ID] == nil {
			st.openIndex(d, atOpen)
			p.schedule.backlog = manifestBacklog
		}
	}
	st.indexedKeys, st.changed = indexedKeys{}, st.position.Index
	st.settle()
	p.journal.last = string(st.appendMeta(nil))
	return st, p, nil
}

// loadMetadata reads everything except nodes and relationships.
func (s *Store) loadMetadata() (*state, error) {
	st := newState()
	st.position.Incarnation = s.cfg.Incarnation
	s.seen = newDedupe()
	var defs *schema
	// The bounds keep Pebble away from the tables of nodes and relationships, which may be damaged and can be repaired.
	for _, keys := range [][2][]byte{{eventKeys.End, {prefixNode}}, {{prefixNode + 1}, {prefixRel}}, {{prefixRel + 1}, nil}} {
		it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: keys[0], UpperBound: keys[1]})
		if err != nil {
			return nil, err
		}
		for it.First(); it.Valid(); it.Next() {
			value, err := it.ValueAndErr()
			if err == nil {
				err = st.loadKey(it.Key(), value, &s.seen, &defs)
			}
			if err != nil {
				return nil, errors.Join(fmt.Errorf("key %x: %w", it.Key(), err), it.Close())
			}
		}
		if err := it.Close(); err != nil {
			return nil, err
		}
	}
	s.seen.sortTokens()
	if defs != nil {
		st.schema = defs
		return st, nil
	}
	for _, rel := range []bool{false, true} {
		st.addIndex(graph.Index{Name: lookupNames[rel], Type: graph.IndexLookup, Relationship: rel, Online: true, Populated: 100})
	}
	return st, nil
}

// resume reads the manifest, and then the records that were saved after it.
func (s *Store) resume(st *state, p *pageFiles) error {
	manifest, err := p.read(manifestName)
	if err != nil {
		return err
	}
	info, err := p.fs.Stat(p.path(pagesName))
	if err != nil {
		return err
	}
	var from string
	err = p.file.ReadManifest(manifest, info.Size(), func(d *paged.Decoder) (err error) {
		from, err = st.decode(d)
		return err
	})
	if err != nil {
		return err
	}
	st.checkOldVectorIndexes()
	to := string(st.appendMeta(nil))
	t, err := p.journal.resume(from, to)
	if errors.Is(err, errJournalGap) && precedes(from, st) {
		s.cfg.Logger.Warn("the page journal is incomplete; the pages are compared with all records", "store", s.cfg.Dir)
		p.schedule.backlog = manifestBacklog
		if err := reconcile(s.db, prefixNode, &st.nodes, p.file, st.putNode); err != nil {
			return err
		}
		return reconcile(s.db, prefixRel, &st.rels, p.file, st.putRel)
	}
	if err != nil || from == to {
		return err
	}
	p.schedule.backlog = manifestBacklog
	if err := readRecords(s.db, prefixNode, t.nodes.sorted(), st.putNode); err != nil {
		return err
	}
	return readRecords(s.db, prefixRel, t.rels.sorted(), st.putRel)
}

// precedes reports whether a metadata record is of an earlier state of the same log as st. Only then does st have all
// the tokens that it had.
func precedes(meta string, st *state) bool {
	var earlier state
	earlier.loadMeta(&reader{b: []byte(meta)})
	return earlier.position.Incarnation == st.position.Incarnation && earlier.position.Index < st.position.Index
}

// reconcile calls put for each row that differs from its record, with "" if it has none. That reads everything once,
// like a rebuild, but keeps the indexes, which can cost far more.
func reconcile[ID ~uint64](db *pebble.DB, prefix byte, rows *rowTable, f *paged.File, put func(ID, row)) error {
	var next uint64
	deleteBelow := func(end uint64) {
		for id, ok := rows.Next(next); ok && id < end; id, ok = rows.Next(id + 1) {
			put(ID(id), "")
		}
	}
	err := scanRecords(db, prefix, new(recordReader), f, func(id uint64, r row) {
		if deleteBelow(id); rows.get(id) != r {
			put(ID(id), r)
		}
		next = id + 1
	})
	if err == nil {
		deleteBelow(math.MaxUint64)
	}
	return err
}

// readRecords calls put with the row of each id, "" if it has no record.
func readRecords[ID ~uint64](db *pebble.DB, prefix byte, ascending []ID, put func(ID, row)) error {
	if seekRecords(db, prefix, ascending, put) == nil {
		return nil
	}
	// An iterator reads every table that overlaps a key. A lookup ends at the newest version, and so gets past damage in
	// older tables, which the pages can then repair. Only behind a deletion does Pebble read on.
	var records recordReader
	for _, id := range ascending {
		r, err := records.lookUp(db, recordKey(prefix, uint64(id)))
		if err != nil {
			return err
		}
		put(id, r)
	}
	return nil
}

func seekRecords[ID ~uint64](db *pebble.DB, prefix byte, ascending []ID, put func(ID, row)) (err error) {
	it, err := db.NewIter(nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	var key []byte
	var records recordReader
	for i, id := range ascending {
		key = binary.BigEndian.AppendUint64(append(key[:0], prefix), uint64(id))
		// Seeking only when behind crosses a run of deleted records once, not once for each of them.
		if i == 0 || it.Valid() && string(it.Key()) < string(key) {
			it.SeekGE(key)
		}
		var r row
		if err = it.Error(); it.Valid() && string(it.Key()) == string(key) {
			r, err = records.read(it)
		}
		if err != nil {
			return err
		}
		put(id, r)
	}
	return nil
}
