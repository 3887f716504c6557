package consensus

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"graticule/internal/headroom"
	"graticule/replication"
)

// wireVersion is the first byte of each connection. Released servers refuse any other, so it does not change: the
// protocol grows by kinds of messages, which are sent only once the cluster's format level allows.
const wireVersion = 1

// Sizes of frames, in bytes.
const (
	entriesMax = 64 << 20           // data of the entries in one message, more than replication.EntryMax
	frameMax   = entriesMax + 1<<20 // a whole frame
	believed   = 64 << 10           // memory taken for a frame before any of it has come: its length may be wrong
	sharedMax  = 1 << 20            // a larger frame is not kept for the sake of a small entry in it
	keptMax    = 256 << 10          // a larger buffer is not kept for the next frame
)

var errBadFrame = errors.New("bytes on a raft connection are not a valid message")

// cut leaves as many entries to a message as may go in one, at least the first.
// Raft goes on behind the last one that was sent. No message tells of a commit behind
// its own entries: a member may have others there, of a lost leader, and the library
// would take those for committed (it bounds the index by the end of the member's log,
// not by the last new entry as in figure 2 of the Raft paper).
func cut(q *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range q.Entries {
		if size += len(e.Data) + len(e.Extensions); size > entriesMax && i > 0 {
			q.Entries = q.Entries[:i]
			break
		}
	}
	q.LeaderCommitIndex = min(q.LeaderCommitIndex, lastOf(q))
}

// lastOf gives the index up to which a member that accepts a message has the leader's log.
func lastOf(q *raft.AppendEntriesRequest) uint64 { return q.PrevLogEntry + uint64(len(q.Entries)) }

// appendQuestion encodes a question as a frame after dst.
func appendQuestion(dst []byte, kind messageKind, m any) ([]byte, error) {
	f := fields{b: append(dst, 0, 0, 0, 0, byte(kind))}
	f.message(m)
	return f.frame(len(dst))
}

// A splice is a large payload that belongs at an offset of a frame, and is sent from where it is.
type splice struct {
	at   int
	data []byte
}

// spliceQuestion is appendQuestion that does not copy large payloads.
func spliceQuestion(dst []byte, kind messageKind, m any) ([]byte, []splice, error) {
	f := fields{b: append(dst, 0, 0, 0, 0, byte(kind)), splicing: true}
	f.message(m)
	frame, err := f.frame(len(dst))
	return frame, f.splices, err
}

// appendAnswer encodes what raft answered as a frame after dst.
func appendAnswer(dst []byte, kind messageKind, a raft.RPCResponse) ([]byte, error) {
	f := fields{b: append(dst, 0, 0, 0, 0, byte(kind))}
	var failure []byte
	if a.Error != nil {
		if failure = []byte(a.Error.Error()); len(failure) == 0 {
			failure = []byte("error without a text")
		}
	}
	f.bytes(&failure)
	if a.Error == nil {
		f.message(a.Response)
	}
	return f.frame(len(dst))
}

// frame puts the length before what was written from start on.
func (f *fields) frame(start int) ([]byte, error) {
	n := len(f.b) - start - 4
	for _, s := range f.splices {
		n += len(s.data)
	}
	if f.bad || n > frameMax {
		return nil, fmt.Errorf("write a raft message: it cannot be sent (%d bytes)", max(n, 0))
	}
	binary.BigEndian.PutUint32(f.b[start:], uint32(n))
	return f.b, nil
}

// readFrame gives the kind and content of the next frame, in memory of its own.
func readFrame(r *bufio.Reader) (messageKind, []byte, error) {
	head, err := r.Peek(4)
	if err != nil {
		return 0, nil, err
	}
	n := int(binary.BigEndian.Uint32(head))
	if n < 1 || n > frameMax {
		return 0, nil, fmt.Errorf("%w: %d bytes long", errBadFrame, n)
	}
	_, _ = r.Discard(4)
	b := make([]byte, min(n, believed))
	if _, err := io.ReadFull(r, b); err != nil {
		return 0, nil, err
	}
	if n > believed {
		b = append(headroom.Allocate(n)[:0], b...)[:n]
		if _, err := io.ReadFull(r, b[believed:]); err != nil {
			return 0, nil, err
		}
	}
	return messageKind(b[0]), b[1:], nil
}

// readQuestion decodes the content of a question.
func readQuestion(kind messageKind, b []byte) (any, error) {
	m := newQuestion(kind)
	if m == nil {
		return nil, fmt.Errorf("raft message of kind %d: %w", kind, replication.ErrNewer)
	}
	f := fields{b: b, reading: true}
	f.message(m)
	if f.bad || len(f.b) > 0 {
		return nil, fmt.Errorf("%w: a question of kind %d", errBadFrame, kind)
	}
	if q, ok := m.(*raft.AppendEntriesRequest); ok && len(b) > sharedMax {
		for _, e := range q.Entries {
			if len(e.Data) < len(b)/2 {
				e.Data = bytes.Clone(e.Data)
			}
		}
	}
	return m, nil
}

// refusal is an error that the other member answered with.
type refusal string

func (r refusal) Error() string { return string(r) }

// readAnswer decodes the content of an answer to m, or gives the refusal in it.
func readAnswer(b []byte, m any) error {
	f := fields{b: b, reading: true}
	var failure []byte
	if f.bytes(&failure); len(failure) == 0 {
		f.message(m)
	}
	if f.bad || len(f.b) > 0 {
		return fmt.Errorf("%w: an answer", errBadFrame)
	}
	if len(failure) > 0 {
		return refusal(failure)
	}
	return nil
}
