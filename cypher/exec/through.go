package exec

import (
	"cmp"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// An expansion that takes a chunk asks the store for the relationships of all its nodes at once, and gives chunks again.
// So the steps behind it work on many rows even where each node has a single relationship.

// gatherer makes the chunks of one expansion.
type gatherer struct {
	x       *patternRel
	earlier []*patternRel // that could be the same relationship
	toSlot  int           // -1 if that end is solved

	from, to []graph.NodeID
	request  graph.ExpandRequest
	found    graph.Adjacency
	rows     []int32 // of the input, for each row of the output
	lanes    []lane
	out      chunk
}

// through returns the step that solves x for a chunk, or nil if x needs a row.
func (x *patternRel) through(a action, earlier []*patternRel) func(r *run, next take) take {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(e *patternRel) bool { return !x.mayShare(e) })
	if x.variable || x.bound || !x.plainWalk() || x.test != nil || len(x.props) > 0 || !a.haveFrom && !a.haveTo ||
		slices.ContainsFunc(earlier, func(e *patternRel) bool { return e.variable }) {
		return nil
	}
	fromSlot, toSlot, dir := x.sides(a.haveFrom)
	return func(r *run, next take) take {
		typeSet := x.typeSet(r)
		return func(c *chunk) error {
			types, ok := typeSet()
			if !ok {
				return nil
			}
			b := buffers()
			if b.more == nil {
				b.more = &gatherer{}
			}
			g := b.more.(*gatherer)
			g.x, g.earlier, g.toSlot = x, earlier, toSlot
			defer func() {
				g.x, g.earlier, g.out.f = nil, nil, nil
				giveBack(b)
			}()
			if g.from, ok = nodesIn(g.from, c, fromSlot); !ok {
				return nil
			}
			if a.haveFrom && a.haveTo {
				return g.between(r, c, types, next)
			}
			for g.request = (graph.ExpandRequest{Sources: g.from, Direction: dir, Types: types, Limit: expandLimit}); !g.request.Done(); {
				first := g.request.Source
				if err := cmp.Or(r.graph.Expand(&g.request, &g.found), r.check()); err != nil {
					return err
				}
				if err := g.emit(c, first, next); err != nil {
					return err
				}
			}
			return nil
		}
	}
}

// nodesIn puts the node that a slot has in each row into a buffer; ok=false unless all are nodes.
func nodesIn(buffer []graph.NodeID, c *chunk, slot int) (_ []graph.NodeID, ok bool) {
	if l := c.lane(slot); l != nil {
		return append(buffer[:0], l.nodes...), l.nodes != nil
	}
	buffer = buffer[:0]
	for range c.n {
		buffer = append(buffer, c.f[slot].NodeID())
	}
	return buffer, c.f[slot].Kind() == graph.KindNode
}

// between solves the relationship between two solved ends.
func (g *gatherer) between(r *run, c *chunk, types []graph.TypeID, next take) error {
	var ok bool
	if g.to, ok = nodesIn(g.to, c, g.x.to.slot); !ok {
		return nil
	}
	if err := cmp.Or(r.graph.ExpandInto(g.from, g.to, g.x.direction, types, &g.found), r.check()); err != nil {
		return err
	}
	g.toSlot = -1
	return g.emit(c, 0, next)
}

// emit hands on the relationships that were found for the rows from first on, each beside the entities of its row.
func (g *gatherer) emit(c *chunk, first int, next take) error {
	a := &g.found
	g.rows = g.rows[:0]
	for i, end := range a.Offset[1:] {
		for len(g.rows) < int(end) {
			g.rows = append(g.rows, int32(first+i))
		}
	}
	for _, e := range g.earlier {
		g.dropUsed(c, e.slot)
	}
	n := len(g.rows)
	if n == 0 {
		return nil
	}
	for len(g.lanes) < len(c.lanes) {
		g.lanes = append(g.lanes, lane{})
	}
	g.out = chunk{f: c.f, n: n, lanes: append(g.out.lanes[:0], lane{slot: g.x.slot, rels: a.Rel[:n]})}
	if g.toSlot >= 0 {
		g.out.lanes = append(g.out.lanes, lane{slot: g.toSlot, nodes: a.Neighbour[:n]})
	}
	for k, l := range c.lanes {
		if buffer := &g.lanes[k]; l.nodes != nil {
			buffer.nodes = gather(buffer.nodes, l.nodes, g.rows)
			l.nodes = buffer.nodes
		} else {
			buffer.rels = gather(buffer.rels, l.rels, g.rows)
			l.rels = buffer.rels
		}
		g.out.lanes = append(g.out.lanes, l)
	}
	return next(&g.out)
}

func gather[ID any](buffer, ids []ID, rows []int32) []ID {
	buffer = slices.Grow(buffer[:0], len(rows))[:len(rows)]
	for i, row := range rows {
		buffer[i] = ids[row]
	}
	return buffer
}

// dropUsed drops the relationships that their row has in a slot already.
func (g *gatherer) dropUsed(c *chunk, slot int) {
	a, l, used, n := &g.found, c.lane(slot), c.f[slot].RelID(), 0
	for i, row := range g.rows {
		if l != nil {
			used = l.rels[row]
		}
		if a.Rel[i] != used {
			g.rows[n], a.Rel[n], a.Neighbour[n] = row, a.Rel[i], a.Neighbour[i]
			n++
		}
	}
	g.rows = g.rows[:n]
}

// related compiles (a)-[:TYPE]-(b) on two variables, or its negation, as a semi or anti join of a whole chunk. It
// returns nil for any other condition. row serves for chunks that have anything but nodes.
func (c *compiler) related(e ast.Expr, row vector) vector {
	not, negated := e.(*ast.Unary)
	if negated = negated && not.Op == ast.OpNot; negated {
		e = not.Operand
	}
	p, ok := e.(*ast.PatternExpr)
	if !ok || p.Pattern.Shortest != "" || len(p.Pattern.Elements) != 3 {
		return nil
	}
	var slots [2]int
	for i := range slots {
		n, ok := p.Pattern.Elements[2*i].(*ast.NodePattern)
		if !ok || n.Variable == nil || n.Labels != nil || n.Properties != nil || n.Where != nil {
			return nil
		}
		slots[i] = c.scope.slots[n.Variable.Value]
	}
	x, ok := p.Pattern.Elements[1].(*ast.RelPattern)
	if !ok || x.Variable != nil || x.Length != nil || x.Quantifier != nil || x.Properties != nil || x.Where != nil {
		return nil
	}
	names, listed := logical.TypeList(x.Types)
	if !listed && x.Types != nil {
		return nil
	}
	return func(r *run, c *chunk, out *graph.Column) error {
		b, e := buffers(), r.expander()
		defer giveBack(b)
		defer r.release(e)
		types, exist := r.types(names)
		var nodes [2]bool
		b.nodes, nodes[0] = nodesIn(b.nodes, c, slots[0])
		b.others, nodes[1] = nodesIn(b.others, c, slots[1])
		if !exist || !nodes[0] || !nodes[1] {
			return row(r, c, out)
		}
		if err := r.graph.ExpandInto(b.nodes, b.others, x.Direction, types, &e.out); err != nil {
			return err
		}
		out.Reset()
		out.Kind = graph.KindBool
		for i := range c.n {
			out.Bits = append(out.Bits, bit((e.out.Offset[i+1] > e.out.Offset[i]) != negated))
		}
		return r.check()
	}
}
