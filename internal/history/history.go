package history

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"

	"graticule/replication"
)

const (
	// epochsMax bounds the epochs that are kept. A history that is older than all of another's cannot be compared with it.
	epochsMax = 64
	epochSize = 5 * 8
)

var (
	// ErrDiverged means that two logs have different entries at one index.
	ErrDiverged = errors.New("the histories have diverged")
	// ErrMalformed means bytes that are not a History.
	ErrMalformed = errors.New("malformed history")
)

// History identifies a log up to an entry. The zero value is the empty log. Values are immutable and comparable.
type History struct {
	Index, Term uint64 // of the last entry; Term is 0 if it is not known
	Digest      uint64 // of that entry's data; 0 if it is not known

	// The rest counts from the first tagged entry on, and ignores entries without data: only some replicas see those.
	written uint64 // index of the last entry
	commits uint64
	epochs  string // oldest first
	partial bool   // there may be epochs before these
}

// epoch is a run of entries in one term.
type epoch struct {
	index, term, id uint64 // of its first entry
	after, commits  uint64 // History.written and History.commits before it
}

// At returns the history of which only the last entry is known.
func At(index, term, digest uint64) History {
	return History{Index: index, Term: term, Digest: digest, partial: true}
}

// DigestOf returns the digest of an entry's data.
func DigestOf(data []byte) uint64 {
	sum := sha256.Sum256(data)
	return binary.BigEndian.Uint64(sum[:])
}

// Tracked reports whether the log has a tagged entry.
func (h History) Tracked() bool { return h.epochs != "" }

// Commits counts the transactions since the first tagged entry.
func (h History) Commits() uint64 { return h.commits }

func (h History) count() int { return len(h.epochs) / epochSize }

func (h History) epoch(i int) epoch {
	field := func(n int) uint64 {
		at := i*epochSize + 8*n
		return binary.BigEndian.Uint64([]byte(h.epochs[at : at+8]))
	}
	return epoch{field(0), field(1), field(2), field(3), field(4)}
}

func (h History) with(e epoch) History {
	if h.count() == epochsMax {
		h.epochs, h.partial = h.epochs[epochSize:], true
	}
	b := []byte(h.epochs)
	for _, field := range []uint64{e.index, e.term, e.id, e.after, e.commits} {
		b = binary.BigEndian.AppendUint64(b, field)
	}
	h.epochs = string(b)
	return h
}

// Tag returns the tag for an entry that the leader of a term proposes. h must have all entries of earlier terms. The nonce
// is random, and the same for all that this leader proposes in the term.
//
// All entries of an epoch have one tag, which is its id. So entries that are proposed before the first one is applied
// are told from those of another leader of the same term, too.
func (h History) Tag(term uint64, nonce uint32) uint64 {
	if last := h.count() - 1; last >= 0 && h.epoch(last).term == term {
		return h.epoch(last).id
	}
	return uint64(h.link())<<32 | uint64(max(nonce, 1))
}

// link returns the upper half of the id of the next epoch. It depends on the last one, and on where that has ended.
func (h History) link() uint32 {
	if !h.Tracked() {
		return 0
	}
	var both [16]byte
	binary.BigEndian.PutUint64(both[:], h.epoch(h.count()-1).id)
	binary.BigEndian.PutUint64(both[8:], h.written)
	return max(uint32(DigestOf(both[:])>>32), 1)
}

// Next returns the history with one more entry, or ErrDiverged if that entry's tag is of another log.
func (h History) Next(e replication.Entry) (History, error) {
	next := h
	next.Index, next.Term, next.Digest = e.Index, e.Term, 0
	env, err := replication.DecodeEnvelope(e.Data)
	if err != nil || env.Term != e.Term || env.History == 0 { // it has no effect, or nothing tracks it
		return next, nil //nolint:nilerr // whoever applies the entry judges its bytes
	}
	joins := h.partial && !h.Tracked() // the epochs so far are not known, so any tag may follow
	if !joins && env.History != h.Tag(e.Term, uint32(env.History)) || e.Term < h.Term {
		return h, fmt.Errorf("%w: transaction %d continues another history", ErrDiverged, e.Index)
	}
	if last := h.count() - 1; last < 0 || h.epoch(last).term != e.Term {
		if last < 0 {
			h.written = e.Index - 1
		}
		next = next.with(epoch{e.Index, e.Term, env.History, h.written, h.commits})
	}
	if next.written = e.Index; env.Kind == replication.KindChangeset || env.Kind == replication.KindMirror {
		next.commits++
	}
	return next, nil
}

// Append encodes h after dst.
func (h History) Append(dst []byte) []byte {
	shape := uint64(h.count()) << 1
	if h.partial {
		shape |= 1
	}
	for _, u := range []uint64{h.Index, h.Term, h.Digest, h.written, h.commits, shape} {
		dst = binary.AppendUvarint(dst, u)
	}
	return append(dst, h.epochs...)
}

// Decode reads what Append wrote, and returns the bytes after it.
func Decode(b []byte) (h History, rest []byte, _ error) {
	var shape uint64
	for _, u := range []*uint64{&h.Index, &h.Term, &h.Digest, &h.written, &h.commits, &shape} {
		var n int
		if *u, n = binary.Uvarint(b); n <= 0 {
			return History{}, nil, ErrMalformed
		}
		b = b[n:]
	}
	count := shape >> 1
	if count > epochsMax || count*epochSize > uint64(len(b)) {
		return History{}, nil, ErrMalformed
	}
	h.epochs, h.partial = string(b[:count*epochSize]), shape&1 == 1
	return h, b[len(h.epochs):], nil
}

// MarshalText implements encoding.TextMarshaler.
func (h History) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, h.Append(nil)), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *History) UnmarshalText(text []byte) error {
	b, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		*h, b, err = Decode(b)
	}
	if err != nil || len(b) > 0 {
		return ErrMalformed
	}
	return nil
}
