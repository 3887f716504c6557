package vector

import (
	"cmp"
	"context"
	"slices"
)

// Hit is a vector that was found, with its score from 0 to 1.
type Hit struct {
	ID    uint64
	Score float32
}

// Best sorts hits by descending score and then by id, and returns the first k.
func Best(hits []Hit, k int) []Hit {
	slices.SortFunc(hits, func(a, b Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) })
	return hits[:min(k, len(hits))]
}

// Query asks for the K vectors nearest to a Valid one.
type Query struct {
	Vector []float32
	K      int
	// Keep removes the ids that may not be found, in place and keeping the order; nil keeps all. Its error ends the search.
	Keep func(ids []uint64) ([]uint64, error)
	// Candidates returns at most limit ids, in any order and perhaps repeated, among which are all that Keep keeps. ok is
	// false if it cannot. It may be nil.
	Candidates func(limit int) (ids []uint64, ok bool, err error)
	// Exact has the vectors of the accepted ids. A graph with codes needs it, or its scores are estimates.
	Exact Vectors
}

const exactMax = 1000 // vectors that are all compared exactly

// Search gives the k vectors nearest to v that accept takes, the nearest first; a nil accept takes all.
func (g *Graph) Search(v []float32, k int, accept func(id uint64) bool) []Hit {
	q := Query{Vector: v, K: k}
	if accept != nil {
		q.Keep = func(ids []uint64) ([]uint64, error) {
			return slices.DeleteFunc(ids, func(id uint64) bool { return !accept(id) }), nil
		}
	}
	hits, _ := g.Find(context.Background(), q) // neither can fail
	return hits
}

// Find returns the hits of a query, the nearest first.
func (g *Graph) Find(ctx context.Context, q Query) ([]Hit, error) {
	if q.K = min(q.K, g.Len()); q.K <= 0 {
		return nil, nil
	}
	s := g.newSearch(ctx, q)
	if !s.scanCandidates() && !s.walkIfCheaper() {
		s.scan()
	}
	return s.hits()
}

// A search is one run of Find.
type search struct {
	walker
	Query
	ctx   context.Context
	err   error
	asked int
	best  shortlist // by exact distance
	ids   []uint64  // for Keep

	budget float64 // what walks may still cost

	buf  []float32
	last struct { // vector that was ranked, since equal ones come in runs
		fingerprint fingerprint
		distance    float32
	}
}

func (g *Graph) newSearch(ctx context.Context, q Query) *search {
	s := &search{walker: walker{g: g}, Query: q, ctx: ctx}
	if s.target.prepared = g.cfg.Similarity.prepare(q.Vector); g.codes != nil {
		g.codes.round(s.target.prepared, false, &s.target)
	}
	return s
}

// keep returns those of ids that may be found, in their order. It may overwrite them.
func (s *search) keep(ids []uint64) []uint64 {
	if s.asked += len(ids); s.asked >= scanBatch && s.err == nil {
		s.asked, s.err = 0, context.Cause(s.ctx)
	}
	if s.err == nil && s.Keep != nil && len(ids) > 0 {
		ids, s.err = s.Keep(ids)
	}
	if s.err != nil {
		return nil
	}
	return ids
}

// takes reports whether a node may be found.
func (s *search) takes(n node) bool {
	s.ids = append(s.ids[:0], n.id())
	return !n.is(removed) && len(s.keep(s.ids)) > 0
}

// rank offers a node to the result by its exact distance, and returns that.
func (s *search) rank(i uint32) float32 {
	g, row := s.g, s.g.row(i)
	if g.codes == nil || s.Exact == nil {
		s.last.distance = g.estimate(&s.target, row)
	} else if f := headerOf(row).fingerprint; f != s.last.fingerprint {
		s.buf = s.Exact(g.at(i).id(), s.buf)
		if len(s.buf) != len(s.Vector) || !g.cfg.Similarity.prepareInPlace(s.buf) {
			panic("vector: an accepted id has no exact vector")
		}
		s.last.fingerprint, s.last.distance = f, g.cfg.Similarity.distance(s.target.prepared, s.buf)
	}
	s.best.offer(candidate{i, s.last.distance})
	return s.last.distance
}

func (s *search) hits() ([]Hit, error) {
	if s.err != nil {
		return nil, cmp.Or(context.Cause(s.ctx), s.err)
	}
	found := s.best.drain()
	hits := make([]Hit, len(found))
	for i, c := range found {
		hits[i] = Hit{s.g.at(c.node).id(), s.g.cfg.Similarity.score(c.distance)}
	}
	return Best(hits, s.K), nil
}
