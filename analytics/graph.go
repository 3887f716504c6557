package analytics

import (
	"math"
	"sort"
)

// Node is the number of a node in a Graph.
type Node = uint32

// None stands for no node. It is also the most nodes that a Graph can have.
const None Node = math.MaxUint32

// Graph is a multigraph in compressed sparse row form.
type Graph struct {
	// Offsets has one entry more than there are nodes: node u has the relationships Offsets[u] to Offsets[u+1]-1.
	Offsets []int
	Targets []Node
	// Properties are columns parallel to Targets. Algorithms take the first, if there is one, as the weights.
	Properties [][]float64
	// Undirected says that each relationship is listed at both ends.
	Undirected bool
}

// Nodes returns the number of nodes.
func (g *Graph) Nodes() int { return len(g.Offsets) - 1 }

// Neighbours returns the target of each relationship of u.
func (g *Graph) Neighbours(u Node) []Node { return g.Targets[g.Offsets[u]:g.Offsets[u+1]] }

// Degree returns the number of relationships of u.
func (g *Graph) Degree(u Node) int { return g.Offsets[u+1] - g.Offsets[u] }

// Bytes returns the memory that the graph takes.
func (g *Graph) Bytes() int64 {
	return int64(8*len(g.Offsets) + (4+8*len(g.Properties))*len(g.Targets))
}

func (g *Graph) weighted() bool { return len(g.Properties) > 0 }

// weights are those of the relationships of one node; nil in a graph without weights.
type weights []float64

func (w weights) at(i int) float64 {
	if w == nil {
		return 1
	}
	return w[i]
}

func (g *Graph) weights(u Node) weights {
	if !g.weighted() {
		return nil
	}
	return g.Properties[0][g.Offsets[u]:g.Offsets[u+1]]
}

// allocate makes a graph with room for the relationships. The degree of node u is given in degrees[u+1].
func allocate(degrees []int, properties int) *Graph {
	for i := 1; i < len(degrees); i++ {
		degrees[i] += degrees[i-1]
	}
	g := &Graph{Offsets: degrees, Targets: make([]Node, degrees[len(degrees)-1])}
	for range properties {
		g.Properties = append(g.Properties, make([]float64, len(g.Targets)))
	}
	return g
}

// reversed returns the graph with each relationship turned around.
func (g *Graph) reversed(j *Job) *Graph {
	if g.Undirected {
		return g
	}
	return g.transpose(j)
}

// transpose is a stable counting sort by target, so the lists of the result are in ascending order.
func (g *Graph) transpose(j *Job) *Graph {
	n := g.Nodes()
	parts := min(j.Workers, 1+len(g.Targets)>>16)
	first := func(part int) int { return sort.SearchInts(g.Offsets, len(g.Targets)*part/parts) }
	cursors := make([][]int, parts)
	j.each(parts, 1, func(_, part, _ int) {
		counts := make([]int, n)
		for i, v := range g.Targets[g.Offsets[first(part)]:g.Offsets[first(part+1)]] {
			if counts[v]++; i&(1<<18-1) == 0 {
				j.yield()
			}
		}
		cursors[part] = counts
	})
	degrees, total := make([]int, n+1), 0
	for v := range n {
		for _, cursor := range cursors {
			degrees[v+1] += cursor[v]
			cursor[v], total = total, total+cursor[v]
		}
	}
	out := allocate(degrees, len(g.Properties))
	j.each(parts, 1, func(_, part, _ int) {
		cursor, targets := cursors[part], out.Targets
		for u, end := first(part), first(part+1); u < end; u++ {
			j.tick(u)
			for i, v := range g.Neighbours(Node(u)) {
				at := cursor[v]
				cursor[v], targets[at] = at+1, Node(u)
				for p, column := range g.Properties {
					out.Properties[p][at] = column[g.Offsets[u]+i]
				}
			}
		}
	})
	return out
}

// symmetric returns the graph with each relationship listed at both ends.
func (g *Graph) symmetric(j *Job) *Graph {
	if g.Undirected {
		return g
	}
	both := Union(j, g.Nodes(), g, g.transpose(j))
	both.Undirected = true
	return both
}

// Union returns a graph of n nodes with the relationships of all graphs, which must have the same properties.
func Union(j *Job, n int, graphs ...*Graph) *Graph {
	if len(graphs) == 1 {
		return graphs[0]
	}
	degrees, properties, undirected := make([]int, n+1), 0, true
	for _, g := range graphs {
		properties, undirected = len(g.Properties), undirected && g.Undirected
		for u := range Node(n) {
			degrees[u+1] += g.Degree(u)
		}
	}
	out := allocate(degrees, properties)
	out.Undirected = undirected
	j.each(n, nodeGrain, func(_, lo, hi int) {
		for u := Node(lo); u < Node(hi); u++ {
			at := out.Offsets[u]
			for _, g := range graphs {
				for p, column := range g.Properties {
					copy(out.Properties[p][at:], column[g.Offsets[u]:g.Offsets[u+1]])
				}
				at += copy(out.Targets[at:], g.Neighbours(u))
			}
		}
	})
	return out
}

// Induced returns the subgraph of the given nodes, numbered by their place in the list. If keep is not nil, it
// chooses among the relationships by their position in Targets.
func (g *Graph) Induced(j *Job, nodes []Node, keep func(int) bool) *Graph {
	place := Places(g.Nodes(), nodes)
	out := g.filter(j, nodes, func(_ int, u Node, kept []int) []int {
		for i, v := range g.Neighbours(u) {
			if place[v] != None && (keep == nil || keep(g.Offsets[u]+i)) {
				kept = append(kept, i)
			}
		}
		return kept
	})
	for i, v := range out.Targets {
		out.Targets[i] = place[v]
	}
	return out
}

// simple returns the graph without self-loops and with only the first of parallel relationships.
func (g *Graph) simple(j *Job) *Graph {
	marks := perWorker(j, func() []bool { return make([]bool, g.Nodes()) })
	return g.filter(j, identity(g.Nodes()), func(worker int, u Node, kept []int) []int {
		seen := *marks(worker)
		for i, v := range g.Neighbours(u) {
			if !seen[v] && v != u {
				seen[v], kept = true, append(kept, i)
			}
		}
		for _, v := range g.Neighbours(u) {
			seen[v] = false
		}
		return kept
	})
}

// filter copies the relationships of nodes whose positions choose appends to kept. It asks twice for each node.
func (g *Graph) filter(j *Job, nodes []Node, choose func(worker int, u Node, kept []int) []int) *Graph {
	visit := func(use func(place int, kept []int)) {
		j.each(len(nodes), nodeGrain, func(worker, lo, hi int) {
			var kept []int
			for place := lo; place < hi; place++ {
				kept = choose(worker, nodes[place], kept[:0])
				use(place, kept)
			}
		})
	}
	degrees := make([]int, len(nodes)+1)
	visit(func(place int, kept []int) { degrees[place+1] = len(kept) })
	out := allocate(degrees, len(g.Properties))
	out.Undirected = g.Undirected
	visit(func(place int, kept []int) {
		from, to := g.Offsets[nodes[place]], out.Offsets[place]
		for k, i := range kept {
			out.Targets[to+k] = g.Targets[from+i]
			for p, column := range g.Properties {
				out.Properties[p][to+k] = column[from+i]
			}
		}
	})
	return out
}

// Matching returns those of n nodes that pass a test, ascending.
func Matching(j *Job, n int, test func(u int) bool) (nodes []Node) {
	for u := range n {
		if j.tick(u); test(u) {
			nodes = append(nodes, Node(u))
		}
	}
	return nodes
}

// Places returns for each of n nodes its index in a list, None if it is not listed.
func Places(n int, nodes []Node) []Node {
	place := filled(n, None)
	for i, u := range nodes {
		place[u] = Node(i)
	}
	return place
}

func filled[T any](n int, value T) []T {
	out := make([]T, n)
	for i := range out {
		out[i] = value
	}
	return out
}

func identity(n int) []Node {
	out := make([]Node, n)
	for i := range out {
		out[i] = Node(i)
	}
	return out
}
