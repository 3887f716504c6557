package analytics

import "math"

// KCore returns the core number of each node of an undirected graph, and the greatest. It peels the graph level by
// level. A node is looked at in no more levels than its degree, so the time is linear.
func KCore(j *Job, g *Graph) (cores []int64, degeneracy int64) {
	n := g.Nodes()
	cores = make([]int64, n)
	degree := make([]int32, n)
	for u := range degree {
		degree[u] = int32(min(g.Degree(Node(u)), math.MaxInt32))
	}
	j.Expect(n)
	left, peeled := identity(n), make([]Node, 0, n)
	for level := int32(0); len(left) > 0; level++ {
		j.check()
		kept := left[:0]
		for _, u := range left { // those below the level were peeled before
			if degree[u] > level {
				kept = append(kept, u)
			} else if degree[u] == level {
				peeled = append(peeled, u)
			}
		}
		for i := 0; i < len(peeled); i++ {
			j.tick(i)
			cores[peeled[i]], degeneracy = int64(level), int64(level)
			for _, v := range g.Neighbours(peeled[i]) {
				if degree[v]--; degree[v] == level {
					peeled = append(peeled, v)
				}
			}
		}
		j.Advance(len(peeled))
		left, peeled = kept, peeled[:0]
	}
	return cores, degeneracy
}
