package analytics

import (
	"math"
	"slices"
)

// BellmanFord finds shortest paths from source where weights may be negative. If negative cycles can be reached it
// returns some of them instead. The tree lists its targets by number.
func BellmanFord(j *Job, g *Graph, source Node) (*PathTree, []Path) {
	n := g.Nodes()
	t := newTree(n, source)
	queued := make([]bool, n)
	var next []Node
	for round, scanned := []Node{source}, 0; len(round) > 0; round, next = next, round[:0] {
		for _, u := range round {
			j.tick(scanned)
			queued[u] = false
			weights, base := g.weights(u), t.cost[u]
			for i, v := range g.Neighbours(u) {
				if d := base + weights.at(i); d < t.cost[v] {
					if t.cost[v], t.parent[v] = d, u; !queued[v] {
						queued[v], next = true, append(next, v)
					}
				}
			}
			// Only a negative cycle can close a loop of parents. Looking once in n steps costs a constant for each.
			if scanned++; scanned%n == 0 {
				if cycles := t.cycles(g); cycles != nil {
					return nil, cycles
				}
			}
		}
	}
	if cycles := t.cycles(g); cycles != nil { // costs stop falling at -Inf
		return nil, cycles
	}
	return t.listReached(j), nil
}

func newTree(n int, source Node) *PathTree {
	t := &PathTree{cost: filled(n, math.Inf(1)), parent: filled(n, None)}
	t.cost[source] = 0
	return t
}

func (t *PathTree) listReached(j *Job) *PathTree {
	t.Reached = Matching(j, len(t.cost), func(u int) bool { return !math.IsInf(t.cost[u], 1) })
	return t
}

// cycles returns the loops of parents.
func (t *PathTree) cycles(g *Graph) (out []Path) {
	walkOf := filled(len(t.parent), None)
	for start := range Node(len(t.parent)) {
		u := start
		for ; u != None && walkOf[u] == None; u = t.parent[u] {
			walkOf[u] = start
		}
		if u == None || walkOf[u] != start {
			continue
		}
		p := Path{Nodes: []Node{u}, Costs: []float64{0}}
		for v := t.parent[u]; v != u; v = t.parent[v] {
			p.Nodes = append(p.Nodes, v)
		}
		p.Nodes = append(p.Nodes, u)
		slices.Reverse(p.Nodes)
		for at, from := range p.Nodes[:len(p.Nodes)-1] {
			least := math.Inf(1)
			for i, v := range g.Neighbours(from) {
				if w := g.weights(from).at(i); v == p.Nodes[at+1] && w < least {
					least = w
				}
			}
			p.Costs = append(p.Costs, p.Cost()+least)
		}
		out = append(out, p)
	}
	return out
}
