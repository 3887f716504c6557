package guard

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore/fulltext"
)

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
	if r.store != nil && r.hasRules() {
		return r.searchView(ctx, x, query, o)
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

func (r *reader) searchView(ctx context.Context, x graph.Index, query string, o graph.TextSearch) ([]graph.Hit, error) {
	part := textPart{index: x}
	for _, key := range x.Properties {
		part.fields = append(part.fields, r.decisionsOf(x).read(key))
	}
	size := r.covered(x)
	statistics, err := total[*fulltext.Statistics]{
		key: x.ID, size: size, compute: part.statistics, update: part.update,
	}.of(r)
	if err != nil && !errors.Is(err, errStartOver) { // else the search waits for the index, and takes the statistics
		return nil, err
	}
	r.tableOf(part.fields[0], int(min(size, borrowAfter))) // postings are asked about one by one, so a memo pays at once
	var failed error
	view := fulltext.View{Visible: part.visible(r, &failed), Statistics: statistics}
	hits, err := r.store.SearchTextIn(ctx, &view, x.ID, query, o)
	return hits, cmp.Or(err, failed)
}

// covered counts the elements with the labels or types of an index, whether they are seen or not.
func (r *reader) covered(x graph.Index) (size int64) {
	for _, name := range x.Labels {
		if x.Relationship {
			if typ, known := r.Type(name); known {
				n, _ := r.below.RelCount(graph.AnyLabel, typ, graph.AnyLabel)
				size += n
			}
		} else if label, known := r.Label(name); known {
			size += r.below.NodeCount(label)
		}
	}
	return size
}

// textPart is the part of a full-text index that is seen.
type textPart struct {
	index  graph.Index
	fields []*decision
}

func (p textPart) visible(r *reader, failed *error) func(field int, id uint64) bool {
	return func(field int, id uint64) bool {
		seen, err := r.holds(p.fields[field], p.index.Relationship, id)
		if *failed == nil {
			*failed = err
		}
		return seen
	}
}

func (p textPart) statistics(r *reader) (*fulltext.Statistics, error) {
	x := r.store.TextIndex(p.index.ID)
	if x == nil {
		return nil, errStartOver
	}
	err := r.decideAll(p.index, p.fields)
	statistics := x.StatisticsOfAll(p.visible(r, &err))
	return statistics, err
}

func (p textPart) update(old *fulltext.Statistics, d *diff) (_ *fulltext.Statistics, err error) {
	before, after := d.before.store.TextIndex(p.index.ID), d.after.store.TextIndex(p.index.ID)
	if before == nil || after == nil {
		return nil, errStartOver
	}
	ids := plainIDs(d.nodes)
	if p.index.Relationship {
		rels, err := d.affectedRels()
		if err != nil {
			return nil, err
		}
		ids = plainIDs(rels)
	}
	gone, come := before.StatisticsOf(ids, p.visible(d.before, &err)), after.StatisticsOf(ids, p.visible(d.after, &err))
	return old.Replace(gone, come), err
}

func plainIDs[ID ~uint64](ids []ID) []uint64 {
	out := make([]uint64, len(ids))
	for i, id := range ids {
		out[i] = uint64(id)
	}
	return out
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
