package analytics

import (
	"slices"
	"sync/atomic"
)

// Triangles counts the triangles at each node of an undirected graph, and all of them. Parallel relationships count
// once. Nodes with more than maxDegree relationships are left out and get -1.
//
// Each relationship is directed towards its end of higher degree, which bounds the lists that are intersected by the
// square root of the number of relationships (Chiba and Nishizeki, 1985).
func Triangles(j *Job, g *Graph, maxDegree int) (counts []int64, total int64) {
	n := g.Nodes()
	counts = make([]int64, n)
	for u := range Node(n) {
		if g.Degree(u) > maxDegree {
			counts[u] = -1
		}
	}
	marks := perWorker(j, func() []uint8 { return make([]uint8, n) })
	up := g.upwards(j, maxDegree, marks)
	j.Expect(n)
	j.each(n, heavyGrain, func(worker, lo, hi int) {
		marked, found := *marks(worker), int64(0)
		for u := Node(lo); u < Node(hi); u++ {
			found += up.closeTriangles(u, marked, counts)
		}
		atomic.AddInt64(&total, found)
		j.Advance(hi - lo)
	})
	return counts, total
}

// upwards keeps each relationship once, towards its end of higher degree.
func (g *Graph) upwards(j *Job, maxDegree int, marks func(worker int) *[]uint8) *Graph {
	n := g.Nodes()
	rank := make([]uint32, n) // 0 for nodes that are left out
	for u := range Node(n) {
		if g.Degree(u) <= maxDegree {
			rank[u] = uint32(min(g.Degree(u), 1<<30))
		}
	}
	return g.filter(j, identity(n), func(worker int, u Node, kept []int) []int {
		if rank[u] == 0 {
			return kept
		}
		marked, neighbours, own := *marks(worker), g.Neighbours(u), uint64(rank[u])<<32|uint64(u)
		for i, v := range neighbours {
			if uint64(rank[v])<<32|uint64(v) > own && marked[v] == 0 {
				marked[v], kept = 1, append(kept, i)
			}
		}
		for _, i := range kept {
			marked[neighbours[i]] = 0
		}
		return kept
	})
}

// ListTriangles returns the triangles that Triangles counts, each with its nodes ascending.
func ListTriangles(j *Job, g *Graph, maxDegree int) [][3]Node {
	n := g.Nodes()
	marks := perWorker(j, func() []uint8 { return make([]uint8, n) })
	up, parts := g.upwards(j, maxDegree, marks), make([][][3]Node, n/heavyGrain+1)
	j.Expect(n)
	j.each(n, heavyGrain, func(worker, lo, hi int) {
		marked := *marks(worker)
		var found [][3]Node
		for u := Node(lo); u < Node(hi); u++ {
			before := len(found)
			for _, v := range up.Neighbours(u) {
				marked[v] = 1
			}
			for _, v := range up.Neighbours(u) {
				for _, w := range up.Neighbours(v) {
					if marked[w] != 0 {
						least, most := min(u, v, w), max(u, v, w)
						found = append(found, [3]Node{least, u ^ v ^ w ^ least ^ most, most})
					}
				}
			}
			for _, v := range up.Neighbours(u) {
				marked[v] = 0
			}
			if len(found) > before {
				j.reserve(30 * (len(found) - before))
			}
		}
		parts[lo/heavyGrain] = found
		j.Advance(hi - lo)
	})
	return slices.Concat(parts...)
}

// closeTriangles counts the triangles whose lowest node is u.
func (g *Graph) closeTriangles(u Node, marked []uint8, counts []int64) (found int64) {
	for _, v := range g.Neighbours(u) {
		marked[v] = 1
	}
	for _, v := range g.Neighbours(u) {
		shared := int64(0)
		for _, w := range g.Neighbours(v) {
			if marked[w] != 0 {
				shared++
				atomic.AddInt64(&counts[w], 1)
			}
		}
		if shared > 0 {
			atomic.AddInt64(&counts[v], shared)
			found += shared
		}
	}
	for _, v := range g.Neighbours(u) {
		marked[v] = 0
	}
	atomic.AddInt64(&counts[u], found)
	return found
}
