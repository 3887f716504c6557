package pathcount

import (
	"slices"

	"graticule/graph"
)

// Pattern is a pattern of single relationships among the nodes 0..Nodes-1.
type Pattern struct {
	Nodes   int
	Rels    []Rel
	Unequal [][2]int // nodes that must differ
	Chains  []Chain
}

// Chain says that a relationship stands for Min to Max in a row, at least one. In terms, the nodes and relationships
// that this adds are numbered after those of the pattern.
type Chain struct{ Rel, Min, Max int }

// Rel is a relationship of a Pattern.
type Rel struct {
	From, To  int
	Direction graph.Direction
	Types     []string // nil for any
	Clause    int      // relationships of different clauses may be the same
}

// Term is one summand.
type Term struct {
	Factor int64
	Root   *Vertex
}

// Vertex is a node of a folded pattern, with all that hangs below it.
type Vertex struct {
	Nodes    []int // of the pattern, whose conditions all apply
	Loops    []Edge
	Branches []Branch
}

// Split returns the branch that leads to a node of the pattern, and the vertex without it. The branch is nil if the
// node is not below the vertex.
func (v *Vertex) Split(node int) (rest *Vertex, towards *Branch) {
	for i, b := range v.Branches {
		if _, further := b.Child.Split(node); further != nil || slices.Contains(b.Child.Nodes, node) {
			return &Vertex{v.Nodes, v.Loops, slices.Delete(slices.Clone(v.Branches), i, i+1)}, &b
		}
	}
	return v, nil
}

// Branch leads to a child by one edge, or several in parallel.
type Branch struct {
	Edges []Edge
	Child *Vertex
}

// Edge is a relationship of a folded pattern, as seen from the parent.
type Edge struct {
	Rel
	Rels   []int // of the pattern, whose conditions all apply
	NoLoop bool  // self-loops do not count
}

// Limits that keep planning short.
const (
	RelsMax    = 10
	unequalMax = 3
	termsMax   = 128
)

// Terms returns the summands for the matches at the node root; nil if the pattern cannot be counted in this way.
func (p Pattern) Terms(root int) []Term {
	if len(p.Rels) > RelsMax || len(p.Unequal) > unequalMax {
		return nil
	}
	if len(p.Chains) > 0 {
		return p.unrolled(root)
	}
	start := folding{factor: 1, class: make([]int, p.Nodes)}
	for i := range start.class {
		start.class[i] = i
	}
	all := []folding{start}
	for _, pair := range p.Unequal {
		for _, f := range all {
			all = append(all, f.times(-1).identify(pair[0], pair[1]))
		}
	}
	for i, rel := range p.Rels {
		var next []folding
		for _, f := range all {
			next = append(next, f.extensions(i, rel)...)
		}
		if all = slices.DeleteFunc(next, folding.impossible); len(all) > termsMax {
			return nil
		}
	}
	terms := make([]Term, len(all))
	for i, f := range all {
		visited := make([]bool, p.Nodes)
		terms[i] = Term{f.factor, f.tree(f.class[root], -1, visited)}
		if terms[i].Root == nil || slices.Contains(visited, false) {
			return nil
		}
	}
	return terms
}

// unrolled returns the terms for each length of the first chain, the longest first.
func (p Pattern) unrolled(root int) (terms []Term) {
	chain := p.Chains[0]
	for length := chain.Max; length >= chain.Min; length-- {
		q := Pattern{p.Nodes, slices.Clone(p.Rels), p.Unequal, p.Chains[1:]}
		for range length - 1 {
			last := q.Rels[chain.Rel]
			q.Rels[chain.Rel].To, last.From = q.Nodes, q.Nodes
			q.Rels, q.Nodes = append(q.Rels, last), q.Nodes+1
		}
		part := q.Terms(root)
		if terms = append(terms, part...); part == nil || len(terms) > termsMax {
			return nil
		}
	}
	return terms
}

// folding is a pattern in which some nodes and relationships coincide.
type folding struct {
	factor int64
	class  []int // for each node, the one that stands for it
	edges  []Edge
}

// times returns a copy with its factor multiplied.
func (f folding) times(factor int) folding {
	return folding{f.factor * int64(factor), slices.Clone(f.class), slices.Clone(f.edges)}
}

func (f folding) identify(a, b int) folding {
	a, b = f.class[a], f.class[b]
	for i, class := range f.class {
		if class == b {
			f.class[i] = a
		}
	}
	return f
}

func (f folding) impossible() bool {
	return slices.ContainsFunc(f.edges, func(e Edge) bool { return e.NoLoop && f.class[e.From] == f.class[e.To] })
}

// extensions adds the i-th relationship in each way: on its own, or coinciding with an edge. Two coincide in the
// same or the opposite sense; on a self-loop these are the same, so only one of them may count it.
// Joining k others multiplies by -k, which gives the Möbius function of the partition lattice.
func (f folding) extensions(i int, rel Rel) []folding {
	out := []folding{f.times(1)}
	out[0].edges = append(out[0].edges, Edge{Rel: rel, Rels: []int{i}})
	for at, e := range f.edges {
		types, possible := commonTypes(e.Types, rel.Types)
		if !possible || e.Clause != rel.Clause {
			continue
		}
		join := func(r Rel, direction graph.Direction, noLoop bool) folding {
			g := f.times(-len(e.Rels)).identify(e.From, r.From).identify(e.To, r.To)
			g.edges[at] = Edge{Rel{e.From, e.To, direction, types, e.Clause}, append(slices.Clone(e.Rels), i), noLoop}
			return g
		}
		loops := !e.NoLoop
		for _, r := range []Rel{rel, rel.reversed()} {
			if e.Direction == graph.Both {
				out, loops = append(out, join(r, r.Direction, !loops)), false
			} else if r.Direction != e.Direction.Reverse() {
				out, loops = append(out, join(r, e.Direction, !loops)), false
			}
		}
	}
	return out
}

func (r Rel) reversed() Rel { return Rel{r.To, r.From, r.Direction.Reverse(), r.Types, r.Clause} }

func commonTypes(a, b []string) ([]string, bool) {
	if len(a) == 0 || len(b) == 0 {
		return slices.Concat(a, b), true
	}
	both := slices.DeleteFunc(slices.Clone(a), func(t string) bool { return !slices.Contains(b, t) })
	return both, len(both) > 0
}

// tree hangs the folded pattern up at a class of nodes; nil if it has a cycle.
func (f folding) tree(class, parent int, visited []bool) *Vertex {
	if visited[class] {
		return nil
	}
	v := &Vertex{}
	for node, c := range f.class {
		if c == class {
			v.Nodes, visited[node] = append(v.Nodes, node), true
		}
	}
	towards := make([][]Edge, len(f.class))
	for _, e := range f.edges {
		if f.class[e.From] != class {
			e.Rel = e.reversed()
		}
		if f.class[e.From] == class {
			towards[f.class[e.To]] = append(towards[f.class[e.To]], e)
		}
	}
	v.Loops = towards[class]
	for other, edges := range towards {
		if len(edges) == 0 || other == class || other == parent {
			continue
		}
		child := f.tree(other, class, visited)
		if child == nil {
			return nil
		}
		v.Branches = append(v.Branches, Branch{edges, child})
	}
	return v
}
