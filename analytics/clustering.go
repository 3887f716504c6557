package analytics

import "math"

// ClusteringCoefficients returns for each node the share of the pairs of its neighbours that are joined (Watts and
// Strogatz, 1998), given its triangles. A node with a self-loop is one of its own neighbours. A negative count gives NaN.
func ClusteringCoefficients(j *Job, g *Graph, triangles []int64) []float64 {
	out := make([]float64, g.Nodes())
	marks := perWorker(j, func() []Node { return filled(len(out), None) })
	j.each(len(out), nodeGrain, func(worker, lo, hi int) {
		seenBy := *marks(worker)
		for u := Node(lo); u < Node(hi); u++ {
			if triangles[u] < 0 {
				out[u] = math.NaN()
			}
			if triangles[u] <= 0 {
				continue
			}
			degree := 0.0
			for _, v := range g.Neighbours(u) {
				if seenBy[v] != u {
					seenBy[v] = u
					degree++
				}
			}
			out[u] = 2 * float64(triangles[u]) / (degree * (degree - 1))
		}
	})
	return out
}
