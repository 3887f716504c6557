package exec

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/pathcount"
	"graticule/cypher/plan"
	"graticule/graph"
)

// When the aggregates behind a pattern read at most one of its nodes, the pattern need not be enumerated: CountPaths
// gives one row for each such node, weighted by its number of matches (package pathcount, and countpaths.go).

// Costs in the units of package plan, where a row that passes a step costs 1.
const (
	countSetupCost = 1000 // below this, enumerating is as quick
	countNodeCost  = 0.3
	countRelCost   = 0.1
)

// weighable tells whether an aggregate can take a row that stands for many.
func (a *aggregate) weighable() bool {
	return a.distinct || slices.Contains([]string{"count", "sum", "avg", "min", "max"}, a.name)
}

// differs tells whether e says that two variables are not equal.
func differs(e ast.Expr) bool {
	x, ok := e.(*ast.Comparison)
	if !ok || len(x.Ops) != 1 || x.Ops[0] != ast.OpNotEqual {
		return false
	}
	_, left := x.Operands[0].(*ast.Variable)
	_, right := x.Operands[1].(*ast.Variable)
	return left && right
}

// countPlan is a pattern that is counted.
type countPlan struct {
	p     *pattern
	preds map[int][]predicate // by the slot of the one element that they read
	root  int
	terms []pathcount.Term
}

// countable describes the pattern for counting. Each condition must read one element and no earlier variable, so that
// what is counted at a node holds for the whole run.
func (pl *planner) countable() (shape pathcount.Pattern, preds map[int][]predicate, ok bool) {
	p := pl.p
	if !p.weighable || p.repeatable || p.dynamic || pl.r.writes || len(p.hints) > 0 ||
		len(p.rels) == 0 || len(p.rels) > pathcount.RelsMax {
		return shape, nil, false
	}
	varies := func(e propEquals) bool { return len(e.deps) > 0 }
	if slices.ContainsFunc(p.paths, func(b pathBinding) bool { return pl.wanted(b.slot) }) ||
		slices.ContainsFunc(p.nodes, func(n *patternNode) bool { return n.bound || slices.ContainsFunc(n.props, varies) }) {
		return shape, nil, false
	}
	shape.Nodes, preds = len(p.nodes), map[int][]predicate{}
	for _, x := range p.rels {
		if !x.plainWalk() || x.variable || x.bound || pl.wanted(x.slot) || len(x.reads)+len(x.stops) > 0 ||
			slices.ContainsFunc(x.props, varies) {
			return shape, nil, false
		}
		shape.Rels = append(shape.Rels, pathcount.Rel{
			From: pl.at[x.from.slot], To: pl.at[x.to.slot], Direction: x.direction, Types: x.types,
		})
	}
	for _, pr := range p.preds {
		switch elements := pl.elements(pr.deps); {
		case len(elements) != len(pr.deps):
			return shape, nil, false
		case len(elements) == 1:
			for slot := range pr.deps {
				preds[slot] = append(preds[slot], pr)
			}
		case pr.differs && len(elements) == 2 && elements[1] < len(p.nodes):
			shape.Unequal = append(shape.Unequal, [2]int(elements))
		default:
			return shape, nil, false
		}
	}
	return shape, preds, true
}

// plainWalk tells whether x is a relationship of fixed or variable length, and no search or repeated pattern.
func (x *patternRel) plainWalk() bool {
	return x.shortest == "" && x.repeat == nil && x.selection == nil
}

// countPaths returns steps that count the pattern, if that costs less than limit.
func (pl *planner) countPaths(limit float64) (ops []op) {
	if limit < countSetupCost || pl.counted() != nil {
		return nil
	}
	shape, preds, ok := pl.countable()
	if !ok {
		return nil
	}
	var titles []string
	for _, x := range pl.p.rels {
		titles = append(titles, x.title())
	}
	for i, root := range pl.p.nodes {
		if slices.ContainsFunc(pl.p.nodes, func(n *patternNode) bool { return n != root && pl.wanted(n.slot) }) {
			continue
		}
		c := &countPlan{p: pl.p, preds: preds, root: i, terms: shape.Terms(i)}
		if c.terms == nil {
			return nil
		}
		start := pl.beside(&pattern{nodes: []*patternNode{root}, preds: preds[root.slot]})
		access := plan.Best(start.query(), pl.stats)
		cost := countSetupCost + access.Cost
		for _, t := range c.terms {
			cost += c.cost(pl, t.Root, access.Rows)
		}
		if cost < limit {
			limit, ops = cost, append(start.build(start.actions(access)), op{
				name: "CountPaths", details: strings.Join(titles, ", "), rows: access.Rows, build: c.rows, absorb: c.chunks,
			})
		}
	}
	return ops
}

// beside returns a planner for another pattern, whose plan is valid as long as that of pl.
func (pl *planner) beside(p *pattern) *planner {
	other := newPlanner(pl.r, p)
	other.stats = pl.stats
	return other
}

// cost estimates counting v at so many nodes.
func (c *countPlan) cost(pl *planner, v *pathcount.Vertex, nodes float64) float64 {
	cost, label := countNodeCost*nodes, ""
	if len(v.Loops) > 0 { // few nodes have one
		return cost
	}
	if must := c.p.nodes[v.Nodes[0]].must; len(must) > 0 {
		label = must[0]
	}
	for _, b := range v.Branches {
		if c.byDegree(pl.r, b) {
			cost += countNodeCost * nodes
			continue
		}
		rels := nodes * pl.stats.Degree(label, b.Edges[0].Direction, b.Edges[0].Types)
		cost += countRelCost*rels*float64(len(b.Edges)) + c.cost(pl, b.Child, min(rels, pl.stats.Nodes("")))
	}
	return cost
}

// byDegree tells whether every relationship of a branch is one match.
func (c *countPlan) byDegree(r *run, b pathcount.Branch) bool {
	return len(b.Edges) == 1 && len(b.Child.Loops)+len(b.Child.Branches) == 0 &&
		len(c.relSieves(b.Edges[0]))+len(c.nodeSieves(r, b.Child)) == 0
}

// slotSieve is a condition on the entity in a slot.
type slotSieve struct {
	slot  int
	sieve sieve
}

// nodeSieves returns the conditions of a vertex, but for those of the root, which were checked when it was found.
func (c *countPlan) nodeSieves(r *run, v *pathcount.Vertex) (out []slotSieve) {
	for _, i := range v.Nodes {
		if i == c.root {
			continue
		}
		n := c.p.nodes[i]
		label, known := r.graph.Label(n.plainLabel())
		if everywhere := known && r.everyNodeHas(label); n.test != nil && !everywhere || len(n.props) > 0 {
			out = append(out, slotSieve{n.slot, n.sift()})
		}
		for _, pr := range c.preds[n.slot] {
			out = append(out, slotSieve{n.slot, pr.sift()})
		}
	}
	return out
}

func (c *countPlan) relSieves(e pathcount.Edge) (out []slotSieve) {
	for _, i := range e.Rels {
		x := c.p.rels[i]
		if x.test != nil || len(x.props) > 0 {
			accepts := predicate{test: func(r *run, f frame) (graph.Value, error) {
				ok, err := x.accepts(r, f, f[x.slot])
				return graph.Bool(ok), err
			}}
			out = append(out, slotSieve{x.slot, accepts.sift()})
		}
		for _, pr := range c.preds[x.slot] {
			out = append(out, slotSieve{x.slot, pr.sift()})
		}
	}
	return out
}
