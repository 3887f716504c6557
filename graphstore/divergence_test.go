package graphstore

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/replication"
)

func logEntry(index uint64, kind replication.EntryKind, payload []byte) replication.Entry {
	env := replication.Envelope{Kind: kind, Term: 1, Payload: payload}
	return replication.Entry{Term: 1, Index: index, Data: env.Append(nil)}
}

func tokenEntry(index uint64, token string) replication.Entry {
	c := Commit{ID: CommitID{Sequence: index}, Token: token, Changeset: []byte{1, 0, 0, 0}}
	return logEntry(index, replication.KindChangeset, c.Payload())
}

func closingFixture(t *testing.T) *fixture {
	f := newFixture(t)
	t.Cleanup(func() { _ = f.store.Close() })
	return f
}

func TestReplicasForgetTheSameTokensWhateverTheirRestartsAndBatches(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	steady, restarted := closingFixture(t), closingFixture(t)
	for index := uint64(0); index < 1000; {
		if rng.IntN(10) == 0 {
			restarted.reopen()
		}
		steady.store.seen.tokensMax, restarted.store.seen.tokensMax = 10, 10
		var batch []replication.Entry
		var want []replication.Result
		for range 1 + rng.IntN(8) {
			token := fmt.Sprint("key", rng.IntN(15))
			if user := rng.IntN(3); user > 0 {
				token = ScopedToken(fmt.Sprint(user), token)
			}
			index++
			batch = append(batch, tokenEntry(index, token))
			want = append(want, must[[]replication.Result](t)(steady.store.Apply(batch[len(batch)-1:]))...)
		}
		if got := must[[]replication.Result](t)(restarted.store.Apply(batch)); !slices.Equal(got, want) {
			t.Fatalf("up to entry %d: %v on one replica, %v on the other", index, got, want)
		}
	}
	if must[[32]byte](t)(steady.store.Hash()) != must[[32]byte](t)(restarted.store.Hash()) {
		t.Error("the replicas differ")
	}
}

func TestScopedTokens(t *testing.T) {
	f := closingFixture(t)
	for i, step := range []struct {
		token string
		first uint64
	}{
		{"old", 1},
		{ScopedToken("ann", "old"), 1},
		{ScopedToken("ann", "new"), 3},
		{"new", 3}, // from a server that has not heard of level 2 yet
		{ScopedToken("bob", "new"), 5},
		{ScopedToken("ann", "new"), 3},
		{PlainToken(ScopedToken("ann", "new")), 7},
	} {
		index := uint64(i + 1)
		got := must[[]replication.Result](t)(f.store.Apply([]replication.Entry{tokenEntry(index, step.token)}))
		if want := (AppliedInfo{Index: step.first, Duplicate: step.first != index}); got[0].Value != want {
			t.Errorf("entry %d: %+v, want %+v", index, got[0], want)
		}
		f.reopen()
	}
}

func TestUndecodableEntriesStopTheReplica(t *testing.T) {
	property := []byte{1, 0, 0, 0, byte(opToken), byte(keyToken), 1, 'k', byte(opNodeProp), 0, 0}
	entries := map[string]replication.Entry{
		"envelope": {Term: 1, Index: 1, Data: []byte{1, 1}},
		"lease":    logEntry(1, replication.KindLease, []byte{1}),
		"payload":  logEntry(1, replication.KindChangeset, []byte{1}),
	}
	for name, changeset := range map[string][]byte{
		"version":    {changesetVersion + 1, 0, 0, 0},
		"operation":  {1, 0, 0, 0, 200},
		"token":      {1, 0, 0, 0, byte(opToken), 9, 1, 'k'},
		"truncated":  property,
		"value":      slices.Concat(property, []byte{99}),
		"coordinate": slices.Concat(property, []byte{byte(graph.KindVector), 2, 1, 0}),
		"time zone":  appendBytes(slices.Concat(property, []byte{byte(graph.KindDateTime), 0, 0, 0}), "Mars/Gale"),
		"index":      appendIndex([]byte{1, 0, 0, 0, byte(opCreateIndex)}, graph.Index{Type: "BLOOM"}),
		"constraint": appendConstraint([]byte{1, 0, 0, 0, byte(opCreateConstraint)}, graph.Constraint{Type: "CHECK"}),
	} {
		c := &Commit{Changeset: changeset}
		if c.Decodable() == nil {
			t.Errorf("%s: a leader would propose it", name)
		}
		entries[name] = logEntry(1, replication.KindChangeset, c.Payload())
	}
	for name, entry := range entries {
		var told error
		s := must[*Store](t)(Open(Config{Dir: "db", FS: vfs.NewMem(), Strict: true, OnStopped: func(e error) { told = e }}))
		_, err := s.Apply([]replication.Entry{entry, tokenEntry(2, "")})
		if !errors.Is(err, replication.ErrStopped) || told == nil || s.Applied().Index != 0 {
			t.Errorf("%s: %v, applied %d", name, err, s.Applied().Index)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestChecksumIsOfTheStateAtTheMark(t *testing.T) {
	mark := logEntry(2, replication.KindMark, []byte(ChecksumMark))
	sum := func(entries ...replication.Entry) [32]byte {
		s := closingFixture(t).store
		must[[]replication.Result](t)(s.Apply(entries))
		if _, err := s.ChecksumAt(t.Context(), 1); !errors.Is(err, ErrNoChecksum) {
			t.Errorf("checksum without a mark: %v", err)
		}
		return must[[32]byte](t)(s.ChecksumAt(t.Context(), 2))
	}
	want := sum(tokenEntry(1, "a"), mark)
	if sum(tokenEntry(1, "a"), mark, tokenEntry(3, "later"), logEntry(4, replication.KindMark, []byte(ChecksumMark))) != want {
		t.Error("entries after the mark changed the checksum")
	}
	if sum(tokenEntry(1, "b"), mark) == want {
		t.Error("different replicas have one checksum")
	}
}
