package graphstore

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/durable"
)

// pagesVersion covers everything derived: rows, adjacency, order keys, the terms that analyzers produce. Raise it when
// any of them changes; pages of any other version are rebuilt, except as oldpages.go says.
const pagesVersion = 3

const (
	manifestBacklog = 5_000            // changed records that call for a new manifest
	manifestPause   = 10 * time.Second // at least, between two manifests
	manifestDuty    = 10               // and this many times as long as the last one took

	// A store with no more bytes of records, and few entities, is read whole at each start.
	smallStoreBytes = 8 << 20
)

// manifestSchedule bounds the work of a start after a crash.
type manifestSchedule struct {
	backlog   int // roughly the records that such a start would read
	running   bool
	notBefore time.Time
	waiting   atomic.Bool // the last attempt found no room, which is logged once
}

// addBacklog notes work that the manifest lacks, and has a new one written in the background once that is much. The
// caller holds applyMu.
func (s *Store) addBacklog(n int) {
	m := &s.pages.Load().schedule
	if m.backlog += n; m.backlog < manifestBacklog || m.running || s.working.Err() != nil {
		return
	}
	m.running = true
	working, pause := s.working, time.Until(m.notBefore)
	s.workers.Go(func() {
		select {
		case <-time.After(pause):
		case <-working.Done():
			return
		}
		s.applyMu.Lock()
		covered := m.backlog
		s.applyMu.Unlock()
		began := time.Now()
		if !s.refreshManifest() {
			covered = 0
		}
		s.applyMu.Lock()
		defer s.applyMu.Unlock()
		m.running, m.notBefore = false, time.Now().Add(max(manifestPause, manifestDuty*time.Since(began)))
		s.addBacklog(-covered)
	})
}

// requestManifest has a manifest written as soon as the schedule allows. The caller holds applyMu.
func (s *Store) requestManifest() {
	s.addBacklog(max(manifestBacklog-s.pages.Load().schedule.backlog, 0))
}

// refreshManifest writes a manifest unless the store is small, and reports whether nothing is left to do.
func (s *Store) refreshManifest() bool {
	if s.small() {
		return true
	}
	err := s.writeManifest()
	waits := errors.Is(err, errManifestTooLarge)
	if waited := s.pages.Load().schedule.waiting.Swap(waits); err != nil && (!waits || !waited) {
		s.cfg.Logger.Warn("the page manifest was not written; the next start takes longer", "error", err)
	}
	return err == nil
}

// small reports whether rebuilding is so quick that no files are worth keeping for it.
func (s *Store) small() bool {
	st := s.state.Load()
	s.unsaved.saving.Lock()
	journaling := s.pages.Load().journal.active
	s.unsaved.saving.Unlock()
	if journaling || st.file.Size() > 0 || st.nodes.Len()+st.rels.Len() > inlineMax {
		return false
	}
	for _, x := range st.indexes {
		if costly(x.def) && st.covered(x) > costlyMax {
			return false
		}
	}
	bytes, err := durable.TableBytes(s.db, []byte{prefixNode}, []byte{prefixRel + 1})
	return err == nil && bytes <= smallStoreBytes
}

var errManifestTooLarge = errors.New("the page manifest waits for room")

// manifestGuard returns a check that the rest of a manifest of st may be written, which other writers can change at any
// time. A manifest only speeds up a start and frees pages, so it must not take the space that DROP DATABASE needs.
func (s *Store) manifestGuard(st *state) func(written int64) error {
	if s.cfg.Room == nil {
		return func(int64) error { return nil }
	}
	cost := st.file.ManifestCost(st.encode)
	return func(written int64) error {
		if !s.cfg.Room.Affords(cost - written) {
			return errManifestTooLarge
		}
		return nil
	}
}

// writeManifest makes the pages of the newest state durable. It does not block Apply.
func (s *Store) writeManifest() error {
	p := s.pages.Load()
	p.writing.Lock()
	defer p.writing.Unlock()
	guard := s.manifestGuard(s.state.Load())
	if err := guard(0); err != nil {
		return err
	}
	s.unsaved.saving.Lock()
	st, err := s.saveLocked()
	obsolete := p.journal.rotate()
	s.unsaved.saving.Unlock()
	if err != nil {
		return err
	}
	if err := s.db.LogData(nil, pebble.Sync); err != nil { // the records must never be older than the manifest
		return err
	}
	const temporary = manifestName + ".new"
	out, err := p.create(temporary)
	if err != nil {
		return err
	}
	err = p.file.WriteManifest(out, func(e *paged.Encoder) { e.Guard(guard); st.encode(e) }, func() error {
		if err := out.Sync(); err != nil {
			return err
		}
		return p.commitManifest(temporary)
	})
	if err = errors.Join(err, out.Close()); err != nil {
		return errors.Join(err, p.remove(temporary))
	}
	return p.removeSegments(obsolete)
}

func (s *state) tables() [6]*paged.Table {
	return [...]*paged.Table{&s.nodes.Table, &s.rels.Table, &s.edges.rows[0], &s.edges.rows[1], &s.nodes.long, &s.rels.long}
}

func (s *state) encode(e *paged.Encoder) {
	e.Int(pagesVersion)
	e.String(string(s.appendMeta(nil)))
	for _, t := range s.tables() {
		e.Table(t)
	}
	e.Tree(&s.edges.dense)
	for _, sets := range [][]*bitset{s.labels, s.types} {
		e.Int(len(sets))
		for _, b := range sets {
			if b == nil {
				b = &bitset{}
			}
			e.Uint(uint64(b.n))
			e.Table(&b.rows)
		}
	}
	for _, d := range s.schema.indexes {
		if x := s.indexes[d.ID]; x != nil && x.body != nil {
			e.String(string(appendIndex(nil, d)))
			x.body.encode(e)
		}
	}
	e.String("")
}

// decode reads a manifest into a state that has its tokens and schema, and returns the manifest's metadata record.
func (s *state) decode(d *paged.Decoder) (meta string, err error) {
	version := d.Int()
	if version < 1 || version > pagesVersion {
		return "", fmt.Errorf("the pages have version %d, not %d", version, pagesVersion)
	}
	meta = d.Text()
	for _, t := range s.tables() {
		*t = d.Table()
	}
	s.edges.dense = d.Tree()
	for _, sets := range []*[]*bitset{&s.labels, &s.types} {
		for range d.Count() {
			*sets = append(*sets, &bitset{n: int64(d.Uint()), rows: d.Table()})
		}
	}
	for text := d.Text(); text != ""; text = d.Text() {
		r := reader{b: []byte(text)}
		def := r.index()
		if r.err != nil {
			return "", paged.ErrManifest
		}
		body := newStructure(def, s.file)
		if version == pagesVersion {
			body.decode(d)
		} else if !decodeOld(body, d, version) {
			continue
		}
		// Ids of indexes are never reused. One that the schema lacks was dropped since.
		if i := slices.IndexFunc(s.schema.indexes, func(x graph.Index) bool { return x.ID == def.ID }); i >= 0 {
			x := s.newIndex(s.schema.indexes[i])
			x.body, s.indexes[def.ID] = body, x
			if v, ok := body.(*vectorSet); ok && !v.Built() {
				x.filling = newPopulation(s.covered(x), v.Awaited)
				x.filling.done.Store(v.Scanned())
			}
		}
	}
	return meta, nil
}
