package graphstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"

	"graticule/graphstore/internal/paged"
)

// A small commit can change many large records, and a batch is held in memory. Past batchMax bytes the records are
// streamed into a file instead, which Pebble ingests just as atomically.
const (
	batchMax   = 16 << 20
	ingestName = "records.ingest"
)

var errBatchFull = errors.New("the records do not fit into a batch")

// write saves the records in t as they are in st, atomically with the position.
func (s *Store) write(st *state, t *touched, seen []pair) (err error) {
	before := s.retainedBefore(st, t)
	var kept retained
	each := func(put putFunc) (err error) {
		s.unsaved.large = 0
		if kept, err = st.writeEvents(t.captured, before, put); err != nil {
			return err
		}
		return st.eachChange(t, seen, s.recordWriter(func(key, value []byte) error {
			s.unsaved.count(value)
			return put(key, value)
		}))
	}
	b := s.db.NewBatch()
	err = each(func(key, value []byte) error {
		switch {
		case b.Len()+len(value) > batchMax:
			return errBatchFull
		case value == nil:
			return b.Delete(key, nil)
		}
		return b.Set(key, value, nil)
	})
	if err == nil {
		err = b.Commit(pebble.NoSync)
	}
	if err = errors.Join(err, b.Close()); errors.Is(err, errBatchFull) {
		err = s.ingest(each)
	}
	s.savedEvents(st, t, kept, err)
	return err
}

func (s *Store) ingest(each func(putFunc) error) error {
	// The file is durable at once, so everything before it has to be. Ingest would flush too, but could not give up.
	if err := s.flush(); err != nil {
		return err
	}
	dir := s.cfg.folder()
	w, err := s.newTable(ingestName)
	if err != nil {
		return err
	}
	err = each(func(key, value []byte) error {
		if value == nil {
			return w.Delete(key)
		}
		return w.Set(key, value)
	})
	if err = errors.Join(err, w.Close()); err == nil {
		err = s.db.Ingest(context.Background(), []string{dir.path(ingestName)})
	}
	if err != nil {
		return errors.Join(err, dir.remove(ingestName))
	}
	return nil
}

// newTable creates a table for Pebble to ingest.
func (s *Store) newTable(name string) (*sstable.Writer, error) {
	f, err := s.cfg.folder().create(name)
	if err != nil {
		return nil, err
	}
	options := s.options()
	options.EnsureDefaults()
	return sstable.NewWriter(objstorageprovider.NewFileWritable(f), options.MakeWriterOptions(0, s.db.TableFormat())), nil
}

func (u *unsaved) count(record []byte) {
	if len(record) >= largeRecord {
		u.large += len(record)
	}
}

// eachChange calls w.put once for each changed key, in order. A nil value is a deletion.
func (s *state) eachChange(t *touched, seen []pair, w *recordWriter) (err error) {
	defer paged.Catch(&err)
	pairs := s.changedMetadata(t, seen)
	putBelow := func(prefix byte) {
		for ; err == nil && len(pairs) > 0 && pairs[0].key[0] < prefix; pairs = pairs[1:] {
			if len(pairs) == 1 || !bytes.Equal(pairs[0].key, pairs[1].key) { // the last change of a key counts
				err = w.put(pairs[0].key, pairs[0].value)
			}
		}
	}
	if putBelow(prefixNode); err == nil {
		err = putRecords(prefixNode, t.nodes.sorted(), &s.nodes, t.replaced, w)
	}
	if putBelow(prefixRel); err == nil {
		err = putRecords(prefixRel, t.rels.sorted(), &s.rels, t.replaced, w)
	}
	putBelow(0xff)
	return err
}

// changedMetadata returns the changes other than nodes and relationships, by key.
func (s *state) changedMetadata(t *touched, seen []pair) []pair {
	pairs := append([]pair{{[]byte{prefixMeta}, s.appendMeta(nil)}}, seen...)
	for _, t := range t.tokens {
		key := binary.BigEndian.AppendUint32([]byte{prefixToken, byte(t.kind)}, t.id)
		pairs = append(pairs, pair{key, []byte(s.tokens[t.kind].name(t.id))})
	}
	if t.schema && s.schema.typed() || t.capture || t.format {
		pairs = append(pairs, pair{[]byte{prefixFormat}, []byte{max(s.format, 2)}})
	}
	if t.capture || len(t.captured) > 0 {
		pairs = append(pairs, pair{[]byte{prefixCapture}, s.capture.append(nil)})
	}
	if t.schema {
		pairs = append(pairs, pair{[]byte{prefixSchema}, s.schema.append(nil)})
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return bytes.Compare(a.key, b.key) })
	return pairs
}

func putRecords[ID ~uint64](prefix byte, ids []ID, rows *rowTable, replaced replacedRows, w *recordWriter) error {
	var key []byte
	for _, id := range ids {
		key = binary.BigEndian.AppendUint64(append(key[:0], prefix), uint64(id))
		if err := w.write(key, rows.get(uint64(id)), replaced[[recordKeySize]byte(key)]); err != nil {
			return err
		}
	}
	return nil
}
