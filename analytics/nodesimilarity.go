package analytics

import (
	"cmp"
	"math"
	"slices"
)

// Pair says how similar Target is to Source.
type Pair struct {
	Source, Target Node
	Similarity     float64
}

// SetMetric compares two sets.
type SetMetric uint8

// The metrics for sets.
const (
	SetJaccard SetMetric = iota
	SetOverlap
	SetCosine
)

// Of returns the similarity of sets of sizes a and b that have so much in common; 0 if that is nothing.
func (m SetMetric) Of(shared, a, b float64) float64 {
	switch {
	case shared == 0:
		return 0
	case m == SetJaccard:
		return shared / (a + b - shared)
	case m == SetOverlap:
		return shared / min(a, b)
	}
	return shared / math.Sqrt(a*b)
}

// SimilarityConfig configures NodeSimilarity.
type SimilarityConfig struct {
	Metric               SetMetric
	Cutoff               float64 // the least similarity that is reported
	MinDegree, MaxDegree int     // of nodes that are compared
	PerNode              int     // how many pairs each node keeps: the most similar, or if negative the least
	Total                int     // the same of all those pairs; 0 keeps all
	Components           []int64 // if not nil, only nodes with equal entries are compared
}

// NodeSimilarity compares nodes by their sets of neighbours, and also returns how many nodes took part. It walks from
// each node to its neighbours and back, so pairs that share nothing cost nothing unless the cutoff is 0.
func NodeSimilarity(j *Job, g *Graph, cfg SimilarityConfig) (pairs []Pair, compared int) {
	return FilteredNodeSimilarity(j, g, cfg, identity(g.Nodes()), identity(g.Nodes()))
}

// FilteredNodeSimilarity is NodeSimilarity from some nodes to some nodes. It counts the sources that took part.
func FilteredNodeSimilarity(j *Job, g *Graph, cfg SimilarityConfig, sources, targets []Node) (pairs []Pair, compared int) {
	n, sets := g.Nodes(), g.simple(j)
	holders := sets.transpose(j)
	size := filled(n, -1.0) // negative for nodes that take no part
	for u := range Node(n) {
		if d := sets.Degree(u) + g.loops(u); d < cfg.MinDegree || d > cfg.MaxDegree {
			continue
		}
		size[u] = 0
		weights := sets.weights(u)
		for i := range sets.Degree(u) {
			size[u] += cfg.Metric.common(weights.at(i), weights.at(i))
		}
	}
	nodes := slices.DeleteFunc(slices.Clone(sources), func(u Node) bool { return size[u] < 0 })
	target := Places(n, targets)
	tallies := perWorker(j, func() tally { return newTally(n) })
	parts := make([][]Pair, (len(nodes)+heavyGrain-1)/heavyGrain)
	j.Expect(len(nodes))
	j.each(len(nodes), heavyGrain, func(worker, lo, hi int) {
		shared, best := tallies(worker), newBestPairs(cfg.PerNode)
		var found []Pair
		for _, u := range nodes[lo:hi] {
			j.check()
			cfg.Metric.intersect(sets, holders, u, shared)
			candidates := shared.keys()
			if cfg.Cutoff <= 0 {
				candidates = targets
			}
			for _, v := range candidates {
				s := cfg.Metric.Of(shared.sums[v], size[u], size[v])
				if best.admits(s) && s >= cfg.Cutoff && v != u && size[v] >= 0 && target[v] != None &&
					(cfg.Components == nil || cfg.Components[u] == cfg.Components[v]) {
					best.add(Pair{u, v, s})
				}
			}
			shared.clear()
			found = append(found, best.take()...)
		}
		j.reserve(16 * (cap(found) + len(found)))
		parts[lo/heavyGrain] = found
		j.Advance(hi - lo)
	})
	if pairs = slices.Concat(parts...); cfg.Total == 0 {
		return pairs, len(nodes)
	}
	best := newBestPairs(cfg.Total)
	for i, p := range pairs {
		if j.tick(i); best.admits(p.Similarity) {
			best.add(p)
		}
	}
	return best.take(), len(nodes)
}

// loops returns 1 if u has a self-loop, which counts towards its degree though it is not in its set.
func (g *Graph) loops(u Node) int {
	if slices.Contains(g.Neighbours(u), u) {
		return 1
	}
	return 0
}

// common returns what an element adds to the intersection of two sets in which it has these weights.
func (m SetMetric) common(a, b float64) float64 {
	if m == SetCosine {
		return a * b
	}
	return min(a, b)
}

// intersect sums up what u has in common with each other node.
func (m SetMetric) intersect(sets, holders *Graph, u Node, shared *tally) {
	own := sets.weights(u)
	for i, element := range sets.Neighbours(u) {
		if own == nil {
			for _, v := range holders.Neighbours(element) {
				shared.add(v, 1)
			}
			continue
		}
		theirs := holders.weights(element)
		for k, v := range holders.Neighbours(element) {
			shared.addSigned(v, m.common(own[i], theirs[k]))
		}
	}
}

// bestPairs keeps the k best of the pairs that it is given, in a heap with the worst on top. Of equally similar pairs
// those of smaller nodes are better.
type bestPairs struct {
	k    int
	sign float64 // -1 if the least similar are wanted
	heap []Pair
}

func newBestPairs(k int) bestPairs {
	if k < 0 {
		return bestPairs{k: -k, sign: -1}
	}
	return bestPairs{k: k, sign: 1}
}

func (b *bestPairs) admits(similarity float64) bool {
	return len(b.heap) < b.k || b.sign*similarity >= b.sign*b.heap[0].Similarity
}

func (b *bestPairs) compare(x, y Pair) int {
	if x.Similarity != y.Similarity {
		return cmp.Compare(b.sign*y.Similarity, b.sign*x.Similarity)
	}
	return cmp.Compare(uint64(x.Source)<<32|uint64(x.Target), uint64(y.Source)<<32|uint64(y.Target))
}

func (b *bestPairs) add(p Pair) {
	i := len(b.heap)
	if i < b.k {
		for b.heap = append(b.heap, p); i > 0 && b.compare(p, b.heap[(i-1)/2]) > 0; i = (i - 1) / 2 {
			b.heap[i] = b.heap[(i-1)/2]
		}
		b.heap[i] = p
		return
	}
	if b.compare(p, b.heap[0]) >= 0 {
		return
	}
	for i = 0; 2*i+1 < b.k; {
		child := 2*i + 1
		if child+1 < b.k && b.compare(b.heap[child+1], b.heap[child]) > 0 {
			child++
		}
		if b.compare(b.heap[child], p) <= 0 {
			break
		}
		b.heap[i], i = b.heap[child], child
	}
	b.heap[i] = p
}

// take returns the pairs, best first, and starts anew. They are valid until the next add.
func (b *bestPairs) take() []Pair {
	out := b.heap
	slices.SortFunc(out, b.compare)
	b.heap = out[:0]
	return out
}
