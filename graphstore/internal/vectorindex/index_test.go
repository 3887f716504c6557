package vectorindex

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/graphstore/vector"
	"graticule/internal/nearest"
)

// entities is a Source.
type entities map[uint64][]float32

func (e entities) Vector(id uint64, buf []float32) []float32 {
	if e[id] == nil {
		return nil
	}
	return append(buf[:0], e[id]...)
}

func (e entities) IDs(from uint64, n int) []uint64 {
	ids := slices.Sorted(maps.Keys(e))
	at, _ := slices.BinarySearch(ids, from)
	return ids[at:min(at+n, len(ids))]
}

func (e entities) End() uint64 { return 1 << 20 }

func atOnce(_ int, step func(int)) error {
	step(2)
	return nil
}

type world struct {
	t *testing.T
	*rand.Rand
	entities
	index *Index
}

func newWorld(t *testing.T) *world {
	cfg := Config{Config: vector.Config{Similarity: vector.Euclidean, M: 8, EfConstruction: 24}, Quantised: true}
	return &world{t, rand.New(rand.NewPCG(1, 1)), entities{}, New(cfg, nil)}
}

// draw returns a vector that varies in four dimensions, so that searches miss nothing.
func (w *world) draw(dimensions int, centre float32) []float32 {
	v := slices.Repeat([]float32{centre}, dimensions)
	for i := range 4 {
		v[i] += w.Float32()
	}
	return v
}

func (w *world) set(id uint64, v []float32) {
	if w.index.Touch(id); v == nil {
		delete(w.entities, id)
	} else {
		w.entities[id] = v
	}
}

// round runs meanwhile between the work and its publication.
func (w *world) round(meanwhile func()) {
	r, err := w.index.Fork().Work(maps.Clone(w.entities), atOnce)
	if err != nil {
		w.t.Fatal(err)
	}
	meanwhile()
	w.index = w.index.After(r)
}

func (w *world) check(query []float32) {
	w.t.Helper()
	for _, every := range []uint64{1, 7} {
		var want []vector.Hit
		for id, v := range w.entities {
			if len(v) == len(query) && id%every == 0 {
				want = append(want, vector.Hit{ID: id, Score: vector.Euclidean.Score(query, v)})
			}
		}
		got, err := w.index.Search(w.t.Context(), w.entities, query, 5, filterOf(func(id uint64) (bool, error) {
			if w.entities[id] == nil {
				w.t.Errorf("the filter is asked about %d, which is gone", id)
			}
			return id%every == 0, nil
		}))
		if want = vector.Best(want, 5); err != nil || !slices.Equal(got, want) {
			w.t.Fatalf("found %v (%v), not %v", got, err, want)
		}
	}
}

func TestSearchesSeeTheirSnapshotThroughBuildsAndChanges(t *testing.T) {
	const n = roundSize + 1500
	w := newWorld(t)
	for id := range uint64(n) {
		w.entities[id] = w.draw(32, 0)
	}
	w.index.Cover(n)
	churn := func() {
		for range 2500 {
			w.set(w.Uint64N(n+100), [][]float32{nil, w.draw(32, 0), w.draw(32, 0), w.draw(32, 0), w.draw(5, 0)}[w.IntN(5)])
		}
		for range 5 {
			w.check(w.draw(32, 0))
			w.check(w.draw(5, 0))
		}
	}
	succeeded := 0
	for range 8 {
		w.round(churn)
		if len(w.index.next.graphs) > 0 {
			succeeded++
		}
		w.check(w.draw(32, 0))
	}
	if !w.index.Built() || succeeded == 0 {
		t.Errorf("built %v, with successors in %d rounds", w.index.Built(), succeeded)
	}
	for id := range w.entities {
		w.set(id, nil)
	}
	for w.index.Due() {
		w.round(func() {})
	}
	if w.check(w.draw(32, 0)); w.index.Len() >= recentMin {
		t.Errorf("%d vectors are left", w.index.Len())
	}
}

func TestCodesFollowVectorsThatMoveAway(t *testing.T) {
	w := newWorld(t)
	for id := range uint64(1800) {
		if w.set(id, w.draw(32, 50)); id < vector.BatchSize {
			w.set(id, w.draw(32, 0))
		}
	}
	w.round(func() {})
	if w.check(w.draw(32, 50)); len(w.index.next.graphs) != 1 {
		t.Fatal("the graph has no successor")
	}
	w.round(func() {})
	if w.check(w.draw(32, 50)); w.index.Due() {
		t.Error("the successor is outdated too")
	}
}

func TestErrorsEndWorkAndSearches(t *testing.T) {
	w, failure := newWorld(t), errors.New("no")
	for id := range uint64(300) {
		w.set(id, w.draw(4, 0))
	}
	if _, err := w.index.Work(w.entities, func(int, func(int)) error { return failure }); !errors.Is(err, failure) {
		t.Errorf("the work ends with %v", err)
	}
	cancelled, cancel := context.WithCancelCause(t.Context())
	cancel(failure)
	if _, err := w.index.Search(cancelled, w.entities, w.draw(4, 0), 1, nearest.Filter{}); !errors.Is(err, failure) {
		t.Errorf("a cancelled search ends with %v", err)
	}
	for range 2 {
		_, err := w.index.Search(t.Context(), w.entities, w.draw(4, 0), 1, filterOf(func(uint64) (bool, error) { return true, failure }))
		if !errors.Is(err, failure) {
			t.Errorf("a search ends with %v", err)
		}
		w.round(func() {})
	}
}

func filterOf(passes func(id uint64) (bool, error)) nearest.Filter {
	return nearest.Filter{Keep: func(ids []uint64) ([]uint64, error) {
		kept := ids[:0]
		for _, id := range ids {
			if ok, err := passes(id); err != nil {
				return nil, err
			} else if ok {
				kept = append(kept, id)
			}
		}
		return kept, nil
	}}
}
