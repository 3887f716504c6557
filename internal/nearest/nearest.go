package nearest

import (
	"cmp"
	"context"

	"graticule/graph"
)

// Filter says which entities may be results. The zero Filter keeps all. Its functions are called from the goroutine of
// the search, and their errors end it.
type Filter struct {
	// Keep removes the ids that may not be results, in place and keeping the order. It gets ids in no particular order,
	// and some more than once.
	Keep func(ids []uint64) ([]uint64, error)
	// Candidates, unless it is nil, returns at most limit ids among which are all that Keep keeps. ok is false if it
	// cannot do so in about as many steps.
	Candidates func(limit int) (ids []uint64, ok bool, err error)
}

// Apply calls Keep, if there is one.
func (f Filter) Apply(ids []uint64) ([]uint64, error) {
	if f.Keep == nil || len(ids) == 0 {
		return ids, nil
	}
	return f.Keep(ids)
}

// Passes reports whether one id is kept.
func (f Filter) Passes(id uint64) (bool, error) {
	if f.Keep == nil {
		return true, nil
	}
	kept, err := f.Keep([]uint64{id})
	return len(kept) > 0, err
}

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
	if k = min(k, askMax); f.Keep == nil {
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
		if passes, err := f.Passes(h.ID); err != nil {
			return nil, err
		} else if passes {
			kept = append(kept, h)
		}
	}
	return kept, nil
}
