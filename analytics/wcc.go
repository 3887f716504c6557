package analytics

import "sync/atomic"

// WCC returns for each node the smallest node of its weakly connected component. With a positive threshold, only
// relationships that weigh more connect.
func WCC(j *Job, g *Graph, threshold float64) []Node {
	sets := disjointSets(identity(g.Nodes()))
	filtered := g.weighted() && threshold > 0
	link := func(from, to int) {
		j.each(len(sets), nodeGrain, func(_, lo, hi int) {
			for u := Node(lo); u < Node(hi); u++ {
				root, neighbours := sets.find(u), g.Neighbours(u)
				for i := from; i < min(to, len(neighbours)); i++ {
					v := neighbours[i]
					if atomic.LoadUint32(&sets[v]) != root && (!filtered || g.weights(u)[i] > threshold) {
						root = sets.union(root, v)
					}
				}
			}
			j.Advance(hi - lo)
		})
		for u, parent := range sets { // parents come first, and point to their roots by now
			sets[u] = sets[parent]
		}
	}
	// Two relationships of each node join most of a component, after which nearly all others cost one comparison
	// (Sutton et al., "Optimizing Parallel Graph Connectivity Computation via Subgraph Sampling", 2018).
	j.Expect(2 * len(sets))
	link(0, 2)
	link(2, len(g.Targets))
	return sets
}

// disjointSets is a lock-free union-find forest. A parent is never greater than its child, so there are no cycles.
type disjointSets []Node

func (s disjointSets) find(u Node) Node {
	for {
		parent := atomic.LoadUint32(&s[u])
		grandparent := atomic.LoadUint32(&s[parent])
		if parent == grandparent {
			return parent
		}
		atomic.CompareAndSwapUint32(&s[u], parent, grandparent)
		u = grandparent
	}
}

func (s disjointSets) union(u, v Node) Node {
	for {
		u, v = s.find(u), s.find(v)
		if low, high := min(u, v), max(u, v); low == high || atomic.CompareAndSwapUint32(&s[high], high, low) {
			return low
		}
	}
}
