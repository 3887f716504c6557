package vector

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/internal/testing/golden"
)

// collection is a graph with codes, and its exact vectors.
type collection struct {
	*Graph
	all   map[uint64][]float32
	reads int
}

func (c *collection) exact(id uint64, buf []float32) []float32 {
	c.reads++
	return append(buf[:0], c.all[id]...)
}

func (c *collection) put(from, to, step uint64, workers int, next func() []float32) {
	var items []Item
	for id := from; id < to; id += step {
		c.all[id] = next()
		items = append(items, Item{id, c.all[id]})
	}
	if c.n == 0 {
		c.Train(items[:BatchSize])
	}
	for batch := range slices.Chunk(items, BatchSize) {
		c.PutAll(batch, c.exact, workers)
	}
}

func newCollection(s Similarity) *collection {
	return &collection{Graph: New(Config{Similarity: s}), all: map[uint64][]float32{}}
}

func oneIn(every uint64) func(ids []uint64) ([]uint64, error) {
	return func(ids []uint64) ([]uint64, error) {
		return slices.DeleteFunc(ids, func(id uint64) bool { return id%every != 0 }), nil
	}
}

// recall returns the share of the hits among one id in every that score as well as the exact tenth.
func (c *collection) recall(t *testing.T, every uint64, next func() []float32) float64 {
	const queries = 20
	found := 0
	for range queries {
		q := next()
		score, buf := c.cfg.Similarity.Scorer(q), make([]float32, len(q))
		var want []Hit
		for id, v := range c.all {
			if id%every == 0 {
				s, _ := score(append(buf[:0], v...))
				want = append(want, Hit{id, s})
			}
		}
		want = Best(want, 10)
		hits, err := c.Find(t.Context(), Query{Vector: q, K: 10, Keep: oneIn(every), Exact: c.exact})
		if err != nil || len(hits) != len(want) {
			t.Fatalf("%d hits of %d: %v", len(hits), len(want), err)
		}
		for _, h := range hits {
			if h.ID%every != 0 || h.Score != c.cfg.Similarity.Score(q, c.all[h.ID]) {
				t.Fatalf("%v is not accepted, or its score is not exact", h)
			}
			if h.Score >= want[len(want)-1].Score {
				found += 10
			}
		}
	}
	return float64(found) / float64(queries*10*min(10, (len(c.all)-1)/int(every)+1))
}

// These are the kinds of data that rounding harms most.
func TestRecallWithCodes(t *testing.T) {
	const n = 2500
	for name, c := range map[string]struct {
		similarity Similarity
		dimensions int
		draw       func(e *embeddings) []float32
	}{
		"topics": {Cosine, 100, (*embeddings).next},
		"30 % equal": {Cosine, 520, func(e *embeddings) []float32 {
			return [][]float32{e.common, e.next()}[min(e.rng.IntN(10)/3, 1)]
		}},
		"30 % almost equal": {Euclidean, 512, func(e *embeddings) []float32 {
			return [][]float32{e.around(e.common, 3e-3), e.next()}[min(e.rng.IntN(10)/3, 1)]
		}},
		"tight clusters": {Cosine, 512, func(e *embeddings) []float32 { return e.around(e.topics[e.rng.IntN(4)], 0.03) }},
		"one huge coordinate": {Cosine, 512, func(e *embeddings) []float32 {
			v := e.next()
			v[7] = 100 + 10*v[7]
			return v
		}},
		"a plane far from the origin": {Euclidean, 512, func(e *embeddings) []float32 {
			return append([]float32{1e4 + e.rng.Float32(), e.rng.Float32()}, make([]float32, 510)...)
		}},
		"sparse": {Cosine, 600, func(e *embeddings) []float32 {
			v := make([]float32, 600)
			for range 8 {
				v[int(600*math.Pow(e.rng.Float64(), 3))] += e.rng.Float32() + 0.1
			}
			return v
		}},
		"lengths of any size": {Euclidean, 32, func(e *embeddings) []float32 {
			return e.around(make([]float32, 32), float32(math.Pow(10, 4*e.rng.NormFloat64()-2)))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			e, g := newEmbeddings(1, c.dimensions), newCollection(c.similarity)
			next := func() []float32 { return c.draw(e) }
			g.put(0, n, 1, 2, next)
			for _, when := range []string{"built", "half replaced"} {
				for _, every := range []uint64{1, 2, 10, 1000} {
					if r := g.recall(t, every, next); r < 0.97 {
						t.Errorf("%s, one in %d accepted: recall %.3f", when, every, r)
					}
				}
				if when == "built" {
					g.put(0, n, 2, 2, next)
				}
			}
		})
	}
}

func TestFewExactVectorsAreRead(t *testing.T) {
	e, g := newEmbeddings(2, 512), newCollection(Cosine)
	g.put(0, 1500, 1, 1, e.next)
	g.put(1500, 3000, 1, 1, func() []float32 { return e.common })
	g.Remove(1500) // the original
	for _, q := range [][]float32{e.next(), e.common, e.around(e.common, 0.1)} {
		g.reads = 0
		if hits, err := g.Find(t.Context(), Query{Vector: q, K: 10, Exact: g.exact}); len(hits) != 10 || g.reads > 60 {
			t.Errorf("%d hits (%v) took %d exact vectors", len(hits), err, g.reads)
		}
	}
	if size := len(g.row(0)); size > 4*512/7 {
		t.Errorf("a code has %d bytes", size)
	}
}

func TestWorkersDoNotChangeTheGraph(t *testing.T) {
	one, many := newCollection(Cosine), newCollection(Cosine)
	one.put(0, 600, 1, 1, newEmbeddings(3, 40).next)
	many.put(0, 600, 1, 5, newEmbeddings(3, 40).next)
	for i := range uint32(600) {
		if !slices.Equal(one.at(i), many.at(i)) {
			t.Fatalf("node %d is %v and %v", i, one.at(i), many.at(i))
		}
	}
}

func TestWorkersPanicInTheCaller(t *testing.T) {
	defer func() {
		if p := recover(); p != "damaged" {
			t.Errorf("recovered %v", p)
		}
	}()
	crew, started := New(Config{}).crew(2), make(chan struct{})
	crew.each(2, func(w *walker, _ int) {
		if w == &crew[1] {
			close(started)
			panic("damaged")
		}
		<-started
	})
}

func TestWayIsChosenBySelectivity(t *testing.T) {
	for _, c := range []struct {
		nodes, ef int
		share     float64
		walks     bool
	}{
		{20_000, 40, 1, true}, {20_000, 40, 0.5, true}, {20_000, 40, 0.01, false}, {20_000, 5000, 1, false},
		{1_000_000, 40, 0.1, true}, {1_000_000, 40, 0.01, false}, {1_000_000, 40, 0, false},
	} {
		if walkPays(c.nodes, c.ef, c.share) != c.walks {
			t.Errorf("not so: %+v", c)
		}
	}
}

// Stored codes must stay comparable with new queries. When these bytes change, raise the version of the pages.
func TestGoldenCodes(t *testing.T) {
	var all []golden.Bytes
	for name, dimensions := range []int{40, 520} {
		rng, v := rand.New(rand.NewPCG(1, 1)), make([]float32, dimensions)
		for i := range v {
			v[i] = float32(rng.IntN(100))
		}
		code := newQuantiser(slices.Repeat([]float32{50}, dimensions)).encode(v)
		all = append(all, golden.Bytes{Name: []string{"bytes", "nibbles"}[name], Data: []byte(code[headerSize:])})
	}
	golden.Check(t, "codes.golden", all...)
}
