package graphstore

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestIDSetMatchesAMap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var s idSet[uint64]
	want := map[uint64]bool{}
	for range 300 {
		id := rng.Uint64N(400)
		if s.has(id) != want[id] || s.empty() != (len(want) == 0) {
			t.Fatalf("id %d among %d", id, len(want))
		}
		s.add(id)
		want[id] = true
		if got := slices.Sorted(s.all); !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
			t.Fatalf("got %v", got)
		}
	}
}
