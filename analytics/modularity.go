package analytics

import (
	"slices"
	"sync/atomic"
)

// ModularityConfig configures Louvain and Leiden. Both ignore the direction of relationships, and relationships whose
// weight is not positive. Only a run with one worker is repeatable.
type ModularityConfig struct {
	MaxLevels     int
	MaxIterations int     // passes over the nodes in one level
	Tolerance     float64 // a pass or level that gains less modularity is the last
	Resolution    float64 // 1 for plain modularity; more gives smaller communities
	Initial       []Node  // a community below the number of nodes for each node; nil gives each its own
	Randomness    float64 // of Leiden's refinement
	Seed          uint64
}

// Hierarchy is the result of Louvain and Leiden. It has at least one level.
type Hierarchy struct {
	Levels       [][]Node // the community of each node after each level
	Modularities []float64
	Converged    bool
}

// record adds the communities of a level, in which node u of the input is part of node place[u]. It tells whether the
// level gained enough to go on.
func (h *Hierarchy) record(l *level, place []Node) bool {
	q := l.modularity()
	if n := len(h.Levels); n > 0 {
		gain := q - h.Modularities[n-1]
		if h.Converged = gain <= l.cfg.Tolerance; gain <= 1e-12 {
			h.Converged = true
			return false
		}
	}
	l.job.reserve(4 * len(place))
	h.Levels, h.Modularities = append(h.Levels, compose(place, l.community)), append(h.Modularities, q)
	l.job.Advance(1)
	return !h.Converged && len(h.Levels) < l.cfg.MaxLevels
}

// compose maps each node by first and then by second.
func compose(first, second []Node) []Node {
	out := make([]Node, len(first))
	for u, v := range first {
		out[u] = second[v]
	}
	return out
}

// level is a partition of an undirected graph that is being improved.
type level struct {
	job       *Job
	cfg       ModularityConfig
	g         *Graph
	degree    []float64
	total     float64 // of all degrees
	community []Node
	tallies   func(worker int) *tally
}

func newLevel(j *Job, g *Graph, cfg ModularityConfig, initial []Node) *level {
	l := &level{job: j, cfg: cfg, g: g, degree: Degrees(j, g, Natural), community: slices.Clone(initial)}
	if initial == nil {
		l.community = identity(g.Nodes())
	}
	for _, d := range l.degree {
		l.total += d
	}
	l.tallies = perWorker(j, func() tally { return newTally(g.Nodes()) })
	return l
}

// volumes returns the sum of the degrees in each community.
func (l *level) volumes() []atomicFloat {
	out := make([]atomicFloat, len(l.community))
	for u, c := range l.community {
		out[c].add(l.degree[u])
	}
	return out
}

// moveNodes moves nodes to the neighbouring community that gains most. Workers see each other's moves as they happen
// (Staudt and Meyerhenke, 2016). After the first pass, only nodes that moved and their neighbours are looked at.
func (l *level) moveNodes() Convergence {
	n, volume := len(l.community), l.volumes()
	stable := make([]atomic.Bool, n)
	for pass := range l.cfg.MaxIterations {
		var gained atomicFloat
		l.job.each(n, nodeGrain, func(worker, lo, hi int) {
			sum := 0.0
			for u := Node(lo); u < Node(hi); u++ {
				if stable[u].Load() {
					continue
				}
				to, gain := l.bestMove(u, volume, l.tallies(worker))
				if to == l.community[u] {
					stable[u].Store(true)
					continue
				}
				sum += gain
				volume[l.community[u]].add(-l.degree[u])
				volume[to].add(l.degree[u])
				atomic.StoreUint32(&l.community[u], to)
				for _, v := range l.g.Neighbours(u) {
					if stable[v].Load() {
						stable[v].Store(false)
					}
				}
			}
			gained.add(sum)
		})
		if 2*gained.load() <= l.cfg.Tolerance*l.total {
			return Convergence{pass + 1, true}
		}
	}
	return Convergence{l.cfg.MaxIterations, false}
}

func (l *level) bestMove(u Node, volume []atomicFloat, links *tally) (to Node, gain float64) {
	weights, community := l.g.weights(u), l.community
	for i, v := range l.g.Neighbours(u) {
		if v != u {
			links.add(atomic.LoadUint32(&community[v]), weights.at(i))
		}
	}
	own, penalty := community[u], l.cfg.Resolution*l.degree[u]/l.total
	staying := links.sums[own] - penalty*(volume[own].load()-l.degree[u])
	to, best := own, staying
	for _, c := range links.keys() {
		if links.sums[c] > best {
			if value := links.sums[c] - penalty*volume[c].load(); value > best {
				to, best = c, value
			}
		}
	}
	links.clear()
	return to, best - staying
}

// inside returns the weight of u's relationships to other nodes of its community, and that of its self-loops.
func (l *level) inside(u Node) (others, loops float64) {
	weights, own := l.g.weights(u), l.community[u]
	for i, v := range l.g.Neighbours(u) {
		if w := weights.at(i); l.community[v] == own && w > 0 {
			if v == u {
				loops += w
			} else {
				others += w
			}
		}
	}
	return others, loops
}

func (l *level) modularity() float64 {
	if l.total == 0 {
		return 0
	}
	var inside atomicFloat
	l.job.each(len(l.community), nodeGrain, func(_, lo, hi int) {
		sum := 0.0
		for u := Node(lo); u < Node(hi); u++ {
			others, loops := l.inside(u)
			sum += others + loops
		}
		inside.add(sum)
	})
	q, volume := inside.load()/l.total, l.volumes()
	for c := range volume {
		share := volume[c].load() / l.total
		q -= l.cfg.Resolution * share * share
	}
	return q
}

// renumber numbers the groups of a partition from 0 in order of appearance and returns how many there are.
func renumber(partition []Node) int {
	number, count := filled(len(partition), None), 0
	for u, c := range partition {
		if number[c] == None {
			number[c] = Node(count)
			count++
		}
		partition[u] = number[c]
	}
	return count
}

// membersOf returns the nodes of each group as its neighbours.
func membersOf(partition []Node, groups int) *Graph {
	sizes := make([]int, groups+1)
	for _, c := range partition {
		sizes[c+1]++
	}
	members := allocate(sizes, 0)
	cursor := slices.Clone(members.Offsets)
	for u, c := range partition {
		members.Targets[cursor[c]] = Node(u)
		cursor[c]++
	}
	return members
}

// contract returns the graph that has one node for each group. Weight within a group becomes a self-loop.
func (l *level) contract(partition []Node, groups int) *Graph {
	members := membersOf(partition, groups)
	degrees := make([]int, groups+1)
	targets, sums := make([][]Node, groups), make([][]float64, groups)
	l.job.each(groups, min(heavyGrain, 1+groups/64), func(worker, lo, hi int) {
		links := l.tallies(worker)
		for c := lo; c < hi; c++ {
			for at, u := range members.Neighbours(Node(c)) {
				l.job.tick(at)
				weights := l.g.weights(u)
				for i, v := range l.g.Neighbours(u) {
					links.add(partition[v], weights.at(i))
				}
			}
			degrees[c+1], targets[c], sums[c] = links.used, slices.Clone(links.keys()), make([]float64, links.used)
			for i, d := range targets[c] {
				sums[c][i] = links.sums[d]
			}
			links.clear()
		}
	})
	out := allocate(degrees, 1)
	out.Undirected = true
	l.job.each(groups, nodeGrain, func(_, lo, hi int) {
		for c := Node(lo); c < Node(hi); c++ {
			copy(out.Neighbours(c), targets[c])
			copy(out.weights(c), sums[c])
		}
	})
	return out
}
