package analytics

import (
	"math"
	"slices"
)

// Path is a walk with the cost up to each of its nodes.
type Path struct {
	Nodes []Node
	Costs []float64
}

// Cost returns the cost of the whole path.
func (p Path) Cost() float64 { return p.Costs[len(p.Costs)-1] }

// PathTree holds shortest paths from one source.
type PathTree struct {
	// Reached lists the targets that have a path, nearest first.
	Reached []Node

	cost   []float64
	parent []Node
}

// Cost returns the cost of the path to a reached node.
func (t *PathTree) Cost(target Node) float64 { return t.cost[target] }

// Path returns the path to a reached node.
func (t *PathTree) Path(target Node) Path {
	length := 0
	for u := target; u != None; u = t.parent[u] {
		length++
	}
	p := Path{make([]Node, length), make([]float64, length)}
	for u := target; u != None; u = t.parent[u] {
		length--
		p.Nodes[length], p.Costs[length] = u, t.cost[u]
	}
	return p
}

// Dijkstra finds shortest paths from source to the targets, or to all nodes if there are none. Weights should not be
// negative. A relationship whose weight is NaN or infinite is not followed.
func Dijkstra(j *Job, g *Graph, source Node, targets []Node) *PathTree {
	s := newPathSearch(j, g)
	s.run(source, 0, targets)
	return &s.PathTree
}

// pathSearch is the best-first search behind Dijkstra, AStar and Yen.
type pathSearch struct {
	PathTree
	job      *Job
	g        *Graph
	settled  []bool
	touched  []Node
	queue    queue
	estimate func(Node) float64 // of the cost that remains; may be nil
	banned   []int              // positions among the source's relationships that are not followed
}

func newPathSearch(j *Job, g *Graph) *pathSearch {
	n := g.Nodes()
	tree := PathTree{cost: filled(n, math.Inf(1)), parent: make([]Node, n)}
	return &pathSearch{PathTree: tree, job: j, g: g, settled: make([]bool, n), touched: make([]Node, 0, n)}
}

// reset forgets the last run, in time proportional to it.
func (s *pathSearch) reset() {
	for _, u := range s.touched {
		s.cost[u], s.settled[u] = math.Inf(1), false
	}
	s.touched, s.queue, s.Reached = s.touched[:0], s.queue[:0], s.Reached[:0]
}

// exclude keeps the next run away from a node.
func (s *pathSearch) exclude(u Node) { s.settled[u], s.touched = true, append(s.touched, u) }

func (s *pathSearch) run(source Node, initial float64, targets []Node) {
	targets = slices.Compact(slices.Sorted(slices.Values(targets)))
	// Without weights, nodes are found in the order of their cost, and touched serves as the queue.
	inOrder, head := !s.g.weighted() && s.estimate == nil, len(s.touched)
	s.cost[source], s.parent[source], s.touched = initial, None, append(s.touched, source)
	if !inOrder {
		s.queue.push(source, initial)
	} else if s.reach(source, targets) {
		return
	}
	for cost := s.cost; len(s.queue) > 0 || inOrder && head < len(s.touched); head++ {
		s.job.tick(head)
		var u Node
		if inOrder {
			u = s.touched[head]
		} else if u = s.queue.pop(); s.settled[u] {
			continue
		} else if s.reach(u, targets) {
			return
		}
		weights, base := s.g.weights(u), cost[u]
		for i, v := range s.g.Neighbours(u) {
			if s.settled[v] {
				continue
			}
			d := base + weights.at(i)
			if better := d < cost[v]; !better || u == source && slices.Contains(s.banned, i) {
				continue
			}
			if math.IsInf(cost[v], 1) {
				s.touched = append(s.touched, v)
			}
			cost[v], s.parent[v] = d, u
			switch {
			case s.estimate != nil:
				s.queue.push(v, d+s.estimate(v))
			case !inOrder:
				s.queue.push(v, d)
			case s.reach(v, targets):
				return
			}
		}
	}
}

// reach settles u and tells whether it was the last of the targets, which are sorted.
func (s *pathSearch) reach(u Node, targets []Node) bool {
	s.settled[u] = true
	if _, wanted := slices.BinarySearch(targets, u); wanted || len(targets) == 0 {
		s.Reached = append(s.Reached, u)
	}
	return len(s.Reached) == len(targets)
}
