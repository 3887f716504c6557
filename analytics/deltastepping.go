package analytics

import "math"

// DeltaStepping finds shortest paths from source, relaxing together the nodes whose costs lie in one band of width
// delta (Meyer and Sanders, 2003). Weights must not be negative. The tree lists its targets by number.
func DeltaStepping(j *Job, g *Graph, source Node, delta float64) *PathTree {
	t, scanned := newTree(g.Nodes(), source), make([]bool, g.Nodes()) // scanned at its present cost
	// Costs may be far apart, so the bands in use are a map, and a heap holds one node of each.
	bands, order := map[float64]*[]Node{0: {source}}, queue{{0, source}}
	for steps := 0; len(order) > 0; {
		number := order[0].key
		order.pop()
		band := bands[number]
		last, lastNumber := band, number
		for at := 0; at < len(*band); at++ {
			u := (*band)[at]
			if steps++; scanned[u] {
				continue
			}
			j.tick(steps)
			scanned[u] = true
			weights, base := g.weights(u), t.cost[u]
			for i, v := range g.Neighbours(u) {
				d := base + weights.at(i)
				if better := d < t.cost[v]; !better {
					continue
				}
				if to := math.Floor(d / delta); to != lastNumber {
					if last, lastNumber = bands[to], to; last == nil {
						last = new([]Node)
						bands[to] = last
						order.push(v, to)
					}
				}
				if scanned[v] || lastNumber != math.Floor(t.cost[v]/delta) || math.IsInf(t.cost[v], 1) {
					*last = append(*last, v)
				}
				t.cost[v], t.parent[v], scanned[v] = d, u, false
			}
			if at > len(t.cost) { // a wide band sees its nodes many times
				*band, at = (*band)[at:], 0
			}
		}
		delete(bands, number)
	}
	return t.listReached(j)
}
