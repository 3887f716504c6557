package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/headroom"
	"graticule/replication"
)

// --- records on disk (docs/format/store.md) ---

const recordVersion = 1

// version reads the version of a record.
func (r *reader) version(newest byte) error {
	switch v := r.byte(); {
	case v == 0:
		return ErrDamaged
	case v > newest:
		return fmt.Errorf("record of version %d: %w", v, replication.ErrNewer)
	}
	return nil
}

func appendProps(dst []byte, props []graph.Property) []byte {
	dst, _ = appendPackedProps(dst, props, false)
	return dst
}

func appendPackedProps(dst []byte, props []graph.Property, mayPack bool) (_ []byte, anyPacked bool) {
	dst = binary.AppendUvarint(dst, uint64(len(props)))
	for _, p := range props {
		dst = binary.AppendUvarint(dst, uint64(p.Key))
		var packed bool
		dst, packed, _ = appendProperty(dst, p.Value, mayPack) // only storable values reach a record
		anyPacked = anyPacked || packed
	}
	return dst, anyPacked
}

func appendNodeHead(dst []byte, labels []graph.LabelID) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(labels)))
	for _, l := range labels {
		dst = binary.AppendUvarint(dst, uint64(l))
	}
	return dst
}

func appendRelHead(dst []byte, t graph.TypeID, start, end graph.NodeID) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(dst, uint64(t)), uint64(start)), uint64(end))
}

// appendRecord encodes a row for Pebble.
func (r row) appendRecord(dst []byte) []byte {
	size, at := paged.Uvarint(string(r), 0)
	dst = append(append(dst, recordVersion), r[at:at+int(size)]...)
	dst = binary.AppendUvarint(dst, uint64(r.propCount()))
	for key, value := range r.properties {
		dst = append(binary.AppendUvarint(dst, uint64(key)), value...)
	}
	return dst
}

// A recordReader validates records and turns them into rows.
type recordReader struct {
	buf        []byte
	duplicates int // values left out because their record had the key already
}

func (rr *recordReader) read(it *pebble.Iterator) (r row, err error) {
	record, err := it.ValueAndErr()
	if err == nil && len(it.Key()) != recordKeySize {
		err = ErrDamaged
	}
	if err == nil && isChunked(it.Key(), record) {
		return rr.readChunked(it)
	}
	if err == nil {
		r, err = rr.decode(it.Key()[0], record)
	}
	if err != nil {
		return "", fmt.Errorf("key %x: %w", it.Key(), err)
	}
	return r, nil
}

func (rr *recordReader) readChunked(it *pebble.Iterator) (r row, err error) {
	key := slices.Clone(it.Key())
	var record []byte
	err = streamValue(it, func(size int) {
		headroom.MakeRoom(3 * size) // as it is read, decoded and returned
		record, rr.buf = make([]byte, 0, size), make([]byte, 0, size+size/256)
	}, func(b []byte) { record = append(record, b...) })
	if err == nil {
		r, err = rr.decode(key[0], record)
	}
	if rr.buf = nil; err != nil {
		return "", fmt.Errorf("key %x: %w", key, err)
	}
	return r, nil
}

// lookUp is read for a key, and returns "" if it has no record.
func (rr *recordReader) lookUp(db *pebble.DB, key []byte) (r row, err error) {
	record, err := appendStored(nil, db, key)
	if errors.Is(err, pebble.ErrNotFound) {
		return "", nil
	}
	if err == nil && isChunked(key, record) {
		size, _ := binary.Uvarint(record[1:])
		record = nil
		for number := 0; uint64(len(record)) < size && err == nil; number++ {
			if record, err = appendStored(record, db, chunkKey(key, number)); errors.Is(err, pebble.ErrNotFound) {
				err = fmt.Errorf("%w: chunk %d is missing", ErrDamaged, number)
			}
		}
	}
	if err == nil {
		r, err = rr.decode(key[0], record)
	}
	if err != nil {
		return "", fmt.Errorf("key %x: %w", key, err)
	}
	return r, nil
}

func appendStored(dst []byte, db *pebble.DB, key []byte) ([]byte, error) {
	value, closer, err := db.Get(key)
	if err != nil {
		return dst, err
	}
	dst = append(dst, value...)
	return dst, closer.Close()
}

func (rr *recordReader) decode(prefix byte, record []byte) (row, error) {
	r := reader{b: record}
	if err := r.version(recordVersion); err != nil {
		return "", err
	}
	head := r.b
	if prefix == prefixNode {
		r.skipUvarints(r.count())
	} else {
		r.skipUvarints(3)
	}
	rr.buf = appendBytes(rr.buf[:0], head[:len(head)-len(r.b)])
	var last uint64
	for i := range r.count() {
		key, value := r.uvarint(), r.encodedValue()
		switch {
		case r.err != nil:
			return "", r.err
		case key < last || key >= uint64(anyKey):
			return "", ErrDamaged
		case key == last && i > 0: // from an import of a file with a repeated column
			rr.duplicates++
		default:
			rr.buf = appendBytes(binary.AppendUvarint(rr.buf, key), value)
		}
		last = key
	}
	return row(rr.buf), r.err
}

// encodedValue validates a value and returns its bytes.
func (r *reader) encodedValue() []byte {
	all := r.b
	r.skipValue(0)
	return all[:len(all)-len(r.b)]
}

func (r *reader) skipValue(depth int) {
	all := r.b
	switch kind := graph.Kind(r.byte()); {
	case depth > valueDepthMax:
		r.fail()
	case kind == graph.KindString || kind == graph.KindBytes:
		r.bytes()
	case kind == graph.KindInt:
		r.uvarint()
	case kind == graph.KindFloat:
		r.take(8)
	case isPacked(byte(kind)):
		r.packed(byte(kind))
	case kind == graph.KindList:
		for range r.count() {
			r.skipValue(depth + 1)
		}
	default:
		r.b = all
		r.value(depth)
	}
}
