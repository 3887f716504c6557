package graphstore

import (
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/internal/testing/testseed"
)

func TestHashesAreASortedSet(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 0))
	for _, n := range []int{0, 1, 2, hashesMin - 1, hashesMin, 3*hashesMin + 1, 50_000, 140_000} {
		for _, distinct := range []uint64{2, 1000, 1 << 62} {
			var s hashes
			var want []uint64
			for range n {
				h := mix(r.Uint64N(distinct))
				if r.IntN(100) == 0 {
					h = []uint64{0, 1, ^uint64(0)}[r.IntN(3)]
				}
				s.add(h)
				want = append(want, h)
			}
			slices.Sort(want)
			want = slices.Compact(want)
			if got := s.sorted(); !slices.Equal(got, want) {
				t.Errorf("%d hashes of %d: a set of %d, want %d", n, distinct, len(got), len(want))
			}
		}
	}
}

func BenchmarkHashes(b *testing.B) {
	for b.Loop() {
		var s hashes
		for i := range uint64(50_000) {
			s.add(mix(i))
		}
		s.sorted()
	}
}
