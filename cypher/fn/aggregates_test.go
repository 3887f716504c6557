package fn

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/graph"
	"graticule/internal/testing/testseed"
)

// What nth finds is what stands there in the sorted list.
func TestNth(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 1))
	compare := func(a, b graph.Value) int { return cmp.Compare(a.AsInt(), b.AsInt()) }
	for range 2000 {
		values := make([]graph.Value, 1+r.IntN(200))
		span := 1 + r.Int64N(300)
		for i := range values {
			values[i] = graph.Int(r.Int64N(span))
		}
		if r.IntN(3) == 0 {
			slices.SortFunc(values, compare)
		}
		sorted := slices.SortedFunc(slices.Values(values), compare)
		i := r.IntN(len(values))
		if got := nth(values, i, compare); got.AsInt() != sorted[i].AsInt() {
			t.Fatalf("nth(%d) is %d, want %d", i, got.AsInt(), sorted[i].AsInt())
		}
		if i+1 < len(values) && slices.MinFunc(values[i+1:], compare).AsInt() != sorted[i+1].AsInt() {
			t.Fatalf("the least behind %d is not the next", i)
		}
	}
}
