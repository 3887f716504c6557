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
	return r.SearchVectorWhere(ctx, idx, query, k, nearest.Filter{})
}

// SearchVectorWhere is SearchVector among the entities that pass a filter. The filter gets no hidden entity, since its
// errors could reveal one.
func (r *reader) SearchVectorWhere(
	ctx context.Context, idx graph.IndexID, query []float32, k int, filter nearest.Filter,
) ([]graph.Hit, error) {
	x := r.index(idx)
	decisions, condition := r.indexed(r.decisionsOf(x), idx), filter
	var nodes []graph.NodeID
	filter.Keep = func(ids []uint64) (_ []uint64, err error) {
		if x.Relationship {
			ids, err = r.seenRels(ids, decisions)
		} else {
			ids, err = r.seenNodes(ids, decisions, &nodes)
		}
		if err != nil {
			return nil, err
		}
		return condition.Apply(ids)
	}
	return nearest.Search(ctx, r.below, idx, query, k, filter)
}

// seenNodes is keepNodes for plain ids.
func (r *reader) seenNodes(ids []uint64, decisions []*decision, buf *[]graph.NodeID) ([]uint64, error) {
	nodes := (*buf)[:0]
	for _, id := range ids {
		nodes = append(nodes, graph.NodeID(id))
	}
	*buf = nodes
	n, err := r.keepNodes(nodes, decisions...)
	for i, id := range nodes[:n] {
		ids[i] = uint64(id)
	}
	return ids[:n], err
}

func (r *reader) seenRels(ids []uint64, decisions []*decision) ([]uint64, error) {
	for _, d := range decisions {
		kept := ids[:0]
		for _, id := range ids {
			if seen, err := r.holds(d, true, id); err != nil {
				return nil, err
			} else if seen {
				kept = append(kept, id)
			}
		}
		ids = kept
	}
	return ids, nil
}
