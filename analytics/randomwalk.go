package analytics

import (
	"slices"
	"sort"
)

// WalkConfig configures random walks (Grover and Leskovec, 2016).
type WalkConfig struct {
	Length, PerNode int
	// A step back is 1/Return times as likely as one to a neighbour of the node before, and any other 1/InOut times.
	Return, InOut float64
	Sources       []Node // nil for all nodes
	Seed          uint64
}

// Walker makes random walks on demand. Each depends only on its number and the seed.
type Walker struct {
	cfg        WalkConfig
	g          *Graph
	cumulative []float64  // of the weights of each node
	bias       [3]float64 // of a step back, aside and away; the largest is 1
	leastBias  float64
}

// NewWalker prepares walks in a graph whose weights are finite and not negative.
func NewWalker(j *Job, g *Graph, cfg WalkConfig) *Walker {
	w := &Walker{cfg: cfg, g: g}
	most := max(1/cfg.Return, 1, 1/cfg.InOut)
	w.bias = [3]float64{1 / cfg.Return / most, 1 / most, 1 / cfg.InOut / most}
	w.leastBias = slices.Min(w.bias[:])
	unsorted := func(u int) bool { return !slices.IsSorted(g.Neighbours(Node(u))) }
	if cfg.InOut != 1 && Matching(j, g.Nodes(), unsorted) != nil {
		w.g = g.transpose(j).transpose(j)
	}
	if g.weighted() {
		w.cumulative = slices.Clone(w.g.Properties[0])
		for u := range g.Nodes() {
			for i := g.Offsets[u] + 1; i < g.Offsets[u+1]; i++ {
				w.cumulative[i] += w.cumulative[i-1]
			}
		}
	}
	if cfg.Sources == nil {
		cfg.Sources = identity(g.Nodes())
	}
	w.cfg.Sources = slices.DeleteFunc(slices.Clone(cfg.Sources), func(u Node) bool { return g.Degree(u) == 0 })
	return w
}

// Count returns the number of walks. Nodes without relationships start none.
func (w *Walker) Count() int { return len(w.cfg.Sources) * w.cfg.PerNode }

// Walk makes the walk of a number in the memory of buffer. It ends early at a node that it cannot leave.
func (w *Walker) Walk(number int, buffer []Node) []Node {
	r := newRandom(w.cfg.Seed, uint64(number))
	before, u := None, w.cfg.Sources[number/w.cfg.PerNode]
	walk, unbiased := append(buffer[:0], u), w.leastBias == 1
	for len(walk) < w.cfg.Length {
		v := w.step(u, &r)
		if v == None {
			break
		}
		if !unbiased && before != None {
			v = w.biasedStep(before, u, v, &r)
		}
		before, u, walk = u, v, append(walk, v)
	}
	return walk
}

func (w *Walker) step(u Node, r *random) Node {
	from, to := w.g.Offsets[u], w.g.Offsets[u+1]
	switch {
	case from == to:
		return None
	case w.cumulative == nil:
		return w.g.Targets[from+r.below(to-from)]
	case w.cumulative[to-1] == 0:
		return None
	}
	x := r.float() * w.cumulative[to-1]
	return w.g.Targets[from+sort.Search(to-from-1, func(i int) bool { return w.cumulative[from+i] > x })]
}

func (w *Walker) biasOf(before, v Node) float64 {
	if v == before {
		return w.bias[0]
	}
	if w.bias[1] != w.bias[2] && contains(w.g.Neighbours(before), v) {
		return w.bias[1]
	}
	return w.bias[2]
}

// contains searches a sorted list that is not empty. It has no branch on the comparison, which would be mispredicted
// half of the time.
func contains(sorted []Node, v Node) bool {
	at := 0
	for n := len(sorted); n > 1; n -= n / 2 {
		at += n / 2 &^ int((int64(v)-int64(sorted[at+n/2]))>>63)
	}
	return sorted[at] == v
}

// biasedStep accepts or redraws an unbiased step. Where nearly all are rejected, it weighs all neighbours instead.
func (w *Walker) biasedStep(before, u, v Node, r *random) Node {
	for range w.g.Degree(u) {
		if x := r.float(); x < w.leastBias || x < w.biasOf(before, v) {
			return v
		}
		v = w.step(u, r)
	}
	total, weights := 0.0, w.g.weights(u)
	for i, candidate := range w.g.Neighbours(u) {
		chance := weights.at(i) * w.biasOf(before, candidate)
		if total += chance; r.float()*total < chance {
			v = candidate
		}
	}
	return v
}

// Visits makes all walks and counts how often they visit each node.
func (w *Walker) Visits(j *Job) []int64 {
	n := w.g.Nodes()
	counts, total := perWorker(j, func() []int64 { return make([]int64, n) }), make([]int64, n)
	used := make([]bool, j.Workers)
	j.Expect(w.Count())
	j.each(w.Count(), w.grain(), func(worker, lo, hi int) {
		used[worker] = true
		own := *counts(worker)
		var walk []Node
		for i := lo; i < hi; i++ {
			walk = w.Walk(i, walk)
			for _, u := range walk {
				own[u]++
			}
		}
		j.Advance(hi - lo)
	})
	for worker := range used {
		if used[worker] {
			for u, count := range *counts(worker) {
				total[u] += count
			}
		}
	}
	return total
}

func (w *Walker) grain() int { return max(1, 8*nodeGrain/w.cfg.Length) }
