package graphstore

import (
	"encoding/binary"
	"errors"

	"graticule/internal/history"
	"graticule/replication"
)

var (
	// ErrSealed is the result of a commit in a log that takes none: it is sealed, or mirrors another.
	ErrSealed = errors.New("the database takes no commits")
	// ErrOutOfOrder is the result of a mirrored entry that does not follow the last one, or comes after the promotion.
	ErrOutOfOrder = errors.New("the entry does not continue the mirrored log")
)

// Mode says which commits a log takes. It changes only through entries of that log, so that a leader with an outdated
// catalog can neither add a commit after a switchover nor mirror one after a promotion.
type Mode struct {
	// Seal counts how often the log was sealed and unsealed; see Sealed.
	Seal uint64
	// Mirroring is set in a standby until it is promoted.
	Mirroring bool
	// Source is how far the mirrored log has been applied. It stays after the promotion.
	Source SourcePosition
}

// SourcePosition is a place in a mirrored log.
type SourcePosition struct {
	Index uint64
	Time  int64  // of the newest entry, in Unix nanoseconds by the source's clocks
	Seal  uint64 // the source's Mode.Seal there
}

// Sealed reports whether a count of seals stands for a sealed log.
func Sealed(seal uint64) bool { return seal%2 == 1 }

// Writable reports whether the log takes commits of its own.
func (m Mode) Writable() bool { return !m.Mirroring && !Sealed(m.Seal) }

// Mode returns the mode at the applied position.
func (s *Store) Mode() Mode { return s.state.Load().mode }

// EncodeSeal makes the payload of a KindSeal entry. A count that is not above the log's has no effect.
func EncodeSeal(seal uint64) []byte { return binary.AppendUvarint(nil, seal) }

// AppendMirror appends the payload of a KindMirror entry: an entry of the source, to be applied only if the last one
// that was mirrored has the index after. The entries between the two must be without effect.
func AppendMirror(dst []byte, after uint64, e replication.Entry) []byte {
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, after), e.Index)
	return append(binary.AppendUvarint(dst, e.Term), e.Data...)
}

// EncodePromotion makes the payload of the KindMirror entry that ends mirroring at an index of the source.
func EncodePromotion(after uint64) []byte { return AppendMirror(nil, after, replication.Entry{}) }

func kindOf(data []byte) replication.EntryKind {
	if len(data) < 2 {
		return 0
	}
	return replication.EntryKind(data[1])
}

// admit applies the mode to an entry. It returns what is left to apply: the entry itself, the one that it mirrors
// under the same index, or one without data. refused is the entry's result; malformed stops the replica.
func (s *state) admit(e replication.Entry) (rest replication.Entry, refused, malformed error) {
	kind := kindOf(e.Data)
	if kind == replication.KindChangeset && !s.mode.Writable() {
		return replication.Entry{}, ErrSealed, nil
	}
	if kind != replication.KindSeal && kind != replication.KindMirror {
		return e, nil, nil
	}
	env, err := replication.DecodeEnvelope(e.Data)
	switch {
	case err != nil:
		return rest, nil, err
	case env.Term != e.Term:
		return rest, ErrStaleTerm, nil
	}
	r := reader{b: env.Payload}
	if kind == replication.KindSeal {
		s.mode.Seal = max(s.mode.Seal, r.uvarint())
		return rest, nil, r.err
	}
	after, index, term := r.uvarint(), r.uvarint(), r.uvarint()
	switch {
	case r.err != nil:
		return rest, nil, r.err
	case !s.mode.Mirroring || after != s.mode.Source.Index || index != 0 && index <= after:
		return rest, ErrOutOfOrder, nil
	case index == 0:
		s.mode.Mirroring = false
		return rest, nil, nil
	}
	if err := s.followSource(replication.Entry{Term: term, Index: index, Data: r.b}); err != nil {
		return rest, err, nil
	}
	s.mode.Source.Index = index
	rest, err = s.mode.Source.admit(replication.Entry{Term: term, Index: e.Index, Data: r.b})
	return rest, nil, err
}

// admit returns an entry of the source, without data if it had no effect on the graph there.
func (p *SourcePosition) admit(e replication.Entry) (replication.Entry, error) {
	if len(e.Data) == 0 {
		return e, nil
	}
	env, err := replication.DecodeEnvelope(e.Data)
	switch {
	case err != nil:
		return e, err
	case env.Term != e.Term, env.Kind == replication.KindMirror: // a standby is archived only after its promotion
		return replication.Entry{}, nil
	case env.Kind == replication.KindCapture: // a standby has a mode of its own
		return replication.Entry{}, nil
	case env.Kind == replication.KindSeal:
		r := reader{b: env.Payload}
		p.Seal = max(p.Seal, r.uvarint())
		return replication.Entry{}, r.err
	case env.Kind == replication.KindChangeset && Sealed(p.Seal):
		return replication.Entry{}, nil
	}
	p.Time = max(p.Time, env.Time)
	return e, nil
}

// metaMode tags the mode at the end of the metadata record. The zero mode is left out.
const metaMode = 'M'

func (m Mode) append(dst []byte) []byte {
	if m == (Mode{}) {
		return dst
	}
	mirroring := byte(0)
	if m.Mirroring {
		mirroring = 1
	}
	dst = binary.AppendUvarint(append(dst, metaMode, mirroring), m.Seal)
	dst = binary.AppendVarint(binary.AppendUvarint(dst, m.Source.Index), m.Source.Time)
	return binary.AppendUvarint(dst, m.Source.Seal)
}

func (r *reader) mode() (m Mode) {
	if len(r.b) == 0 || r.b[0] != metaMode {
		return m
	}
	r.byte()
	m.Mirroring, m.Seal = r.byte() == 1, r.uvarint()
	m.Source = SourcePosition{Index: r.uvarint(), Time: r.varint(), Seal: r.uvarint()}
	return m
}

// FoundStandby is Found for a database that mirrors the log which the checkpoint comes from. It keeps the ids of past
// commits, by which duplicates in that log are known, and therefore the index too: theirs must not lie in the future.
func FoundStandby(dir string, incarnation uint64) error {
	return FoundStandbyAt(dir, incarnation, replication.SupportedLevel())
}

// FoundStandbyAt is FoundStandby in a cluster at a format level. Below level 4 it stores no history of the source.
func FoundStandbyAt(dir string, incarnation uint64, level replication.FormatLevel) error {
	return found(dir, func(st *state) {
		st.mode = Mode{Mirroring: true, Source: SourcePosition{Index: st.position.Index, Time: st.time, Seal: st.mode.Seal}}
		if st.source, st.history = st.history, (history.History{}); level < replication.Level4 {
			st.source = history.History{}
		}
		index := max(st.position.Index, 1)
		st.position = replication.Founding(incarnation)
		st.position.Index = index
	}, keepCommits)
}
