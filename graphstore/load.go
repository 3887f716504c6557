package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// load returns the state of the records: from the manifest and the journal if they lead there, else by a rebuild.
func (s *Store) load() (*state, *pageFiles, error) {
	if err := s.cfg.folder().remove(ingestName); err != nil {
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
	st, p := metadata.fork(), newPageFiles(s.cfg)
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
func (s *Store) loadMetadata() (_ *state, err error) {
	st := newState()
	st.position.Incarnation = s.cfg.Incarnation
	s.seen = newDedupe()
	it, err := s.db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	var defs *schema
	for it.First(); it.Valid(); {
		key := it.Key()
		if key[0] == prefixNode || key[0] == prefixRel {
			it.SeekGE([]byte{key[0] + 1})
			continue
		}
		value, err := it.ValueAndErr()
		if err == nil {
			err = st.loadKey(key, value, &s.seen, &defs)
		}
		if err != nil {
			return nil, fmt.Errorf("key %x: %w", key, err)
		}
		it.Next()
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
	to := string(st.appendMeta(nil))
	t, err := p.journal.resume(from, to)
	if err != nil || from == to {
		return err
	}
	p.schedule.backlog = manifestBacklog
	if err := readRecords(s.db, prefixNode, t.nodes.sorted(), st.putNode); err != nil {
		return err
	}
	return readRecords(s.db, prefixRel, t.rels.sorted(), st.putRel)
}

// readRecords calls put with the row of each id, "" if it has no record.
func readRecords[ID ~uint64](db *pebble.DB, prefix byte, ascending []ID, put func(ID, row)) (err error) {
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
