package vector

import (
	"iter"
	"slices"

	"graticule/graphstore/internal/paged"
)

const scanBatch = 1024 // ids that the filter gets at once

// scan finds the result among all vectors.
func (s *search) scan() {
	s.scanEntries(func(yield func(uint64, uint32) bool) {
		for c := s.g.byID.Seek(""); c.Next(); {
			if !yield(c.Uint64(0), nodeNumber(c.Value())) {
				return
			}
		}
	})
}

// scanCandidates finds the result among the query's candidates, and reports whether there are few enough for that.
func (s *search) scanCandidates() bool {
	if s.Candidates == nil {
		return false
	}
	ids, ok, err := s.Candidates(candidatesMax(s.g.n, s.K+efMin))
	if s.err = err; err != nil || !ok {
		return err != nil
	}
	slices.Sort(ids)
	s.scanEntries(func(yield func(uint64, uint32) bool) {
		for _, id := range slices.Compact(ids) {
			if value, ok := s.g.byID.Get(paged.IDKey(id)); ok && !yield(id, nodeNumber(value)) {
				return
			}
		}
	})
	return true
}

// scanEntries takes distinct ids with their nodes. It compares the codes of the accepted ones, and ranks those that may
// be among the nearest.
func (s *search) scanEntries(entries iter.Seq2[uint64, uint32]) {
	s.best, s.open = newShortlist(s.K), s.open[:0]
	var ids []uint64
	var nodes []uint32
	for id, node := range entries {
		if ids, nodes = append(ids, id), append(nodes, node); len(ids) == scanBatch {
			if s.compare(s.accepted(ids, nodes)); s.err != nil {
				return
			}
			ids, nodes = ids[:0], nodes[:0]
		}
	}
	s.compare(s.accepted(ids, nodes))
	for len(s.open) > 0 && s.best.admits(s.open[0].distance) && s.err == nil {
		s.rank(s.open.pop().node)
		s.err = s.ctx.Err()
	}
}

// accepted returns the nodes of those ids that may be found. It overwrites nodes.
func (s *search) accepted(ids []uint64, nodes []uint32) []uint32 {
	s.ids = append(s.ids[:0], ids...)
	kept, at := s.keep(s.ids), 0
	for i, id := range kept {
		for ids[at] != id {
			at++
		}
		nodes[i] = nodes[at]
	}
	return nodes[:len(kept)]
}

// compare ranks nodes at once, or if their codes can rule out most, adds them to open by their least exact distance.
func (s *search) compare(nodes []uint32) {
	g := s.g
	if g.codes == nil || s.Exact == nil || g.Len() <= exactMax {
		for _, i := range nodes {
			s.rank(i)
		}
		return
	}
	for some := range slices.Chunk(nodes, 64) {
		for j, c := range s.measure(some) {
			s.open.push(candidate{c.node, g.floor(&s.target, s.rows[j], c.distance)})
		}
	}
}
