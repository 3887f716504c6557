package guard

import (
	"context"

	"graticule/graph"
	"graticule/internal/nearest"
)

// SearchVectorWhere passes the filter on to the graph below.
func (w *writer) SearchVectorWhere(
	ctx context.Context, idx graph.IndexID, query []float32, k int, filter nearest.Filter,
) ([]graph.Hit, error) {
	return nearest.Search(ctx, w.Graph, idx, query, k, filter)
}

// SearchVector returns the k nearest entities that are seen, by properties that are seen.
func (r *reader) SearchVector(ctx context.Context, idx graph.IndexID, query []float32, k int) ([]graph.Hit, error) {
	return r.SearchVectorWhere(ctx, idx, query, k, nil)
}

// SearchVectorWhere is SearchVector among the entities that pass a filter. The filter gets no hidden entity, since its
// errors could reveal one.
func (r *reader) SearchVectorWhere(
	ctx context.Context, idx graph.IndexID, query []float32, k int, filter nearest.Filter,
) ([]graph.Hit, error) {
	x := r.index(idx)
	decisions := r.indexed(r.decisionsOf(x), idx)
	return nearest.Search(ctx, r.below, idx, query, k, func(id uint64) (bool, error) {
		for _, d := range decisions {
			if seen, err := r.holds(d, x.Relationship, id); !seen {
				return false, err
			}
		}
		if filter == nil {
			return true, nil
		}
		return filter(id)
	})
}
