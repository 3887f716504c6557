package match

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
	"graticule/internal/nearest"
)

// SearchCondition is the WHERE within a SEARCH of a vector index.
type SearchCondition struct {
	slot  int // of the node or relationship that is searched
	sieve eval.Sieve
	seeks []seek // what a range index may answer; the sieve checks it again
}

// SearchCondition compiles a condition on the entity in a slot. All its other variables are bound before the search.
func (c *Compiler) SearchCondition(slot int, where ast.Expr) *SearchCondition {
	test, entity := c.Boolean(where), &Node{Slot: slot}
	for _, condition := range logical.Conditions(where) {
		if e := condition.Expr; !ast.Any(e, logical.IsSearch) && !c.Plan.Volatile(e) {
			c.seeks(&Pattern{Nodes: []*Node{entity}}, e)
		}
	}
	return &SearchCondition{slot, eval.SieveOf(test, c.Vector(where, test)), entity.seeks}
}

// Filter returns the condition for one row and one vector index. It overwrites the entity's slot in the row.
func (s *SearchCondition) Filter(r *eval.Run, f eval.Frame, vectors graph.Index) nearest.Filter {
	sift, chunk := s.sieve(r), eval.Chunk{F: f, Lanes: []eval.Lane{{Slot: s.slot}}}
	keep := func(ids []uint64) (_ []uint64, err error) {
		lane := &chunk.Lanes[0]
		if chunk.N = len(ids); vectors.Relationship {
			lane.Rels = appendIDs(lane.Rels[:0], ids)
			err = sift(&chunk)
			return appendIDs(ids[:0], lane.Rels[:chunk.N]), err
		}
		lane.Nodes = appendIDs(lane.Nodes[:0], ids)
		err = sift(&chunk)
		return appendIDs(ids[:0], lane.Nodes[:chunk.N]), err
	}
	return nearest.Filter{Keep: keep, Candidates: func(limit int) ([]uint64, bool, error) {
		return s.candidates(r, f, vectors, limit)
	}}
}

func appendIDs[To, From ~uint64](to []To, from []From) []To {
	for _, id := range from {
		to = append(to, To(id))
	}
	return to
}

// indexRanges is a part of a range index.
type indexRanges struct {
	index   graph.Index
	queries []graph.RangeQuery
	entries int64
}

// candidates asks the most selective range index of each label of a vector index, if they have at most limit matches.
func (s *SearchCondition) candidates(
	r *eval.Run, f eval.Frame, vectors graph.Index, limit int,
) (ids []uint64, ok bool, err error) {
	var chosen []indexRanges
	left := int64(limit)
	for _, label := range vectors.Labels {
		best := indexRanges{entries: left + 1}
		for _, x := range r.Graph.Indexes() {
			if x.Type != graph.IndexRange || !x.Online || x.Relationship != vectors.Relationship ||
				len(x.Properties) != 1 || !slices.Contains(x.Labels, label) {
				continue
			}
			for _, queries := range s.queries(r, f, x) {
				if n, ok := countEntries(r, x.ID, queries, best.entries); ok {
					best = indexRanges{x, queries, n}
				}
			}
		}
		if left -= best.entries; left < 0 {
			return nil, false, nil
		}
		chosen = append(chosen, best)
	}
	for _, part := range chosen {
		for _, q := range part.queries {
			if ids, err = appendEntries(r, ids, part.index, q); err != nil {
				return nil, false, err
			}
		}
	}
	return ids, true, nil
}

// queries returns the ways in which an index can answer the condition, each a union of ranges. A value that cannot be
// computed gives no way: whether its error is raised is for the condition to decide.
func (s *SearchCondition) queries(r *eval.Run, f eval.Frame, x graph.Index) (ways [][]graph.RangeQuery) {
	if u, ok := useIndex(x, s.seeks, func(map[int]bool) bool { return true }); ok {
		if q, some, err := u.query(r, f); some {
			ways = append(ways, []graph.RangeQuery{q})
		} else if err == nil {
			ways = append(ways, nil)
		}
	}
	for _, in := range s.seeks {
		if in.kind != seekIn || in.key != x.Properties[0] {
			continue
		}
		if list, err := in.value(r, f); err == nil && !list.IsNull() {
			var union []graph.RangeQuery
			for _, v := range fn.ListOf(list) {
				if !v.IsNull() {
					union = append(union, graph.RangeQuery{Equal: []graph.Value{v}})
				}
			}
			ways = append(ways, union)
		}
	}
	return ways
}

// countEntries returns the number of entries in ranges of an index, if that is known and below limit.
func countEntries(r *eval.Run, index graph.IndexID, queries []graph.RangeQuery, limit int64) (sum int64, ok bool) {
	for _, q := range queries {
		n, known := r.Graph.EstimateEntries(index, q)
		if sum += n; !known || sum >= limit {
			return 0, false
		}
	}
	return sum, sum < limit
}

func appendEntries(r *eval.Run, ids []uint64, x graph.Index, q graph.RangeQuery) ([]uint64, error) {
	if !x.Relationship {
		err := r.EachChunk(r.Graph.SeekNodes(x.ID, q), 0, nil, func(c *eval.Chunk) error {
			ids = appendIDs(ids, c.Lanes[0].Nodes)
			return nil
		})
		return ids, err
	}
	c := r.Graph.SeekRels(x.ID, q)
	defer c.Close()
	var rels [64]graph.RelID
	var ends [len(rels)]graph.RelEnds
	for {
		n, err := c.Next(rels[:], ends[:])
		if err != nil || n == 0 {
			return ids, err
		}
		ids = appendIDs(ids, rels[:n])
	}
}
