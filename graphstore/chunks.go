package graphstore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graphstore/internal/paged"
	"graticule/replication"
)

// Pebble holds three copies of a value while it writes one, and five while it compacts it. So from format level 3 on a
// large record is stored in chunks behind its key (docs/format/store.md). Replicas may differ in that; their checksums
// are of the whole record.
const (
	chunkedMin    = 1 << 20 // bytes of a row
	chunkSize     = 256 << 10
	chunkedRecord = 0x81 // in the place of the version; the record's length follows
	recordKeySize = 9
	recordMax     = 1 << 32 // no page holds more
)

type putFunc = func(key, value []byte) error

// recordWriter writes rows as records.
type recordWriter struct {
	put     putFunc
	chunked bool
	buf     []byte
}

func (s *Store) recordWriter(put putFunc) *recordWriter {
	return &recordWriter{put: put, chunked: s.cfg.Level != nil && s.cfg.Level() >= replication.Level3}
}

// write stores a row, or deletes its record for "". replaced is the length of the longest row that the key may hold now.
func (w *recordWriter) write(key []byte, r row, replaced int) (err error) {
	chunks := 0
	switch {
	case r == "":
		err = w.put(key, nil)
	case w.chunked && len(r) >= chunkedMin:
		chunks, err = w.writeChunks(key, r)
	default:
		w.buf = r.appendRecord(w.buf[:0])
		err = w.put(key, w.buf)
	}
	for ; replaced >= chunkedMin && chunks <= replaced/chunkSize+1 && err == nil; chunks++ {
		err = w.put(chunkKey(key, chunks), nil)
	}
	return err
}

func chunkKey(key []byte, number int) []byte {
	return binary.BigEndian.AppendUint32(slices.Clip(key), uint32(number))
}

func (w *recordWriter) writeChunks(key []byte, r row) (chunks int, err error) {
	size := 0
	for piece := range r.recordPieces {
		size += len(piece)
	}
	err = w.put(key, binary.AppendUvarint([]byte{chunkedRecord}, uint64(size)))
	w.buf = w.buf[:0]
	for piece := range r.recordPieces {
		for len(piece) > 0 && err == nil {
			n := min(len(piece), chunkSize-len(w.buf))
			w.buf, piece, size = append(w.buf, piece[:n]...), piece[n:], size-n
			if len(w.buf) == chunkSize || size == 0 {
				err = w.put(chunkKey(key, chunks), w.buf)
				w.buf, chunks = w.buf[:0], chunks+1
			}
		}
	}
	return chunks, err
}

// recordPieces yields what appendRecord writes, without copying the values.
func (r row) recordPieces(yield func([]byte) bool) {
	size, at := paged.Uvarint(string(r), 0)
	piece := binary.AppendUvarint(append([]byte{recordVersion}, r[at:at+int(size)]...), uint64(r.propCount()))
	if !yield(piece) {
		return
	}
	for key, value := range r.properties {
		if !yield(binary.AppendUvarint(piece[:0], uint64(key))) || !yield(paged.Bytes(value)) {
			return
		}
	}
}

func isRecordKey(key []byte) bool {
	return len(key) >= recordKeySize && (key[0] == prefixNode || key[0] == prefixRel)
}

func isChunked(key, value []byte) bool {
	return len(key) == recordKeySize && len(value) > 0 && value[0] == chunkedRecord && isRecordKey(key)
}

// streamValue gives the length of the iterator's value to begin, and then the value to piece: whole, or chunk by chunk.
// It leaves the iterator at the last chunk.
func streamValue(it *pebble.Iterator, begin func(size int), piece func([]byte)) error {
	value, err := it.ValueAndErr()
	if err != nil {
		return err
	}
	if !isChunked(it.Key(), value) {
		begin(len(value))
		piece(value)
		return nil
	}
	size, n := binary.Uvarint(value[1:])
	if n <= 0 || size > recordMax {
		return ErrDamaged
	}
	key := bytes.Clone(it.Key())
	begin(int(size))
	for number, left := 0, int(size); left > 0; number++ {
		if !it.Next() || !bytes.Equal(it.Key(), chunkKey(key, number)) {
			if err := it.Error(); err != nil {
				return err
			}
			return fmt.Errorf("%w: chunk %d is missing", ErrDamaged, number)
		}
		if value, err = it.ValueAndErr(); err != nil {
			return err
		}
		if len(value) != min(left, chunkSize) {
			return fmt.Errorf("%w: chunk %d has %d bytes", ErrDamaged, number, len(value))
		}
		piece(value)
		left -= len(value)
	}
	return nil
}

// wholeRecords widens a span so that it does not part a record from its chunks.
func wholeRecords(span pebble.KeyRange) pebble.KeyRange {
	if isRecordKey(span.Start) {
		span.Start = span.Start[:recordKeySize]
	}
	if isRecordKey(span.End) && len(span.End) > recordKeySize {
		span.End = recordKey(span.End[0], binary.BigEndian.Uint64(span.End[1:])+1)
	}
	return span
}

// replacedRows holds, by record key, the length of the longest large row that was replaced since the last save. Its
// chunks have to be deleted.
type replacedRows map[[recordKeySize]byte]int

func (m *replacedRows) note(prefix byte, id uint64, before row) {
	if len(before) >= chunkedMin {
		m.join(replacedRows{[recordKeySize]byte(recordKey(prefix, id)): len(before)})
	}
}

func (m *replacedRows) join(other replacedRows) {
	for key, size := range other {
		if *m == nil {
			*m = replacedRows{}
		}
		(*m)[key] = max((*m)[key], size)
	}
}
