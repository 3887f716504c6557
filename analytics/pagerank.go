package analytics

import "sync/atomic"

// RankConfig configures PageRank, ArticleRank and Eigenvector.
type RankConfig struct {
	Damping       float64
	Tolerance     float64
	MaxIterations int    // setting the initial scores counts as one
	Sources       []Node // where the scores start; empty means everywhere
}

// Convergence tells how an iterative algorithm ended.
type Convergence struct {
	Iterations int
	Converged  bool
}

// PageRank computes the unnormalised scores of Brin and Page (1998). The score of a sink is not redistributed.
func PageRank(j *Job, g *Graph, cfg RankConfig) ([]float64, Convergence) {
	return propagateRank(j, g, cfg, 0)
}

// ArticleRank is PageRank with the mean degree added to each divisor (Li and Willett, 2009).
func ArticleRank(j *Job, g *Graph, cfg RankConfig) ([]float64, Convergence) {
	return propagateRank(j, g, cfg, float64(len(g.Targets))/float64(max(g.Nodes(), 1)))
}

// propagateRank passes on increases rather than scores: a node whose increase is within the tolerance sends nothing.
func propagateRank(j *Job, g *Graph, cfg RankConfig, extraDegree float64) ([]float64, Convergence) {
	n := g.Nodes()
	in, degrees := g.reversed(j), Degrees(j, g, Natural)
	scores := initialScores(n, cfg.Sources, 1-cfg.Damping)
	sent, next := make([]float64, n), make([]float64, n)
	for u, degree := range degrees {
		if degree > 0 {
			sent[u] = scores[u] / (degree + extraDegree)
		}
	}
	j.Expect(cfg.MaxIterations)
	for iteration := 1; iteration < cfg.MaxIterations; iteration++ {
		var active atomic.Bool
		j.each(n, nodeGrain, func(_, lo, hi int) {
			grew := false
			for u := Node(lo); u < Node(hi); u++ {
				increase := cfg.Damping * in.gather(u, sent)
				scores[u] += increase
				next[u] = 0
				if increase > cfg.Tolerance {
					if grew = true; degrees[u] > 0 {
						next[u] = increase / (degrees[u] + extraDegree)
					}
				}
			}
			if grew {
				active.Store(true)
			}
		})
		if !active.Load() {
			return scores, Convergence{iteration, true}
		}
		sent, next = next, sent
		j.Advance(1)
	}
	return scores, Convergence{Iterations: cfg.MaxIterations}
}

func initialScores(n int, sources []Node, score float64) []float64 {
	if len(sources) == 0 {
		return filled(n, score)
	}
	scores := make([]float64, n)
	for _, u := range sources {
		scores[u] = score
	}
	return scores
}

// gather returns the weighted sum of the values of u's neighbours.
func (g *Graph) gather(u Node, values []float64) (sum float64) {
	neighbours := g.Neighbours(u)
	if g.weighted() {
		for i, w := range g.weights(u) {
			if x := values[neighbours[i]]; x != 0 { // a silent node sends nothing, even over a weight of NaN
				sum += w * x
			}
		}
		return sum
	}
	for ; len(neighbours) >= 4; neighbours = neighbours[4:] {
		sum += (values[neighbours[0]] + values[neighbours[1]]) + (values[neighbours[2]] + values[neighbours[3]])
	}
	for _, v := range neighbours {
		sum += values[v]
	}
	return sum
}
