package vector

import (
	"math"
	"slices"
)

const (
	efMin    = 30 // vectors that a walk finds beyond the K wanted, at least
	efSpan   = 32 // times ef is how many a walk finds before it may end for lack of progress
	patience = 3  // lack of progress: it has found this many times as many as when the K nearest last changed
)

// A horizon decides when a walk ends: once the next node is slack times as far as the Kth nearest so far (Al-Jazzazi et
// al., 2025). A walk so does more work where many vectors are about equally near, which is where a graph misses most.
//
// With a constant slack, recall would fall with the size of the graph and with the intrinsic dimension of the data, which
// shows in the length of the walk. So the slack grows with both. In data without structure nothing is ever far enough,
// and the walk ends for lack of progress.
type horizon struct {
	k, ef   int
	slack   float64     // of a short walk
	found   []candidate // the accepted nodes, nearest first
	changed int         // how many there were when the first k last changed
}

// newHorizon is for a graph in which so many vectors may be found.
func newHorizon(k, ef int, vectors float64) horizon {
	return horizon{k: k, ef: ef, slack: 1.18 + 0.012*max(0, math.Log2(vectors/16_000))}
}

func (h *horizon) add(c candidate) {
	at, _ := slices.BinarySearchFunc(h.found, c, compareCandidates)
	if h.found = slices.Insert(h.found, at, c); at < h.k {
		h.changed = len(h.found)
	}
}

// includes reports whether the walk goes on to a node at a distance.
func (h *horizon) includes(distance float32) bool {
	n := len(h.found)
	switch {
	case n < h.ef || distance < h.found[h.ef-1].distance:
		return true
	case n >= max(efSpan*h.ef, patience*h.changed):
		return false
	}
	slack := h.slack + 0.02*math.Log2(min(float64(n)/float64(h.ef), efSpan))
	return float64(distance) <= slack*float64(h.found[h.k-1].distance)
}

// walkIfCheaper reports whether it has found the result.
func (s *search) walkIfCheaper() bool {
	g, ef := s.g, s.K+efMin
	if g.Len() <= exactMax || !walkPays(g.n, ef, 1) {
		return false
	}
	s.budget = scanCost(g.n, 1)
	for share := s.selectivity(ef); s.budget > 0 && s.err == nil && walkPays(g.n, ef, share); ef *= 4 {
		if s.walk(newHorizon(s.K, ef, share*float64(g.n))) {
			return true
		}
	}
	return false
}

// walk reports whether it has found the result. It gives up when the budget is spent, which happens if the accepted
// vectors lie far from the query, or all about equally far. It also fails if the codes were too coarse to tell where to
// stop.
func (s *search) walk(h horizon) bool {
	g, seen, step := s.g, newVisited(s.g.n), costOfExpanding(s.g.n)
	defer seen.release()
	var passed []candidate // nodes that are not accepted but have copies
	s.open = append(s.open[:0], s.descend(0))
	seen.add(s.open[0].node)
	for len(s.open) > 0 && h.includes(s.open[0].distance) {
		if s.budget -= step; s.budget <= 0 || s.err != nil {
			return false
		}
		c := s.open.pop()
		n := g.at(c.node)
		if s.takes(n) {
			h.add(c)
		} else if n.is(hasCopies) {
			passed = append(passed, c)
		}
		for _, next := range s.expand(n.links(0), seen) {
			s.open.push(next)
		}
	}
	s.rankWithCopies(h.found, passed)
	return s.best.full() && (len(s.open) == 0 || !s.best.admits(s.floorOf(s.open[0])))
}

func (s *search) floorOf(c candidate) float32 {
	if s.Exact == nil {
		return c.distance
	}
	return s.g.floor(&s.target, s.g.row(c.node), c.distance)
}

func (s *search) rankWithCopies(found, passed []candidate) {
	s.best = newShortlist(s.K)
	for _, c := range found {
		floor := s.floorOf(c)
		if s.best.admits(floor) {
			floor = s.rank(c.node)
		}
		if s.g.at(c.node).is(hasCopies) {
			s.offerCopies(c.node, floor)
		}
	}
	for _, c := range passed {
		s.offerCopies(c.node, s.floorOf(c))
	}
}
