package analytics

import "math"

// Eigenvector computes eigenvector centrality by power iteration. Each node adds its own score to what it receives,
// which keeps bipartite graphs from oscillating. Weights count as shares of the sender's total weight.
func Eigenvector(j *Job, g *Graph, cfg RankConfig) ([]float64, Convergence) {
	n := g.Nodes()
	in, degrees := g.reversed(j), Degrees(j, g, Natural)
	initial := 1 / float64(n)
	if len(cfg.Sources) > 0 {
		initial = 1 / float64(len(cfg.Sources))
	}
	scores := initialScores(n, cfg.Sources, initial)
	raw, sent := make([]float64, n), make([]float64, n)
	j.Expect(cfg.MaxIterations)
	for iteration := range cfg.MaxIterations {
		j.each(n, nodeGrain, func(_, lo, hi int) {
			for u := Node(lo); u < Node(hi); u++ {
				if raw[u] = scores[u]; iteration > 0 {
					raw[u] += in.gather(u, sent)
				}
			}
		})
		norm, converged := math.Sqrt(dot(raw, raw)), iteration > 0
		for u, x := range raw {
			score := 0.0
			if norm > 0 {
				score = x / norm
			}
			converged = converged && math.Abs(score-scores[u]) <= cfg.Tolerance
			scores[u], sent[u] = score, x
			if g.weighted() && degrees[u] > 0 {
				sent[u] /= degrees[u]
			}
		}
		if converged {
			return scores, Convergence{iteration, true}
		}
		j.Advance(1)
	}
	return scores, Convergence{Iterations: cfg.MaxIterations}
}
