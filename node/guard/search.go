package guard

import (
	"cmp"
	"context"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore/fulltext"
)

// textViewer searches a full-text index as if it held only a part of its texts.
type textViewer interface {
	SearchTextIn(context.Context, *fulltext.View, graph.IndexID, string, graph.TextSearch) ([]graph.Hit, error)
}

func (r *reader) decisionsOf(x graph.Index) *decisions {
	if x.Relationship {
		return &r.rels
	}
	return &r.nodes
}

// SearchText gives the hits that are seen, by properties that are seen. Under rules the scores, too, come from those
// alone: the frequency of a word would tell of hidden texts.
func (r *reader) SearchText(ctx context.Context, idx graph.IndexID, query string, o graph.TextSearch) ([]graph.Hit, error) {
	x := r.index(idx)
	if !slices.ContainsFunc(r.indexed(r.decisionsOf(x), idx), func(d *decision) bool { return !d.always }) {
		return r.below.SearchText(ctx, idx, query, o)
	}
	if viewer, ok := r.below.(textViewer); ok && r.hasRules() {
		return r.searchView(ctx, viewer, x, query, o)
	}
	hits, err := r.below.SearchText(ctx, idx, query, graph.TextSearch{Analyzer: o.Analyzer, Limit: -1})
	if err != nil {
		return nil, err
	}
	limit := math.MaxInt
	if o.Limit >= 0 && o.Limit < limit-o.Skip {
		limit = o.Skip + o.Limit
	}
	hits, err = r.keepHits(x, hits, limit)
	return hits[min(o.Skip, len(hits)):], err
}

func (r *reader) searchView(
	ctx context.Context, viewer textViewer, x graph.Index, query string, o graph.TextSearch,
) ([]graph.Hit, error) {
	fields := make([]*decision, len(x.Properties))
	for i, key := range x.Properties {
		fields[i] = r.decisionsOf(x).read(key)
	}
	var failed error
	view := fulltext.View{Visible: func(field int, id uint64) bool {
		seen, err := r.holds(fields[field], x.Relationship, id)
		failed = cmp.Or(failed, err)
		return seen
	}}
	var hits []graph.Hit
	searched := false
	search := func() (_ *fulltext.Statistics, err error) {
		if view.Statistics == nil {
			if err := r.decideAll(x, fields); err != nil {
				return nil, err
			}
		}
		hits, err = viewer.SearchTextIn(ctx, &view, x.ID, query, o)
		searched = true
		return view.Statistics, cmp.Or(err, failed)
	}
	statistics, err := total(r, x.ID, search)
	if !searched {
		view.Statistics = statistics
		_, err = search()
	}
	return hits, err
}

// decideAll fills the memo for the elements of an index in batches, before they are asked about one by one.
func (r *reader) decideAll(x graph.Index, decisions []*decision) (err error) {
	nodes, rels, ends := make([]graph.NodeID, countBatch), make([]graph.RelID, countBatch), make([]graph.RelEnds, countBatch)
	for _, name := range x.Labels {
		if label, known := r.Label(name); known && !x.Relationship {
			c := nodeCursor{r.below.ScanLabel(label), r, decisions}
			for n := 1; n > 0 && err == nil; {
				n, err = c.Next(nodes)
			}
			err = cmp.Or(err, c.Close())
		} else if typ, known := r.Type(name); known && x.Relationship {
			c := relCursor{RelCursor: r.below.ScanRels(typ), r: r, reads: decisions}
			for n := 1; n > 0 && err == nil; {
				n, err = c.Next(rels, ends)
			}
			err = cmp.Or(err, c.Close())
		}
	}
	return err
}

// SearchVector gives the k nearest entities that are seen, by properties that are seen. It asks for more until it has
// them, or all.
func (r *reader) SearchVector(ctx context.Context, idx graph.IndexID, query []float32, k int) ([]graph.Hit, error) {
	const askMax = 1 << 30
	x := r.index(idx)
	for ask := k; ; ask = min(4*ask, askMax) {
		hits, err := r.below.SearchVector(ctx, idx, query, ask)
		if err = cmp.Or(err, context.Cause(ctx)); err != nil {
			return nil, err
		}
		exhausted := len(hits) < ask || ask >= askMax
		if hits, err = r.keepHits(x, hits, k); err != nil || len(hits) >= k || exhausted {
			return hits, err
		}
	}
}

// keepHits returns the first hits that are seen, at most limit.
func (r *reader) keepHits(x graph.Index, hits []graph.Hit, limit int) ([]graph.Hit, error) {
	all, kept := r.indexed(r.decisionsOf(x), x.ID), hits[:0]
	for _, h := range hits {
		if len(kept) == limit {
			break
		}
		seen := true
		for _, d := range all {
			holds, err := r.holds(d, x.Relationship, h.ID)
			if err != nil {
				return nil, err
			}
			seen = seen && holds
		}
		if seen {
			kept = append(kept, h)
		}
	}
	return kept, nil
}
