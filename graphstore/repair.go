package graphstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"graticule/graphstore/internal/paged"
)

// allKeys spans every key prefix.
var allKeys = pebble.KeyRange{Start: []byte{0}, End: []byte{0xff}}

// repairTableMax is the size of the tables that a repair writes, before compression.
const repairTableMax = 32 << 20

func tableName(t pebble.SSTableInfo) string { return t.BackingSSTNum.String() + ".sst" }

// spanOf returns the keys that the damaged tables may hold, and one of their errors; nil if none is in use any more.
func (s *Store) spanOf(damaged map[string]error) (span pebble.KeyRange, cause error) {
	if len(damaged) == 0 {
		return span, nil
	}
	levels, err := s.db.SSTables()
	if err != nil { // a table was missing at Open, and Pebble does not say what it held
		return allKeys, damaged[slices.Min(slices.Collect(maps.Keys(damaged)))]
	}
	for _, t := range slices.Concat(levels...) {
		err := damaged[tableName(t)]
		if err == nil {
			continue
		}
		start, end := t.Smallest.UserKey, append(slices.Clone(t.Largest.UserKey), 0)
		if cause == nil || bytes.Compare(start, span.Start) < 0 {
			span.Start = start
		}
		if cause == nil || bytes.Compare(end, span.End) > 0 {
			span.End = end
		}
		cause = err
	}
	return span, cause
}

// rewrite replaces all records in span by what the newest state holds, in one atomic step that reads none of the tables
// inside the span. Saves wait meanwhile, and so does Apply once much is unsaved.
func (s *Store) rewrite(ctx context.Context, span pebble.KeyRange, withoutApply func(func())) error {
	span = wholeRecords(span)
	var st *state
	var metadata []pair
	withoutApply(func() { // the commits that were seen must be those of st
		s.unsaved.saving.Lock()
		if _, err := s.saveLocked(); err != nil { // the keys outside the span would be older than those in it
			span = allKeys
		}
		st = s.state.Load()
		metadata = st.metadataIn(span, &s.seen)
	})
	defer s.unsaved.saving.Unlock()
	if err := s.giveUpEvents(span, st); err != nil {
		return err
	}
	if kept := s.changes.retained.Load(); *kept != (retained{}) && within(span, []byte{prefixRetained}) {
		metadata = append(metadata, pair{[]byte{prefixRetained}, kept.append(nil)})
	}
	if err := s.db.LogData(nil, pebble.Sync); err != nil { // the new tables are durable at once, so all else must be
		return err
	}
	out := repairWriter{ctx: ctx, store: s}
	err := errors.Join(st.eachKey(span, metadata, s.recordWriter(out.put)), out.closeTable())
	if err == nil {
		s.damage.repairs.Add(1)
		if len(out.paths) == 0 {
			err = s.db.Excise(ctx, span)
		} else {
			_, err = s.db.IngestAndExcise(ctx, out.paths, nil, nil, span)
		}
		s.damage.repairs.Add(1)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("write records from the pages: %w", err), s.cfg.folder().removePrefixed(ingestName))
	}
	return nil
}

func within(span pebble.KeyRange, key []byte) bool {
	return bytes.Compare(span.Start, key) <= 0 && bytes.Compare(key, span.End) < 0
}

// metadataIn returns the keys in span other than nodes and relationships, in no order. The caller holds applyMu.
func (s *state) metadataIn(span pebble.KeyRange, seen *dedupe) (pairs []pair) {
	if first := span.Start[0]; (first == prefixNode || first == prefixRel) && span.End[0] == first {
		return nil
	}
	add := func(key, value []byte) {
		if within(span, key) {
			pairs = append(pairs, pair{key, value})
		}
	}
	add([]byte{prefixFormat}, []byte{s.format})
	if s.position.Index > 0 {
		add([]byte{prefixMeta}, s.appendMeta(nil))
	}
	if s.capture.Version > 0 {
		add([]byte{prefixCapture}, s.capture.append(nil))
	}
	if s.schemaStored {
		add([]byte{prefixSchema}, s.schema.append(nil))
	}
	for kind := range s.tokens {
		for id, name := range s.tokens[kind].all() {
			add(binary.BigEndian.AppendUint32([]byte{prefixToken, byte(kind)}, uint32(id)), []byte(name))
		}
	}
	for origin, log := range seen.origins {
		log.indexes.Scan(func(sequence, index uint64) bool {
			key := binary.BigEndian.AppendUint64(slices.Concat([]byte{prefixOrigin}, origin[:]), sequence)
			add(key, binary.AppendUvarint(nil, index))
			return true
		})
	}
	for token, rank := range seen.tokens {
		add(append([]byte{prefixClient}, token...), rank.stored())
	}
	return pairs
}

// eachKey calls w.put, in order, for the metadata and for each node and relationship in span.
func (s *state) eachKey(span pebble.KeyRange, metadata []pair, w *recordWriter) (err error) {
	defer paged.Catch(&err)
	slices.SortFunc(metadata, func(a, b pair) int { return bytes.Compare(a.key, b.key) })
	putBelow := func(prefix byte) {
		for ; err == nil && len(metadata) > 0 && metadata[0].key[0] < prefix; metadata = metadata[1:] {
			err = w.put(metadata[0].key, metadata[0].value)
		}
	}
	for i, rows := range []*rowTable{&s.nodes, &s.rels} {
		prefix := recordPrefixes[i]
		if putBelow(prefix); span.Start[0] > prefix {
			continue
		}
		var from [8]byte
		if span.Start[0] == prefix {
			copy(from[:], span.Start[1:])
		}
		for id, ok := rows.Next(binary.BigEndian.Uint64(from[:])); ok && err == nil; id, ok = rows.Next(id + 1) {
			key := recordKey(prefix, id)
			if bytes.Compare(key, span.End) >= 0 {
				break
			}
			if within(span, key) {
				err = w.write(key, rows.get(id), 0)
			}
		}
	}
	putBelow(0xff)
	return err
}

// repairWriter writes ascending keys into tables for Pebble to ingest.
type repairWriter struct {
	ctx   context.Context
	store *Store
	table *sstable.Writer
	size  int
	paths []string
}

func (w *repairWriter) put(key, value []byte) (err error) {
	if w.table == nil {
		name := fmt.Sprintf("%s.%d", ingestName, len(w.paths))
		if w.table, err = w.store.newTable(name); err != nil {
			return err
		}
		w.size, w.paths = 0, append(w.paths, w.store.cfg.folder().path(name))
	}
	if err := w.table.Set(key, value); err != nil {
		return err
	}
	if w.size += len(key) + len(value); w.size < repairTableMax {
		return nil
	}
	return errors.Join(w.closeTable(), w.ctx.Err())
}

func (w *repairWriter) closeTable() error {
	table := w.table
	if w.table = nil; table == nil {
		return nil
	}
	return table.Close()
}
