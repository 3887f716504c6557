package analytics

import (
	"math/bits"
	"sync/atomic"
)

// Closeness returns for each node the number of nodes that reach it, divided by the sum of their distances.
// With wassermanFaust the score is multiplied by the share of all other nodes that reach it.
func Closeness(j *Job, g *Graph, wassermanFaust bool) []float64 {
	n := g.Nodes()
	sums := make([]struct{ sources, distance atomic.Int64 }, n)
	allDistances(j, g, func(v Node, distance, sources int) {
		sums[v].sources.Add(int64(sources))
		sums[v].distance.Add(int64(sources * distance))
	})
	scores := make([]float64, n)
	for v := range scores {
		if sources := float64(sums[v].sources.Load()); sources > 0 {
			if scores[v] = sources / float64(sums[v].distance.Load()); wassermanFaust {
				scores[v] *= sources / float64(n-1)
			}
		}
	}
	return scores
}

// sourceSet has one bit for each of the searches that run together.
type sourceSet struct{ a, b, c, d uint64 }

const sourceSetSize = 256

func singleSource(i int) sourceSet {
	var w [4]uint64
	w[i/64] = 1 << (i % 64)
	return sourceSet{w[0], w[1], w[2], w[3]}
}

func (s sourceSet) empty() bool { return s.a|s.b|s.c|s.d == 0 }

func (s sourceSet) with(t sourceSet) sourceSet {
	return sourceSet{s.a | t.a, s.b | t.b, s.c | t.c, s.d | t.d}
}

func (s sourceSet) without(t sourceSet) sourceSet {
	return sourceSet{s.a &^ t.a, s.b &^ t.b, s.c &^ t.c, s.d &^ t.d}
}

func (s sourceSet) size() int {
	return bits.OnesCount64(s.a) + bits.OnesCount64(s.b) + bits.OnesCount64(s.c) + bits.OnesCount64(s.d)
}

// allDistances runs a breadth-first search from every node, many at once (Then et al., "The More the Merrier", 2014).
// It reports, concurrently and in parts, how many sources lie at each distance from v.
func allDistances(j *Job, g *Graph, report func(v Node, distance, sources int)) {
	n := g.Nodes()
	type state struct {
		seen, current, next []sourceSet
		frontier, touched   []Node
	}
	states := perWorker(j, func() state {
		return state{make([]sourceSet, n), make([]sourceSet, n), make([]sourceSet, n), make([]Node, n), make([]Node, n)}
	})
	j.Expect(n)
	j.each(n, sourceSetSize, func(worker, lo, hi int) {
		s := states(worker)
		seen, current, next, frontier, steps := s.seen, s.current, s.next, s.frontier[:0], 0
		clear(seen)
		for u := lo; u < hi; u++ {
			seen[u], current[u], frontier = singleSource(u-lo), singleSource(u-lo), append(frontier, Node(u))
		}
		for distance := 1; len(frontier) > 0; distance++ {
			// After a large frontier it is cheaper to look at all nodes, in order, than to note which were touched.
			touched, dense := s.touched[:0], len(frontier) > n/16
			for _, u := range frontier {
				steps++
				j.tick(steps)
				sources := current[u]
				for _, v := range g.Neighbours(u) {
					if !dense && next[v].empty() {
						touched = append(touched, v)
					}
					next[v] = next[v].with(sources)
				}
			}
			for v := 0; dense && v < n; v++ {
				touched = append(touched, Node(v))
			}
			frontier = frontier[:0]
			for _, v := range touched {
				fresh := next[v].without(seen[v])
				if next[v] = (sourceSet{}); !fresh.empty() {
					seen[v], current[v], frontier = seen[v].with(fresh), fresh, append(frontier, v)
					report(v, distance, fresh.size())
				}
			}
		}
		j.Advance(hi - lo)
	})
}
