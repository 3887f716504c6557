package nearest

import (
	"context"
	"errors"
	"slices"
	"testing"

	"graticule/graph"
)

// ascending has the ids below it, the lowest nearest, and cannot filter.
type ascending int

func (n ascending) SearchVector(_ context.Context, _ graph.IndexID, _ []float32, k int) (hits []graph.Hit, _ error) {
	for id := range uint64(min(k, int(n))) {
		hits = append(hits, graph.Hit{ID: id})
	}
	return hits, nil
}

func TestSearcherThatCannotFilter(t *testing.T) {
	hundreds := Filter{Keep: func(ids []uint64) ([]uint64, error) {
		return slices.DeleteFunc(ids, func(id uint64) bool { return id%100 != 99 }), nil
	}}
	for k, want := range map[int][]graph.Hit{0: nil, 2: {{ID: 99}, {ID: 199}}, 1 << 40: {{ID: 99}, {ID: 199}, {ID: 299}}} {
		if got, err := Search(t.Context(), ascending(350), 0, nil, k, hundreds); err != nil || !slices.Equal(got, want) {
			t.Errorf("the nearest %d are %v, %v", k, got, err)
		}
	}
	failure := errors.New("no")
	_, err := Search(t.Context(), ascending(5), 0, nil, 1, Filter{Keep: func([]uint64) ([]uint64, error) { return nil, failure }})
	if !errors.Is(err, failure) {
		t.Errorf("the filter's error became %v", err)
	}
}
