package replication

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// EntryKind says what the payload of an Envelope is.
type EntryKind uint8

// The kinds of entries. Each state machine knows its own payloads.
const (
	KindChangeset EntryKind = 1 // a graph transaction's changeset
	KindLease     EntryKind = 2 // a lease of node and relationship ids
	KindCatalog   EntryKind = 3 // a command of the system database
	KindMark      EntryKind = 4 // nothing but the leader's time: a time mark, or a barrier

	// From Level3 on.
	KindCapture EntryKind = 5 // the mode of change data capture from here on
	KindSeal    EntryKind = 8 // closes the log to commits, or opens it again
	KindMirror  EntryKind = 9 // an entry of the log that a standby follows, or its promotion
)

// Envelope is what the leader proposes: a payload, the term in which the leader
// validated it (apply refuses an entry whose log term differs), the leader's
// wall clock in Unix nanoseconds, and the W3C trace context of the commit (the
// zero TraceID when it is not sampled).
//
// Layout (docs/format/envelope.md): version(1)=1 kind(1) flags(1) term(uvarint)
// time(varint) [history(8)] [trace id(16) span id(8)] payload. Flag 1: a trace context
// is there. Flag 2: a history is.
type Envelope struct {
	Kind    EntryKind
	Term    uint64
	Time    int64
	TraceID [16]byte
	SpanID  [8]byte
	Payload []byte
	// History is the tag of the log that the entry continues; zero without one. From Level4 on.
	History uint64
}

const (
	envelopeVersion = 1
	envelopeTraced  = 1
	envelopeTagged  = 2
)

var (
	// ErrBadEnvelope means that the bytes of an entry are not an Envelope.
	ErrBadEnvelope = errors.New("entry is not an envelope")
	// ErrNewer means bytes in a format that this version does not know. A copy
	// that meets one stops: to skip what others apply would make it differ.
	ErrNewer = errors.New("the data is in the format of a newer version of Graticule: upgrade this server")
)

// Sampled tells whether the commit is traced.
func (e *Envelope) Sampled() bool { return e.TraceID != [16]byte{} }

// Append encodes e after dst.
func (e *Envelope) Append(dst []byte) []byte {
	flags := byte(0)
	if e.Sampled() {
		flags |= envelopeTraced
	}
	if e.History != 0 {
		flags |= envelopeTagged
	}
	dst = append(dst, envelopeVersion, byte(e.Kind), flags)
	dst = binary.AppendUvarint(dst, e.Term)
	dst = binary.AppendVarint(dst, e.Time)
	if e.History != 0 {
		dst = binary.BigEndian.AppendUint64(dst, e.History)
	}
	if e.Sampled() {
		dst = append(dst, e.TraceID[:]...)
		dst = append(dst, e.SpanID[:]...)
	}
	return append(dst, e.Payload...)
}

// DecodeEnvelope decodes data; the payload shares it.
func DecodeEnvelope(data []byte) (Envelope, error) {
	var e Envelope
	if len(data) < 3 || data[0] == 0 {
		return e, ErrBadEnvelope
	}
	if data[0] > envelopeVersion || data[2]&^(envelopeTraced|envelopeTagged) != 0 {
		return e, fmt.Errorf("envelope of version %d with flags %x: %w", data[0], data[2], ErrNewer)
	}
	e.Kind = EntryKind(data[1])
	traced, tagged := data[2]&envelopeTraced != 0, data[2]&envelopeTagged != 0
	data = data[3:]
	term, n := binary.Uvarint(data)
	if n <= 0 {
		return e, ErrBadEnvelope
	}
	data = data[n:]
	e.Term = term
	t, n := binary.Varint(data)
	if n <= 0 {
		return e, ErrBadEnvelope
	}
	data = data[n:]
	e.Time = t
	if tagged {
		if len(data) < 8 || binary.BigEndian.Uint64(data) == 0 {
			return e, ErrBadEnvelope
		}
		e.History, data = binary.BigEndian.Uint64(data), data[8:]
	}
	if traced {
		if len(data) < 24 {
			return e, ErrBadEnvelope
		}
		copy(e.TraceID[:], data)
		copy(e.SpanID[:], data[16:])
		data = data[24:]
	}
	e.Payload = data
	return e, nil
}

// Traced tells whether the data of an entry carries a trace context.
func Traced(data []byte) bool {
	return len(data) > 2 && data[0] == envelopeVersion && data[2]&envelopeTraced != 0
}
