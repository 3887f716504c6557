package match

import (
	"cmp"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// An expansion that takes a chunk asks the store for the relationships of all its nodes at once, and gives chunks again.
// So the steps behind it work on many rows even where each node has a single relationship.

// gatherer makes the chunks of one expansion.
type gatherer struct {
	x       *Rel
	earlier []*Rel // that could be the same relationship
	toSlot  int    // -1 if that end is solved

	from, to []graph.NodeID
	request  graph.ExpandRequest
	found    graph.Adjacency
	rows     []int32 // of the input, for each row of the output
	lanes    []eval.Lane
	out      eval.Chunk
}

// through returns the step that solves x for a chunk, or nil if x needs a row.
func (x *Rel) through(a action, earlier []*Rel) func(r *eval.Run, next eval.Take) eval.Take {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(e *Rel) bool { return !x.mayShare(e) })
	if x.variable || x.bound || !x.plainWalk() || x.test != nil || len(x.Props) > 0 || !a.haveFrom && !a.haveTo ||
		slices.ContainsFunc(earlier, func(e *Rel) bool { return e.variable }) {
		return nil
	}
	fromSlot, toSlot, dir := x.sides(a.haveFrom)
	return func(r *eval.Run, next eval.Take) eval.Take {
		typeSet := x.typeSet(r)
		return func(c *eval.Chunk) error {
			types, ok := typeSet()
			if !ok {
				return nil
			}
			b := eval.Buffers()
			if b.More == nil {
				b.More = &gatherer{}
			}
			g := b.More.(*gatherer)
			g.x, g.earlier, g.toSlot = x, earlier, toSlot
			defer func() {
				g.x, g.earlier, g.out.F = nil, nil, nil
				eval.GiveBack(b)
			}()
			if g.from, ok = nodesIn(g.from, c, fromSlot); !ok {
				return nil
			}
			if a.haveFrom && a.haveTo {
				return g.between(r, c, types, next)
			}
			for g.request = (graph.ExpandRequest{Sources: g.from, Direction: dir, Types: types, Limit: eval.ExpandLimit}); !g.request.Done(); {
				first := g.request.Source
				if err := cmp.Or(r.Graph.Expand(&g.request, &g.found), r.Check()); err != nil {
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
func nodesIn(buffer []graph.NodeID, c *eval.Chunk, slot int) (_ []graph.NodeID, ok bool) {
	if l := c.Lane(slot); l != nil {
		return append(buffer[:0], l.Nodes...), l.Nodes != nil
	}
	buffer = buffer[:0]
	for range c.N {
		buffer = append(buffer, c.F[slot].NodeID())
	}
	return buffer, c.F[slot].Kind() == graph.KindNode
}

// between solves the relationship between two solved ends.
func (g *gatherer) between(r *eval.Run, c *eval.Chunk, types []graph.TypeID, next eval.Take) error {
	var ok bool
	if g.to, ok = nodesIn(g.to, c, g.x.To.Slot); !ok {
		return nil
	}
	if err := cmp.Or(r.Graph.ExpandInto(g.from, g.to, g.x.Direction, types, &g.found), r.Check()); err != nil {
		return err
	}
	g.toSlot = -1
	return g.emit(c, 0, next)
}

// emit hands on the relationships that were found for the rows from first on, each beside the entities of its row.
func (g *gatherer) emit(c *eval.Chunk, first int, next eval.Take) error {
	a := &g.found
	g.rows = g.rows[:0]
	for i, end := range a.Offset[1:] {
		for len(g.rows) < int(end) {
			g.rows = append(g.rows, int32(first+i))
		}
	}
	for _, e := range g.earlier {
		g.dropUsed(c, e.Slot)
	}
	n := len(g.rows)
	if n == 0 {
		return nil
	}
	for len(g.lanes) < len(c.Lanes) {
		g.lanes = append(g.lanes, eval.Lane{})
	}
	g.out = eval.Chunk{F: c.F, N: n, Lanes: append(g.out.Lanes[:0], eval.Lane{Slot: g.x.Slot, Rels: a.Rel[:n]})}
	if g.toSlot >= 0 {
		g.out.Lanes = append(g.out.Lanes, eval.Lane{Slot: g.toSlot, Nodes: a.Neighbour[:n]})
	}
	for k, l := range c.Lanes {
		if buffer := &g.lanes[k]; l.Nodes != nil {
			buffer.Nodes = gather(buffer.Nodes, l.Nodes, g.rows)
			l.Nodes = buffer.Nodes
		} else {
			buffer.Rels = gather(buffer.Rels, l.Rels, g.rows)
			l.Rels = buffer.Rels
		}
		g.out.Lanes = append(g.out.Lanes, l)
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
func (g *gatherer) dropUsed(c *eval.Chunk, slot int) {
	a, l, used, n := &g.found, c.Lane(slot), c.F[slot].RelID(), 0
	for i, row := range g.rows {
		if l != nil {
			used = l.Rels[row]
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
func (c *Compiler) related(e ast.Expr, row eval.Vector) eval.Vector {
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
		slots[i] = c.Scope.Slots[n.Variable.Value]
	}
	x, ok := p.Pattern.Elements[1].(*ast.RelPattern)
	if !ok || x.Variable != nil || x.Length != nil || x.Quantifier != nil || x.Properties != nil || x.Where != nil {
		return nil
	}
	names, listed := logical.TypeList(x.Types)
	if !listed && x.Types != nil {
		return nil
	}
	return func(r *eval.Run, c *eval.Chunk, out *graph.Column) error {
		b, e := eval.Buffers(), r.Expander()
		defer eval.GiveBack(b)
		defer r.Release(e)
		types, exist := r.TypeIDs(names)
		var nodes [2]bool
		b.Nodes, nodes[0] = nodesIn(b.Nodes, c, slots[0])
		b.Others, nodes[1] = nodesIn(b.Others, c, slots[1])
		if !exist || !nodes[0] || !nodes[1] {
			return row(r, c, out)
		}
		if err := r.Graph.ExpandInto(b.Nodes, b.Others, x.Direction, types, &e.Out); err != nil {
			return err
		}
		out.Reset()
		out.Kind = graph.KindBool
		for i := range c.N {
			out.Bits = append(out.Bits, eval.Bit((e.Out.Offset[i+1] > e.Out.Offset[i]) != negated))
		}
		return r.Check()
	}
}
