package transport

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// compressedKind, added to the kind in a stream's head, says that both directions consist of records
// (docs/format/transport.md).
const compressedKind Kind = 0x20

const (
	recordHeader = 3
	recordMax    = 64 << 10 // plain bytes
	recordPacked = 1 << 23  // header flag
	compressMin  = 256      // smaller writes gain next to nothing beside their packet's overhead
)

var errBadRecord = errors.New("malformed record on a compressed stream")

// recordCodec serves all streams of an endpoint. Records are compressed independently, so an idle stream holds no
// compression state.
type recordCodec struct {
	once    sync.Once
	encoder *zstd.Encoder
	decoder *zstd.Decoder
}

// open makes the codec at its first use. The options are valid, so neither constructor fails.
func (c *recordCodec) open() *recordCodec {
	c.once.Do(func() {
		c.encoder, _ = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(recordMax),
			zstd.WithEncoderCRC(false))
		c.decoder, _ = zstd.NewReader(nil, zstd.WithDecoderMaxMemory(recordMax))
	})
	return c
}

// CompressTo sets to which servers new streams that carry graph data are compressed. They must support format level 2.
func (e *Endpoint) CompressTo(wanted func(server string) bool) { e.compress.Store(&wanted) }

func (e *Endpoint) compresses(server string, kind Kind) bool {
	wanted := e.compress.Load()
	return wanted != nil && compressible(kind) && (*wanted)(server)
}

func compressible(kind Kind) bool { return kind >= Raft && kind <= Query }

// records compresses a stream. Each write is sent at once. A read may be repeated after a timeout; a write may not.
type records struct {
	stream io.ReadWriter
	codec  *recordCodec
	record []byte // what has arrived of the next record
	plain  []byte // decoded and not yet read
}

func (r *records) Write(b []byte) (written int, err error) {
	out := make([]byte, recordHeader, recordHeader+min(len(b), recordMax)+32) // zstd may add a little
	for chunk := range slices.Chunk(b, recordMax) {
		if len(chunk) >= compressMin {
			out = r.codec.open().encoder.EncodeAll(chunk, out[:recordHeader])
		}
		header := recordPacked | (len(out) - recordHeader)
		if len(chunk) < compressMin || len(out)-recordHeader >= len(chunk) {
			out, header = append(out[:recordHeader], chunk...), len(chunk)
		}
		out[0] = byte(header >> 16)
		binary.BigEndian.PutUint16(out[1:], uint16(header))
		if _, err := r.stream.Write(out); err != nil {
			return written, err
		}
		written += len(chunk)
	}
	return written, nil
}

func (r *records) Read(b []byte) (int, error) {
	for len(r.plain) == 0 {
		if err := r.next(); err != nil {
			return 0, err
		}
	}
	n := copy(b, r.plain)
	r.plain = r.plain[n:]
	return n, nil
}

func (r *records) next() error {
	if err := r.fill(recordHeader); err != nil {
		return err
	}
	header := int(r.record[0])<<16 | int(binary.BigEndian.Uint16(r.record[1:]))
	size := header &^ recordPacked
	if size > recordMax {
		return fmt.Errorf("%w: %d bytes", errBadRecord, size)
	}
	if err := r.fill(recordHeader + size); err != nil {
		return err
	}
	plain := r.record[recordHeader:]
	if header&recordPacked != 0 {
		var err error
		if plain, err = r.codec.open().decoder.DecodeAll(plain, nil); err != nil {
			return fmt.Errorf("%w: %v", errBadRecord, err)
		}
	}
	r.plain, r.record = plain, r.record[:0]
	return nil
}

// fill reads until the record has size bytes.
func (r *records) fill(size int) error {
	have := len(r.record)
	if have >= size {
		return nil
	}
	r.record = slices.Grow(r.record, size-have)
	n, err := io.ReadFull(r.stream, r.record[have:size])
	if r.record = r.record[:have+n]; have > 0 && errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
