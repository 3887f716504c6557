package analytics

import (
	"slices"
	"sync/atomic"
)

// LabelPropagation gives each node the label that weighs most among its neighbours, the smallest of equal ones, until
// none changes (Raghavan, Albert and Kumara, 2007). Updates take effect at once, so only a run with one worker is
// repeatable. Initial labels are below the number of nodes; nil gives each node its own. nodeWeights may be nil.
func LabelPropagation(j *Job, g *Graph, initial []Node, nodeWeights []float64, maxIterations int) ([]Node, Convergence) {
	n := g.Nodes()
	labels := slices.Clone(initial)
	if initial == nil {
		labels = identity(n)
	}
	tallies := perWorker(j, func() tally { return newTally(n) })
	j.Expect(maxIterations)
	for iteration := 1; iteration <= maxIterations; iteration++ {
		var changed atomic.Bool
		j.each(n, nodeGrain, func(worker, lo, hi int) {
			votes := tallies(worker)
			for u := Node(lo); u < Node(hi); u++ {
				if best := g.vote(u, labels, nodeWeights, votes); best != labels[u] {
					atomic.StoreUint32(&labels[u], best)
					if !changed.Load() {
						changed.Store(true)
					}
				}
			}
		})
		if !changed.Load() {
			return labels, Convergence{iteration, true}
		}
		j.Advance(1)
	}
	return labels, Convergence{Iterations: maxIterations}
}

func (g *Graph) vote(u Node, labels []Node, nodeWeights weights, votes *tally) Node {
	best, most, neighbours := labels[u], 0.0, g.Neighbours(u)
	if !slices.ContainsFunc(neighbours, func(v Node) bool { return atomic.LoadUint32(&labels[v]) != best }) {
		return best
	}
	weights := g.weights(u)
	for i, v := range neighbours {
		votes.add(atomic.LoadUint32(&labels[v]), weights.at(i)*nodeWeights.at(int(v)))
	}
	for _, label := range votes.keys() {
		if sum := votes.sums[label]; sum > most || sum == most && label < best {
			best, most = label, sum
		}
	}
	votes.clear()
	return best
}
