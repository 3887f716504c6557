package vector

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
)

// embeddings imitates a model's output: all vectors share a direction, and lie around topics.
type embeddings struct {
	rng    *rand.Rand
	common []float32
	topics [][]float32
}

func newEmbeddings(seed uint64, dim int) *embeddings {
	e := &embeddings{rng: rand.New(rand.NewPCG(seed, 1))}
	e.common = random(e.rng, dim)
	for range 40 {
		e.topics = append(e.topics, random(e.rng, dim))
	}
	return e
}

func (e *embeddings) around(centre []float32, spread float32) []float32 {
	v := random(e.rng, len(centre))
	for i := range v {
		v[i] = centre[i] + spread*v[i]
	}
	return v
}

func (e *embeddings) next() []float32 {
	v, a, b := e.around(e.common, 0.4), e.topics[e.rng.IntN(len(e.topics))], e.topics[e.rng.IntN(len(e.topics))]
	for i := range v {
		v[i] += a[i] + 0.6*b[i]
	}
	return v
}

// recall is the share of hits that score as well as the exact kth.
func recall(g *Graph, all map[uint64][]float32, k, queries int, query func() []float32) float64 {
	found := 0
	for range queries {
		q := query()
		s := g.newSearch(context.Background(), Query{Vector: q, K: k})
		s.scan()
		kth := g.cfg.Similarity.score(s.best.farthest())
		for _, h := range g.Search(q, k, nil) {
			if v, ok := all[h.ID]; ok && g.cfg.Similarity.Score(q, v) >= kth-1e-6 {
				found++
			}
		}
	}
	return float64(found) / float64(k*queries)
}

func TestEqualVectorsDoNotTrapSearches(t *testing.T) {
	const n = 3000
	for name, c := range map[string]struct {
		similarity Similarity
		jitter     float32
		first      bool // the equal ones come before all others
	}{
		"cosine": {Cosine, 0, false}, "euclidean, equal ones first": {Euclidean, 0, true},
		"rounded differently": {Cosine, 1e-4, true}, "almost equal": {Euclidean, 3e-3, false},
	} {
		t.Run(name, func(t *testing.T) {
			e, g, all := newEmbeddings(1, 32), New(Config{Similarity: c.similarity}), map[uint64][]float32{}
			same := func() []float32 { return e.around(e.common, c.jitter) }
			for id := range uint64(n) {
				if all[id] = e.next(); c.first && id < n*3/10 || !c.first && e.rng.IntN(10) < 3 {
					all[id] = same()
				}
				g.Put(id, all[id])
			}
			check := func(when string) {
				if r := recall(g, all, 10, 100, e.next); r < 0.98 {
					t.Errorf("%s: recall %.3f", when, r)
				}
				if r := recall(g, all, 100, 5, same); r != 1 {
					t.Errorf("%s: found %.0f of 100 copies", when, 100*r)
				}
			}
			check("built")
			for id := uint64(0); id < n; id += 2 {
				g.Remove(id)
				delete(all, id)
			}
			check("half removed")
			if c.jitter == 0 && g.LinksCopies() {
				t.Error("copies are linked")
			}
		})
	}
}

func TestCopiesOutliveTheirOriginalAndObeyFilters(t *testing.T) {
	e, g := newEmbeddings(2, 8), New(Config{})
	for id := range uint64(1500) {
		if id < 200 {
			g.Put(id, e.common)
		} else {
			g.Put(id, e.next())
		}
	}
	before := g.Fork()
	g.Remove(0)
	g.Put(50, e.next())
	ids := func(g *Graph, k int) (out []uint64) {
		for _, h := range g.Search(e.common, k, func(id uint64) bool { return id%50 == 0 }) {
			out = append(out, h.ID)
		}
		return out
	}
	if got := ids(g, 2); !slices.Equal(got, []uint64{100, 150}) {
		t.Errorf("found %v", got)
	}
	if got := ids(before, 4); !slices.Equal(got, []uint64{0, 50, 100, 150}) {
		t.Errorf("the fork found %v", got)
	}
}

func TestCompactStopsWithItsContext(t *testing.T) {
	e, g := newEmbeddings(3, 8), New(Config{})
	for id := range uint64(400) {
		g.Put(id, e.next())
	}
	for id := range uint64(250) {
		g.Remove(id)
	}
	want := g.Search(e.common, 20, nil)
	ctx, cancel := context.WithCancel(t.Context())
	ticks := 0
	err := g.Compact(ctx, func() { ticks++; cancel() })
	if !errors.Is(err, context.Canceled) || ticks != 1 || g.n != 400 {
		t.Errorf("%v after %d vectors, with %d nodes", err, ticks, g.n)
	}
	if err := g.Compact(t.Context(), func() {}); err != nil || g.n != 150 {
		t.Errorf("%v, with %d nodes", err, g.n)
	}
	if got := g.Search(e.common, 20, nil); !slices.Equal(got, want) {
		t.Errorf("found %v, not %v", got, want)
	}
}
