package analytics

// Degrees returns the number of relationships of each node, or the sum of their positive weights.
func Degrees(j *Job, g *Graph, orientation Orientation) []float64 {
	out := make([]float64, g.Nodes())
	if orientation != Reverse {
		j.each(len(out), 8*nodeGrain, func(_, lo, hi int) {
			for u := Node(lo); u < Node(hi); u++ {
				if !g.weighted() {
					out[u] = float64(g.Degree(u))
				}
				for _, w := range g.weights(u) {
					if w > 0 {
						out[u] += w
					}
				}
			}
		})
	}
	if orientation != Natural {
		for u := range Node(len(out)) {
			j.tick(int(u))
			weights := g.weights(u)
			for i, v := range g.Neighbours(u) {
				if w := weights.at(i); w > 0 {
					out[v] += w
				}
			}
		}
	}
	return out
}
