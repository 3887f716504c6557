package vector

import (
	"cmp"
	"slices"
)

// Hit is a vector that was found, with its score from 0 to 1.
type Hit struct {
	ID    uint64
	Score float32
}

const (
	exactMax = 1000 // vectors that are searched one by one
	efMin    = 100  // candidates that a search keeps at least
)

// Search gives the k vectors nearest to v that accept takes, the nearest first;
// a nil accept takes all.
func (g *Graph) Search(v []float32, k int, accept func(id uint64) bool) []Hit {
	if g.top < 0 || k <= 0 {
		return nil
	}
	takes := func(n node) bool { return !n.is(removed) && (accept == nil || accept(n.id())) }
	v = g.cfg.Similarity.prepare(v)
	if g.Len() <= exactMax {
		return g.exact(v, k, takes)
	}
	for ef := max(efMin, 2*k); ; ef *= 4 {
		if ef >= g.n {
			return g.exact(v, k, takes)
		}
		at := candidate{g.entry, g.distance(v, g.entry)}
		for l := g.top; l > 0; l-- {
			at = g.descend(v, at, l)
		}
		best := newShortlist(k)
		for _, c := range g.searchLevel(v, []candidate{at}, ef, 0) {
			n := g.at(c.node)
			if best.admits(c.distance) && takes(n) {
				best.offer(c)
			}
			if n.is(hasCopies) {
				g.offerCopies(v, c, takes, &best)
			}
		}
		if best.full() {
			return g.hits(best.drain(), k)
		}
	}
}

func (g *Graph) exact(v []float32, k int, takes func(node) bool) []Hit {
	best := newShortlist(k)
	for i := range uint32(g.n) {
		if !takes(g.at(i)) {
			continue
		}
		best.offer(candidate{i, g.distance(v, i)})
	}
	return g.hits(best.drain(), k)
}

func (g *Graph) hits(found []candidate, k int) []Hit {
	out := make([]Hit, len(found))
	for i, c := range found {
		out[i] = Hit{g.at(c.node).id(), g.cfg.Similarity.score(c.distance)}
	}
	slices.SortStableFunc(out, func(a, b Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) })
	return out[:min(k, len(out))]
}

// candidate is a node with its distance from what is searched.
type candidate struct {
	node     uint32
	distance float32
}

func compareCandidates(a, b candidate) int {
	return cmp.Or(cmp.Compare(a.distance, b.distance), cmp.Compare(a.node, b.node))
}

func sortCandidates(cs []candidate) { slices.SortFunc(cs, compareCandidates) }

// descend walks to the nearest node of a level.
func (g *Graph) descend(v []float32, at candidate, level int) candidate {
	for moved := true; moved; {
		moved = false
		for _, i := range g.at(at.node).links(level) {
			if d := g.distance(v, i); d < at.distance {
				at, moved = candidate{i, d}, true
			}
		}
	}
	return at
}

// searchLevel walks from some nodes to the ef nearest of a level, and gives them nearest first.
func (g *Graph) searchLevel(v []float32, from []candidate, ef, level int) []candidate {
	seen := newVisited(g.n)
	defer seen.release()
	open, best := make(minHeap, 0, 256), newShortlist(ef)
	visit := func(c candidate) {
		if best.admits(c.distance) {
			open.push(c)
			best.offer(c)
		}
	}
	for _, c := range from {
		seen.add(c.node)
		visit(c)
	}
	nodes, vectors := make([]uint32, 0, 32), make([][]float32, 0, 32)
	for len(open) > 0 {
		c := open.pop()
		if best.full() && c.distance > best.farthest() {
			break
		}
		// Finding all vectors before comparing any lets the processor overlap the cache misses.
		nodes, vectors = nodes[:0], vectors[:0]
		for _, i := range g.at(c.node).links(level) {
			if seen.add(i) {
				nodes = append(nodes, i)
			}
		}
		for _, i := range nodes {
			vectors = append(vectors, g.vector(i))
		}
		for j, i := range nodes {
			visit(candidate{i, g.cfg.Similarity.distance(v, vectors[j])})
		}
	}
	return best.drain()
}
