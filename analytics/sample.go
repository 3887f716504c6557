package analytics

import (
	"math"
	"slices"
)

// SampleConfig configures Sample.
type SampleConfig struct {
	Ratio   float64 // the share of nodes to keep
	Restart float64 // the chance that a walk returns to a start node at each step
	Starts  []Node  // without duplicates; random ones follow when these lead to nothing new
	Strata  []Node  // if not nil, a class below Nodes() for each node; Ratio then holds within each class
	// AvoidCommon makes a step less likely the more neighbours its ends share (Li et al., "Walking with Perception", 2019).
	AvoidCommon bool
	Seed        uint64
}

// staleSteps is how many steps may find nothing new before a start node is given up.
const staleSteps = 200

// Sample picks nodes by random walks with restarts (Leskovec and Faloutsos, 2006). It returns them in ascending order,
// and the number of start nodes.
func Sample(j *Job, g *Graph, cfg SampleConfig) (nodes []Node, starts int) {
	n, w := g.Nodes(), newWalker(j, g, cfg)
	if cfg.Strata == nil {
		cfg.Strata = make([]Node, n)
	}
	quota, size := quotas(cfg.Strata, cfg.Ratio)
	taken := make([]bool, n)
	wanted := func(u Node) bool { return !taken[u] && quota[cfg.Strata[u]] > 0 }
	take := func(u Node) {
		quota[cfg.Strata[u]]--
		taken[u], nodes = true, append(nodes, u)
		j.Advance(1)
	}
	type start struct {
		node  Node
		stale int
	}
	var active []start
	activate := func(u Node) {
		if active, starts = append(active, start{node: u}), starts+1; wanted(u) {
			take(u)
		}
	}
	j.Expect(size)
	for _, u := range cfg.Starts {
		activate(u)
	}
	spare := w.sample(identity(n), n)
	for steps := 0; len(nodes) < size; {
		if len(active) == 0 {
			spare = spare[slices.IndexFunc(spare, wanted):]
			activate(spare[0])
		}
		s := &active[w.below(len(active))]
		for u := s.node; s.stale < staleSteps; {
			steps, s.stale = steps+1, s.stale+1
			j.tick(steps)
			if u = w.step(u); u != None && wanted(u) {
				take(u)
				s.stale = 0
			}
			if u == None || w.float() < cfg.Restart {
				break
			}
		}
		if s.stale >= staleSteps || g.Degree(s.node) == 0 {
			*s, active = active[len(active)-1], active[:len(active)-1]
		}
	}
	slices.Sort(nodes)
	return nodes, starts
}

func quotas(strata []Node, ratio float64) (quota []int, total int) {
	quota = make([]int, len(strata))
	for _, class := range strata {
		quota[class]++
	}
	for class, members := range quota {
		quota[class] = int(math.Round(ratio * float64(members)))
		total += quota[class]
	}
	return quota, total
}

// walker takes random steps, without scanning the relationships of hubs.
type walker struct {
	random
	graph       *Graph
	cumulative  []float64 // positive weights, summed within each node's list
	avoidCommon bool
}

func newWalker(j *Job, g *Graph, cfg SampleConfig) *walker {
	if cfg.AvoidCommon {
		g = g.transpose(j).transpose(j) // sorts the lists
	}
	w := &walker{random: newRandom(cfg.Seed, 0), graph: g, avoidCommon: cfg.AvoidCommon}
	if !g.weighted() {
		return w
	}
	w.cumulative = make([]float64, len(g.Targets))
	for u := range g.Nodes() {
		j.tick(u)
		sum := 0.0
		for i, weight := range g.weights(Node(u)) {
			if weight > 0 {
				sum += weight
			}
			w.cumulative[g.Offsets[u]+i] = sum
		}
	}
	return w
}

// step returns the node after u: None at a dead end, and u itself if the step was rejected.
func (w *walker) step(u Node) Node {
	neighbours := w.graph.Neighbours(u)
	if len(neighbours) == 0 {
		return None
	}
	at := w.below(len(neighbours))
	if w.cumulative != nil {
		sums := w.cumulative[w.graph.Offsets[u]:][:len(neighbours)]
		total := sums[len(sums)-1]
		if total == 0 {
			return None
		}
		at, _ = slices.BinarySearch(sums, (1-w.float())*total)
	}
	if w.avoidCommon && w.drawsCommon(neighbours, w.graph.Neighbours(neighbours[at])) {
		return u
	}
	return neighbours[at]
}

// drawsCommon is true with the probability |a ∩ b| / min(|a|, |b|), for sorted lists.
func (w *walker) drawsCommon(a, b []Node) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	if len(a) == 0 {
		return false
	}
	_, found := slices.BinarySearch(b, a[w.below(len(a))])
	return found
}
