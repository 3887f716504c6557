package match

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/plan"
	"graticule/graph"
)

// In MATCH (m:Message) WHERE (m)-[:HAS_TAG]->(:Tag {name: $name}), the condition may be the best way to find m. So an
// existential condition is compiled once more for each node that it shares with the pattern, with that node unknown. The
// planner weighs this semi join like an index: it gives candidates, and the condition is still checked.

// semiJoin finds the candidates for one node.
type semiJoin struct {
	node    *Node
	pattern *Pattern
}

// semiJoinNodesMax bounds the nodes that one condition is compiled for.
const semiJoinNodesMax = 3

// required returns a pattern that has a solution wherever the condition e holds; nil if there is none.
func (c *Compiler) required(e ast.Expr) *logical.Match {
	switch e := e.(type) {
	case *ast.PatternExpr:
		return &logical.Match{Parts: []logical.Part{{PathPattern: e.Pattern}}}
	case *ast.Subquery:
		q := c.Plan.Subqueries[e]
		if e.Kind != "EXISTS" || q == nil || q.Next != nil || len(q.Branches) != 1 || len(q.Branches[0].Operators) == 0 {
			return nil
		}
		operators := q.Branches[0].Operators
		m, ok := operators[0].(*logical.Match)
		if ok && !m.Optional && !m.Repeatable && m.Search == nil && !slices.ContainsFunc(operators, logical.Blocks) &&
			!slices.ContainsFunc(operators, func(op logical.Operator) bool { return !logical.KeepsOrder(op) }) {
			return m
		}
	}
	return nil
}

// semiJoins gives the nodes of p the seeks that a condition allows, and returns one of them, or nil.
func (c *Compiler) semiJoins(p *Pattern, e ast.Expr, deps map[int]bool) (some *semiJoin) {
	m := c.required(e)
	if m == nil || c.Plan.Volatile(e) {
		return nil
	}
	plain, elements, others := true, logical.Names{}, p.OwnSlots()
	for _, part := range m.Parts {
		elements.AddElements(part.PathPattern)
		part.Expressions(func(e ast.Expr) { plain = plain && !ast.Any(e, logical.IsSearch) })
		plain = plain && part.Shortest == "" && part.Selector == nil && !logical.HasDynamicLabels(part.PathPattern) &&
			!slices.ContainsFunc(part.Elements, func(el ast.PatternElement) bool { _, is := el.(*ast.QuantifiedPath); return is })
	}
	var shared []*Node
	for _, n := range p.Nodes {
		if delete(others, n.Slot); !n.Bound && elements[n.Name] && c.Scope.Slots[n.Name] == n.Slot {
			shared = append(shared, n)
		}
	}
	for slot := range others { // relationships and paths
		plain = plain && !deps[slot]
	}
	if !plain || len(shared) > semiJoinNodesMax {
		return nil
	}
	where := slices.DeleteFunc(slices.Clone(m.Where), func(x logical.Condition) bool { return ast.Any(x.Expr, logical.IsSearch) })
	for _, n := range shared {
		some = &semiJoin{n, c.solvingFor(n, m.Parts, where)}
		needs := maps.Clone(deps)
		delete(needs, n.Slot)
		n.seeks = append(n.seeks, seek{kind: plan.Related, key: plan.KeyRelated, deps: needs, semi: some})
	}
	return some
}

// solvingFor compiles a pattern in which n is not solved yet, and of which nothing else is wanted.
func (c *Compiler) solvingFor(n *Node, parts []logical.Part, where []logical.Condition) (p *Pattern) {
	known := map[string]bool{}
	for name := range c.Scope.Slots {
		known[name] = name != n.Name
	}
	c.Inner(func() { p = c.patternIn(parts, where, known) })
	p.Needed, p.Distinct, p.whole = map[int]bool{n.Slot: true}, true, true
	for _, same := range p.Nodes {
		if same.Slot == n.Slot && len(same.Must) == 0 {
			same.Must = slices.Clone(n.Must)
		}
	}
	return p
}

// lazyRows is how many rows a consumer that may stop early is taken to want.
const lazyRows = 100

// estimate returns the candidates for one row, and their cost. That is infinite where a scan is likely to end sooner.
func (s *semiJoin) estimate(pl *planner) (rows, cost float64) {
	inner := s.pattern.Plan(pl.r)
	if !pl.fixed() || !pl.p.whole && inner.cost*inner.rows > lazyRows*s.among(pl) {
		return inner.rows, plan.Never
	}
	return inner.rows, inner.cost
}

// among estimates the nodes with the labels of the one that is sought.
func (s *semiJoin) among(pl *planner) float64 {
	n := pl.stats.Nodes("")
	for _, label := range s.node.Must {
		n = min(n, pl.stats.Nodes(label))
	}
	return max(n, 1)
}

// findRelated solves a node by a semi join. If that fails it scans, for the error may be of a node that no row reaches.
func (n *Node) findRelated(s *semiJoin) eval.Source {
	return func(r *eval.Run, next eval.Take) eval.Push {
		scan, checked := n.scanChunks(r, next), r.Sieved(n.sift(), next)
		return func(f eval.Frame) error {
			var seen eval.IdSet
			var ids []graph.NodeID
			held := int64(0)
			defer func() { r.Shrink(held) }()
			err := s.pattern.On(r, f, func(f eval.Frame) error {
				fresh, bytes := seen.Add(uint64(f[n.Slot].NodeID()))
				if !fresh {
					return nil
				}
				if err := r.Grow(bytes + candidateBytes); err != nil {
					return err
				}
				ids, held = append(ids, f[n.Slot].NodeID()), held+bytes+candidateBytes
				return nil
			})
			if err == nil {
				slices.Sort(ids)
				return r.Chunks(ids, n.Slot, f, checked)
			}
			if err := r.Check(); err != nil {
				return err
			}
			r.Shrink(held)
			ids, seen, held = nil, eval.IdSet{}, 0
			return scan(f)
		}
	}
}

// candidateBytes is what an id takes in a list that grows.
const candidateBytes = 16
