package analytics

// Volume is the weight of the relationships that start in a community: all of them, and those that end there too.
type Volume struct{ Total, Inside float64 }

// Volumes measures communities, which are numbered below count. Nodes of community None are in none.
func Volumes(j *Job, g *Graph, community []Node, count int) []Volume {
	byNode := make([]Volume, g.Nodes())
	j.each(g.Nodes(), nodeGrain, func(_, lo, hi int) {
		for u := Node(lo); u < Node(hi); u++ {
			var sum Volume
			weights, own := g.weights(u), community[u]
			for i, v := range g.Neighbours(u) {
				if sum.Total += weights.at(i); community[v] == own {
					sum.Inside += weights.at(i)
				}
			}
			byNode[u] = sum
		}
	})
	out := make([]Volume, count)
	for u, c := range community {
		if c != None {
			out[c].Total, out[c].Inside = out[c].Total+byNode[u].Total, out[c].Inside+byNode[u].Inside
		}
	}
	return out
}

// Conductance is the share of the weight that leaves the community; NaN if it has none.
func (v Volume) Conductance() float64 { return (v.Total - v.Inside) / v.Total }

// Modularity is what the community adds to the modularity of a graph of that total weight.
func (v Volume) Modularity(total float64) float64 { return (v.Inside - v.Total*v.Total/total) / total }

// OptimizeModularity is the first level of Louvain. It also returns the modularity.
func OptimizeModularity(j *Job, g *Graph, cfg ModularityConfig) ([]Node, float64, Convergence) {
	l := newLevel(j, g.symmetric(j), cfg, cfg.Initial)
	// moveNodes skips nodes whose neighbours stayed, though their communities may have changed. Without further levels
	// to make up for that, each pass looks at all nodes.
	l.cfg.MaxIterations = 1
	var end Convergence
	for !end.Converged && end.Iterations < cfg.MaxIterations {
		end = Convergence{end.Iterations + 1, l.moveNodes().Converged}
	}
	return l.community, l.modularity(), end
}
