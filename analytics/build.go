package analytics

import "slices"

// Edges is a list of relationships in any order, from which a Graph is built.
type Edges struct {
	Sources, Targets []Node
	Properties       [][]float64 // columns parallel to Sources
}

// Add appends a relationship with one value for each property.
func (e *Edges) Add(source, target Node, properties ...float64) {
	e.Sources, e.Targets = append(e.Sources, source), append(e.Targets, target)
	for p, value := range properties {
		e.Properties[p] = append(e.Properties[p], value)
	}
}

// Orientation says at which of its ends a relationship is listed.
type Orientation uint8

// The orientations. Undirected lists a self-loop twice.
const (
	Natural Orientation = iota
	Reverse
	Undirected
)

// Build makes a graph of n nodes whose lists are in ascending order; parallel relationships keep their order.
func Build(j *Job, n int, e Edges, orientation Orientation) *Graph {
	if orientation == Reverse {
		e.Sources, e.Targets = e.Targets, e.Sources
	}
	degrees := make([]int, n+1)
	for i, v := range e.Targets {
		if degrees[v+1]++; orientation == Undirected {
			degrees[e.Sources[i]+1]++
		}
	}
	// Two stable counting sorts: by target here, by source in transpose.
	byTarget := allocate(degrees, len(e.Properties))
	cursor := slices.Clone(byTarget.Offsets)
	put := func(i int, u, v Node) {
		at := cursor[v]
		cursor[v], byTarget.Targets[at] = at+1, u
		for p, column := range e.Properties {
			byTarget.Properties[p][at] = column[i]
		}
	}
	for i, u := range e.Sources {
		j.tick(i)
		if put(i, u, e.Targets[i]); orientation == Undirected {
			put(i, e.Targets[i], u)
		}
	}
	g := byTarget.transpose(j)
	g.Undirected = orientation == Undirected
	return g
}

// MergeParallel returns a graph from Build with one relationship for each pair of nodes. There is one function for
// each property, which combines the value so far with the next.
func (g *Graph) MergeParallel(j *Job, combine []func(a, b float64) float64) *Graph {
	out := g.filter(j, identity(g.Nodes()), func(_ int, u Node, kept []int) []int {
		last := None
		for i, v := range g.Neighbours(u) {
			if v != last {
				last, kept = v, append(kept, i)
			}
		}
		return kept
	})
	for p, merged := range out.Properties {
		j.each(g.Nodes(), nodeGrain, func(_, lo, hi int) {
			for u := lo; u < hi; u++ {
				at := out.Offsets[u]
				for i := g.Offsets[u] + 1; i < g.Offsets[u+1]; i++ {
					if g.Targets[i] == g.Targets[i-1] {
						merged[at] = combine[p](merged[at], g.Properties[p][i])
					} else {
						at++
					}
				}
			}
		})
	}
	return out
}

// Edges lists the relationships of the graph, with which it shares the targets and the columns.
func (g *Graph) Edges() Edges {
	e := Edges{make([]Node, 0, len(g.Targets)), g.Targets, slices.Clone(g.Properties)}
	for u := range Node(g.Nodes()) {
		for range g.Degree(u) {
			e.Sources = append(e.Sources, u)
		}
	}
	return e
}
