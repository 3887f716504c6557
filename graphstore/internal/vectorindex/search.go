package vectorindex

import (
	"context"
	"slices"

	"graticule/graphstore/vector"
	"graticule/internal/nearest"
)

// Search returns the k vectors nearest to a Valid one among those that a filter keeps, best first. Its Keep is only asked
// about entities that have a vector.
func (x *Index) Search(
	ctx context.Context, source Source, query []float32, k int, filter nearest.Filter,
) (hits []vector.Hit, err error) {
	if k <= 0 || !x.fits(query) {
		return nil, nil
	}
	if g := x.current.graphs[len(query)]; g != nil {
		q := vector.Query{Vector: query, K: k, Exact: source.Vector, Keep: filter.Keep, Candidates: filter.Candidates}
		if x.recent.Len() > 0 {
			q.Keep = func(ids []uint64) ([]uint64, error) { return filter.Apply(slices.DeleteFunc(ids, x.recent.Has)) }
		}
		hits, err = g.Find(ctx, q)
		if err != nil {
			return nil, err
		}
	}
	var buf []float32
	scoreOf, full := x.cfg.Similarity.Scorer(query), len(hits) == k // if full, the first k hits are sorted
	for id := range x.pending(source) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		buf = source.Vector(id, buf)
		score, ok := scoreOf(buf)
		if !ok || full && score < hits[k-1].Score {
			continue
		}
		if ok, err = filter.Passes(id); err != nil {
			return nil, err
		} else if ok {
			hits = append(hits, vector.Hit{ID: id, Score: score})
		}
		if len(hits)/2 >= k {
			hits, full = vector.Best(hits, k), true
		}
	}
	return vector.Best(hits, k), nil
}

// pending yields the ids whose vectors are not in the graphs.
func (x *Index) pending(source Source) func(yield func(uint64) bool) {
	return func(yield func(uint64) bool) {
		for id, ok := x.recent.Next(0); ok; id, ok = x.recent.Next(id + 1) {
			if !x.current.unscanned(id) && !yield(id) {
				return
			}
		}
		for from := x.current.from; from < x.current.end; {
			ids := source.IDs(from, 1024)
			for _, id := range ids {
				if id >= x.current.end || !yield(id) {
					return
				}
			}
			if len(ids) == 0 {
				return
			}
			from = ids[len(ids)-1] + 1
		}
	}
}
