package graphstore

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestInheritedKeysMatchAndAreForgottenOldestFirst(t *testing.T) {
	// apply returns the index of the earlier commit with the key, or 0.
	apply := func(s *Store, index uint64, key string) uint64 {
		r := must[[]replication.Result](t)(s.Apply([]replication.Entry{tokenEntry(index, ScopedToken("ann", key))}))[0]
		if applied := r.Value.(AppliedInfo); applied.Duplicate {
			return applied.Index
		}
		return 0
	}
	s := must[*Store](t)(Open(Config{Dir: t.TempDir()}))
	for i, key := range []string{"c", "a", "d", "b"} {
		apply(s, uint64(i+1), key)
	}
	for generation, key := range []string{"first", "second"} {
		dir := filepath.Join(t.TempDir(), "copy")
		must[replication.Position](t)(s.Checkpoint(dir))
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if err := FoundWithKeys(dir, uint64(generation), time.Now()); err != nil {
			t.Fatal(err)
		}
		s = must[*Store](t)(Open(Config{Dir: dir}))
		if old, fresh, again := apply(s, 2, "c"), apply(s, 3, key), apply(s, 4, key); old != 1 || fresh != 0 || again != 3 {
			t.Fatalf("generation %d: the keys were used at %d, %d and %d", generation, old, fresh, again)
		}
	}
	defer func() { _ = s.Close() }()
	s.seen.tokensMax = 6
	apply(s, 5, "x")
	apply(s, 6, "y")
	if got := fmt.Sprint(apply(s, 7, "d"), apply(s, 8, "b"), apply(s, 9, "first"), apply(s, 10, "a")); got != "1 1 1 0" {
		t.Errorf("after two were forgotten: %s", got)
	}
}

func TestGoldenInheritedTokens(t *testing.T) {
	ranks := []tokenRank{1, tokensKept, rankAt(1), rankAt(300)}
	var all []golden.Bytes
	for i, name := range []string{"oldest-inherited", "newest-inherited", "entry-1", "entry-300"} {
		all = append(all, golden.Bytes{Name: name, Data: ranks[i].stored()})
	}
	for i, g := range golden.Check(t, "inherited-tokens.golden", all...) {
		if got := (&reader{b: g.Data}).tokenRank(); got != ranks[i] {
			t.Errorf("%s is read as %d", g.Name, got)
		}
	}
}
