package graphstore

import (
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/history"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func openStrict(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(Config{Dir: dir, Strict: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// applyTagged applies the next entry as its leader would propose it.
func applyTagged(t *testing.T, s *Store, kind replication.EntryKind, term uint64, payload []byte) (replication.Entry, error) {
	t.Helper()
	tag := s.History().Tag(term, uint32(history.DigestOf(payload))) // leaders differ as their first entries do
	env := replication.Envelope{Kind: kind, Term: term, History: tag, Payload: payload}
	e := replication.Entry{Term: term, Index: s.Applied().Index + 1, Data: env.Append(nil)}
	results, err := s.Apply([]replication.Entry{e})
	if err != nil {
		t.Fatal(err)
	}
	return e, results[0].Err
}

func TestStoreTakesNothingOfAnotherHistory(t *testing.T) {
	t.Parallel()
	mark := func(s *Store, term uint64, text string) replication.Entry {
		e, _ := applyTagged(t, s, replication.KindMark, term, []byte(text))
		return e
	}
	copyOf := func(s *Store) string {
		dir := filepath.Join(t.TempDir(), "copy")
		if _, err := s.Checkpoint(dir); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	a := openStrict(t, t.TempDir())
	mark(a, 1, "shared")
	b, seed := openStrict(t, copyOf(a)), copyOf(a)
	lost := mark(a, 2, "lost")
	mark(b, 2, "new")
	next, before := mark(b, 2, "next"), a.History()

	_, err := a.Apply([]replication.Entry{next})
	for _, err := range []error{err, a.Restore(copyOf(b))} {
		if !errors.Is(err, history.ErrDiverged) || !errors.Is(err, replication.ErrStopped) || a.History() != before {
			t.Errorf("got %v, at %v", err, a.Applied())
		}
	}

	// A standby refuses it too, also after a restart, and goes on running.
	if err := FoundStandby(seed, 2); err != nil {
		t.Fatal(err)
	}
	standby := openStrict(t, seed)
	if _, err := applyTagged(t, standby, replication.KindMirror, 1, AppendMirror(nil, 1, lost)); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "history.golden", golden.Bytes{Name: "meta", Data: standby.state.Load().appendMeta(nil)})
	standby = openStrict(t, copyOf(standby))
	if _, err := applyTagged(t, standby, replication.KindMirror, 1, AppendMirror(nil, 2, next)); !errors.Is(err, history.ErrDiverged) {
		t.Errorf("the standby gives %v", err)
	}
	if c := history.Compare(standby.SourceHistory(), a.History()); c.Relation != history.Same {
		t.Errorf("the standby and its source: %+v", c)
	}
}

// A standby that is created below level 4 stores no history, and joins that of its source once its own log is tagged.
func TestStandbyFromBelowLevel4JoinsItsSource(t *testing.T) {
	t.Parallel()
	source, seed := openStrict(t, t.TempDir()), filepath.Join(t.TempDir(), "seed")
	mark := func(term uint64) replication.Entry {
		e, _ := applyTagged(t, source, replication.KindMark, term, []byte("mark"))
		return e
	}
	mark(1)
	if _, err := source.Checkpoint(seed); err != nil {
		t.Fatal(err)
	}
	if err := FoundStandbyAt(seed, 2, replication.Level3); err != nil {
		t.Fatal(err)
	}
	standby := openStrict(t, seed)
	old := replication.Envelope{Kind: replication.KindMirror, Term: 1, Payload: AppendMirror(nil, 1, mark(2))}
	results, err := standby.Apply([]replication.Entry{{Term: 1, Index: standby.Applied().Index + 1, Data: old.Append(nil)}})
	if err != nil || results[0].Err != nil {
		t.Fatal(results, err)
	}
	if st := standby.state.Load(); len(st.appendHistories(nil)) > 0 {
		t.Errorf("below level 4 it stores %+v", st.source)
	}
	for _, term := range []uint64{2, 2, 3} {
		e := mark(term)
		if _, err := applyTagged(t, standby, replication.KindMirror, 1, AppendMirror(nil, e.Index-1, e)); err != nil {
			t.Fatalf("transaction %d: %v", e.Index, err)
		}
		if c := history.Compare(standby.SourceHistory(), source.History()); c.Relation != history.Same {
			t.Fatalf("transaction %d: %+v", e.Index, c)
		}
	}
	foreign := replication.Envelope{Kind: replication.KindMark, Term: 3, History: 7}
	next := AppendMirror(nil, 5, replication.Entry{Term: 3, Index: 6, Data: foreign.Append(nil)})
	if _, err := applyTagged(t, standby, replication.KindMirror, 1, next); !errors.Is(err, history.ErrDiverged) {
		t.Errorf("an entry of another history gives %v", err)
	}
}

func TestCommitsOfTheFutureAgeAsTheyAreWatched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen sightings
		for minute := range uint64(200) {
			want := uint64(0)
			if minute > 60 {
				want = minute - 61 + 1
			}
			if got := seen.outlived(minute+1, true, time.Hour); got != want || len(seen) > sightingsPerLimit+2 {
				t.Fatalf("after %d minutes: %d, want %d; %d sightings", minute, got, want, len(seen))
			}
			time.Sleep(time.Minute)
		}
	})
}
