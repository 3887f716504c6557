package stream

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"

	"graticule/internal/headroom"
	"graticule/replication"
)

type frameKind byte

const (
	frameHello      frameKind = 1 // subscriber: the position it holds
	frameEntries    frameKind = 2 // committed entries in order
	frameMark       frameKind = 3 // sender's committed index and time: a sign of life
	frameCheckpoint frameKind = 4 // an archive follows in frameBytes, ended by an empty one
	frameBytes      frameKind = 5
	frameAck        frameKind = 6 // subscriber: the index it has applied

	// From format level 2 on.
	frameInventory frameKind = 7 // subscriber, before its hello: blocks it has of an interrupted checkpoint
	frameDelta     frameKind = 8 // as frameCheckpoint, without those blocks; the body is the checkpoint's size
)

// frameMax bounds the body of a frame.
const frameMax = 64 << 20

// believed is how much memory is taken for a frame before any of it has come: its
// length may be wrong.
const believed = 64 << 10

// ErrBadFrame means bytes that are not a frame.
var ErrBadFrame = errors.New("bytes on a feed are not a valid frame")

func appendFrame(dst []byte, kind frameKind, body []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(body)+1))
	crc := crc32.Update(crc32.ChecksumIEEE([]byte{byte(kind)}), crc32.IEEETable, body)
	dst = binary.BigEndian.AppendUint32(dst, crc)
	return append(append(dst, byte(kind)), body...)
}

func writeFrame(w io.Writer, kind frameKind, body []byte) error {
	_, err := w.Write(appendFrame(nil, kind, body))
	return err
}

func readFrame(r io.Reader) (frameKind, []byte, error) {
	var head [9]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n < 1 || n > frameMax {
		return 0, nil, fmt.Errorf("%w: %d bytes long", ErrBadFrame, n)
	}
	body := make([]byte, min(n-1, believed))
	if _, err := io.ReadFull(r, body); err != nil {
		return 0, nil, err
	}
	if n-1 > believed {
		body = append(headroom.Allocate(int(n - 1))[:0], body...)[:n-1]
		if _, err := io.ReadFull(r, body[believed:]); err != nil {
			return 0, nil, err
		}
	}
	if crc32.Update(crc32.ChecksumIEEE(head[8:]), crc32.IEEETable, body) != binary.BigEndian.Uint32(head[4:]) {
		return 0, nil, fmt.Errorf("%w: its checksum differs", ErrBadFrame)
	}
	return frameKind(head[8]), body, nil
}

func appendEntries(dst []byte, es []replication.Entry) []byte {
	for _, e := range es {
		dst = append(appendEntryHeader(dst, e), e.Data...)
	}
	return dst
}

func appendEntryHeader(dst []byte, e replication.Entry) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(dst, e.Index), e.Term), uint64(len(e.Data)))
}

// writeEntries writes a batch as one frame. Only its last entry can be larger than a batch, and is then not copied.
func writeEntries(w io.Writer, es []replication.Entry) error {
	last := es[len(es)-1]
	if len(last.Data) <= batchBytes {
		return writeFrame(w, frameEntries, appendEntries(nil, es))
	}
	start := appendFrame(nil, frameEntries, appendEntryHeader(appendEntries(nil, es[:len(es)-1]), last))
	binary.BigEndian.PutUint32(start, binary.BigEndian.Uint32(start)+uint32(len(last.Data)))
	binary.BigEndian.PutUint32(start[4:], crc32.Update(binary.BigEndian.Uint32(start[4:]), crc32.IEEETable, last.Data))
	_, err := (&net.Buffers{start, last.Data}).WriteTo(w)
	return err
}

func decodeEntries(b []byte) ([]replication.Entry, error) {
	var out []replication.Entry
	next := func() uint64 {
		v, n := binary.Uvarint(b)
		if n <= 0 {
			b = nil
			return ^uint64(0)
		}
		b = b[n:]
		return v
	}
	for len(b) > 0 {
		e := replication.Entry{Index: next(), Term: next()}
		size := next()
		if size > uint64(len(b)) {
			return nil, ErrBadFrame
		}
		e.Data, b = b[:size:size], b[size:]
		out = append(out, e)
	}
	return out, nil
}
