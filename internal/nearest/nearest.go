package nearest

import (
	"cmp"
	"context"

	"graticule/graph"
)

// Filter reports whether an entity may be a result. It is called in no particular order, for some entities more than
// once, and from the goroutine of the search. An error ends the search. A nil Filter passes everything.
type Filter = func(id uint64) (bool, error)

// Searcher has vector indexes.
type Searcher interface {
	SearchVector(ctx context.Context, index graph.IndexID, query []float32, k int) ([]graph.Hit, error)
}

// FilteringSearcher applies a filter while it searches.
type FilteringSearcher interface {
	SearchVectorWhere(ctx context.Context, index graph.IndexID, query []float32, k int, f Filter) ([]graph.Hit, error)
}

const askMax = 1 << 30

// Search returns the k nearest entities that pass f, best first. A Searcher that cannot filter is asked for more and
// more entities.
func Search(ctx context.Context, s Searcher, index graph.IndexID, query []float32, k int, f Filter) ([]graph.Hit, error) {
	if k = min(k, askMax); f == nil {
		return s.SearchVector(ctx, index, query, k)
	}
	if filtering, ok := s.(FilteringSearcher); ok {
		return filtering.SearchVectorWhere(ctx, index, query, k, f)
	}
	for ask := k; ; ask = 4 * min(ask, askMax/4) {
		hits, err := s.SearchVector(ctx, index, query, ask)
		if err = cmp.Or(err, context.Cause(ctx)); err != nil {
			return nil, err
		}
		exhausted := len(hits) < ask || ask == askMax
		if hits, err = first(hits, k, f); err != nil || len(hits) == k || exhausted {
			return hits, err
		}
	}
}

func first(hits []graph.Hit, k int, f Filter) ([]graph.Hit, error) {
	kept := hits[:0]
	for _, h := range hits {
		if len(kept) == k {
			break
		}
		if passes, err := f(h.ID); err != nil {
			return nil, err
		} else if passes {
			kept = append(kept, h)
		}
	}
	return kept, nil
}
