package graphstore

import (
	"errors"
	"path/filepath"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

// modeLog applies entries of term 1 to a store.
type modeLog struct {
	t       *testing.T
	store   *Store
	entries []replication.Entry
}

func openModeLog(t *testing.T, dir string) *modeLog {
	s, err := Open(Config{Dir: dir, Strict: true})
	if err != nil {
		t.Fatal(err)
	}
	return &modeLog{t: t, store: s}
}

func (l *modeLog) add(kind replication.EntryKind, payload []byte, want error) {
	l.t.Helper()
	index := l.store.Applied().Index + 1
	env := replication.Envelope{Kind: kind, Term: 1, Time: int64(index), Payload: payload}
	e := replication.Entry{Term: 1, Index: index, Data: env.Append(nil)}
	results, err := l.store.Apply([]replication.Entry{e})
	if err != nil || !errors.Is(results[0].Err, want) {
		l.t.Fatalf("entry %d: %v, %v; want %v", index, results, err, want)
	}
	l.entries = append(l.entries, e)
}

func createNodePayload(id byte, token string) []byte {
	c := Commit{ID: CommitID{Sequence: uint64(id) + 1}, Token: token, Changeset: []byte{1, 0, 0, 0, byte(opCreateNode), id, 0}}
	return c.Payload()
}

func TestStandbyMirrorsExactly(t *testing.T) {
	source, dir := openModeLog(t, t.TempDir()), filepath.Join(t.TempDir(), "standby")
	source.add(replication.KindLease, EncodeLease(10, 0), nil)
	source.add(replication.KindChangeset, createNodePayload(0, "key"), nil)
	if _, err := source.store.Checkpoint(dir); err != nil {
		t.Fatal(err)
	}
	source.add(replication.KindChangeset, createNodePayload(1, "key"), nil) // a duplicate by its token
	source.add(replication.KindChangeset, createNodePayload(99, ""), ErrBadChangeset)
	source.add(replication.KindSeal, EncodeSeal(1), nil)
	source.add(replication.KindChangeset, createNodePayload(2, ""), ErrSealed)
	source.add(replication.KindSeal, EncodeSeal(2), nil)
	source.add(replication.KindSeal, EncodeSeal(1), nil) // of a leader with an outdated catalog
	source.add(replication.KindChangeset, createNodePayload(3, ""), nil)
	source.add(replication.KindSeal, EncodeSeal(3), nil)

	if err := FoundStandby(dir, 7); err != nil {
		t.Fatal(err)
	}
	standby := openModeLog(t, dir)
	standby.add(replication.KindChangeset, createNodePayload(4, ""), ErrSealed)
	standby.add(replication.KindMirror, AppendMirror(nil, 3, source.entries[3]), ErrOutOfOrder)
	for _, e := range source.entries[2:] {
		standby.add(replication.KindMirror, AppendMirror(nil, e.Index-1, e), map[uint64]error{4: ErrBadChangeset}[e.Index])
		standby.add(replication.KindMirror, AppendMirror(nil, e.Index-1, e), ErrOutOfOrder)
	}
	if err := standby.store.Close(); err != nil {
		t.Fatal(err)
	}
	standby = openModeLog(t, dir)
	mode := standby.store.Mode()
	if want := (Mode{Mirroring: true, Source: SourcePosition{Index: 10, Time: 9, Seal: 3}}); mode != want {
		t.Errorf("mode %+v, want %+v", mode, want)
	}
	_, want, err := source.store.ContentHash(t.Context())
	if _, got, other := standby.store.ContentHash(t.Context()); got != want || err != nil || other != nil {
		t.Errorf("hash %x (%v), source's %x (%v)", got, other, want, err)
	}
	standby.add(replication.KindMirror, EncodePromotion(10), nil)
	standby.add(replication.KindMirror, AppendMirror(nil, 10, replication.Entry{Term: 1, Index: 11}), ErrOutOfOrder)
	standby.add(replication.KindChangeset, createNodePayload(4, ""), nil)
	if _, got, _ := standby.store.ContentHash(t.Context()); got == want {
		t.Error("a commit left the hash as it was")
	}
	if err := errors.Join(source.store.Close(), standby.store.Close()); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "mirror.golden", golden.Bytes{Name: "seal", Data: source.entries[4].Data},
		golden.Bytes{Name: "mirror", Data: AppendMirror(nil, 2, source.entries[2])},
		golden.Bytes{Name: "promotion", Data: EncodePromotion(10)}, golden.Bytes{Name: "mode", Data: mode.append(nil)})
}
