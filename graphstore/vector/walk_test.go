package vector

import (
	"errors"
	"slices"
	"testing"
)

// walkLength returns how many nodes a walk finds if the ith lies at distance(i).
func walkLength(vectors float64, distance func(i int) float32) (i int) {
	for h := newHorizon(10, 40, vectors); i < 1e5 && h.includes(distance(i)); i++ {
		h.add(candidate{uint32(i), distance(i)})
	}
	return i
}

func TestWalkIsLongerWhereItWouldMissMore(t *testing.T) {
	rising := func(step float32) func(int) float32 { return func(i int) float32 { return 1 + step*float32(i) } }
	steep, gentle, large := walkLength(1e4, rising(0.1)), walkLength(1e4, rising(0.001)), walkLength(1e6, rising(0.001))
	if steep != 40 || gentle < 220 || large < gentle+70 {
		t.Errorf("walks of %d, %d and %d nodes", steep, gentle, large)
	}
	if n := walkLength(1e4, rising(0)); n != efSpan*40 {
		t.Errorf("a walk without progress finds %d nodes", n)
	}
	late := walkLength(1e4, func(i int) float32 {
		if i == 999 {
			return 0.99
		}
		return 1
	})
	if late != patience*1000 {
		t.Errorf("a walk that makes progress at node 1,000 finds %d", late)
	}
}

func TestFewCandidatesAreAllThatIsTested(t *testing.T) {
	e, g := newEmbeddings(4, 32), newCollection(Cosine)
	g.put(0, 2000, 1, 1, e.next)
	g.Remove(100)
	tested := 0
	q := Query{Vector: e.next(), K: 5, Exact: g.exact, Keep: func(ids []uint64) ([]uint64, error) {
		tested += len(ids)
		return oneIn(100)(ids)
	}}
	want, _ := g.Find(t.Context(), q)
	for _, step := range []uint64{50, 1} {
		ids := []uint64{200, 1 << 40} // one twice, and one that has no vector
		for id := uint64(0); id < 2000; id += step {
			ids = append(ids, id)
		}
		tested, q.Candidates = 0, func(limit int) ([]uint64, bool, error) { return ids, len(ids) <= limit, nil }
		got, err := g.Find(t.Context(), q)
		if err != nil || len(got) != 5 || !slices.Equal(got, want) || (tested == 39) != (step == 50) {
			t.Errorf("one in %d is a candidate: %v, %v after %d tests; want %v", step, got, err, tested, want)
		}
	}
	failure := errors.New("no")
	q.Candidates = func(int) ([]uint64, bool, error) { return nil, false, failure }
	if _, err := g.Find(t.Context(), q); !errors.Is(err, failure) {
		t.Errorf("the error became %v", err)
	}
}
