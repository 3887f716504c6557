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
	table    neighbours
	derived
}

// derived is a chunk whose rows each extend a row of another.
type derived struct {
	rows  []int32 // of the input, for each row of the output
	lanes []eval.Lane
	out   eval.Chunk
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
			g := gathererIn(&b.More)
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

// gathererIn returns the gatherer that goes with some buffers.
func gathererIn(more *any) *gatherer {
	if *more == nil {
		*more = &gatherer{}
	}
	return (*more).(*gatherer)
}

// pairs finds the relationships between from[i] and to[i]. Where one end is the same node in all rows and has few enough
// relationships, it probes a table of these. That is left to transactions that only read: it reads more than the pairs.
func (g *gatherer) pairs(r *eval.Run, dir graph.Direction, types []graph.TypeID) error {
	same := func(ids []graph.NodeID) bool {
		return len(ids) > fewRows && !slices.ContainsFunc(ids, func(id graph.NodeID) bool { return id != ids[0] })
	}
	near, far, walked := g.from, g.to, dir
	if !same(near) {
		near, far, walked = far, near, dir.Reverse()
	}
	if _, reads := r.Graph.FixedNodes(graph.AnyLabel); !reads || !same(near) ||
		r.Graph.Degree(near[:1], walked, types, r.DegreeArg[:]) != nil || r.DegreeArg[0] > int64(tablePays*len(near)) {
		return r.Graph.ExpandInto(g.from, g.to, dir, types, &g.found)
	}
	t := &g.table
	t.startWith(near[0], int(r.DegreeArg[0]))
	err := r.ExpandAll(near[0], walked, types, func(a *graph.Adjacency) error {
		for k, rel := range a.Rel {
			t.add(a.Neighbour[k], rel)
		}
		return nil
	})
	g.found.Reset()
	for i, id := range far {
		for at := t.get(id); at >= 0; at = t.next[at] {
			g.found.Rel, g.found.Neighbour = append(g.found.Rel, t.rels[at]), append(g.found.Neighbour, g.to[i])
		}
		g.found.EndSource()
	}
	return err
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
	if err := cmp.Or(g.pairs(r, g.x.Direction, types), r.Check()); err != nil {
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
	g.out = eval.Chunk{F: c.F, N: n, Lanes: append(g.out.Lanes[:0], eval.Lane{Slot: g.x.Slot, Rels: a.Rel[:n]})}
	if g.toSlot >= 0 {
		g.out.Lanes = append(g.out.Lanes, eval.Lane{Slot: g.toSlot, Nodes: a.Neighbour[:n]})
	}
	return next(g.inherit(c))
}

// inherit completes the output with the lanes of the input.
func (g *derived) inherit(c *eval.Chunk) *eval.Chunk {
	for len(g.lanes) < len(c.Lanes) {
		g.lanes = append(g.lanes, eval.Lane{})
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
	return &g.out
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

// entitySlots are the slots of some nodes and of some relationships.
type entitySlots struct{ nodes, rels []int }

// A collector takes chunks through a step that works on one row at a time, such as a hash probe, an intersection or a
// walk. It gathers what the step finds for many rows, so that the steps behind it get full chunks again.
type collector struct {
	derived
	step  eval.Push
	emit  eval.Push
	next  eval.Take
	found []eval.Lane // what the step fills; the first have nodes
	nodes int
	in    *eval.Chunk // whose row at the step works on; nil if it works on any other
	at    int
	busy  bool
	size  int // rows so far, up to a bound. A chunk has half as many, for the consumer may not want more
}

// collecting links a step for rows and for chunks, in front of consumers of both.
func collecting(r *eval.Run, o *Op, emit eval.Push, next eval.Take) (eval.Push, eval.Take) {
	g := &collector{emit: emit, next: next, nodes: len(o.fills.nodes)}
	for _, slot := range slices.Concat(o.fills.nodes, o.fills.rels) {
		g.found = append(g.found, eval.Lane{Slot: slot})
	}
	if o.many != nil {
		g.step = o.many(r, g.addChunk)
	} else {
		g.step = o.build(r, g.add)
	}
	return g.step, g.take
}

func (g *collector) take(c *eval.Chunk) (err error) {
	if g.busy { // a nested use, by the consumer
		return c.Each(g.step)
	}
	g.in, g.busy = c, true
	for g.at = 0; g.at < c.N && err == nil; g.at++ {
		err = g.step(c.Row(g.at))
	}
	g.at = 0
	if err = cmp.Or(g.flush(), err); err != nil {
		g.size = 0
	}
	g.in, g.busy = nil, false
	return err
}

func (g *collector) add(f eval.Frame) error {
	g.size = min(g.size+1, eval.ChunkRows)
	if g.in == nil || g.size <= fewRows || &f[0] != &g.in.F[0] { // rows that a join had put off have a frame of their own
		return g.pass(func() error { return g.emit(f) })
	}
	for k := range g.found {
		if l := &g.found[k]; k < g.nodes {
			l.Nodes = append(l.Nodes, f[l.Slot].NodeID())
		} else {
			l.Rels = append(l.Rels, f[l.Slot].RelID())
		}
	}
	if g.rows = append(g.rows, int32(g.at)); 2*len(g.rows) < g.size {
		return nil
	}
	return g.flush()
}

func (g *collector) addChunk(c *eval.Chunk) error {
	if g.in == nil || c.N >= eval.FirstChunkRows {
		return g.pass(func() error { return g.next(c) })
	}
	return c.Each(g.add)
}

// pass calls the consumer, after it has had all earlier rows.
func (g *collector) pass(consume func() error) error {
	if err := g.flush(); err != nil {
		return err
	}
	return g.aside(consume)
}

// aside calls the consumer, and then gives the frame the input row back.
func (g *collector) aside(consume func() error) error {
	in := g.in
	g.in = nil
	err := consume()
	if g.in = in; in != nil {
		in.Row(g.at)
	}
	return err
}

func (g *collector) flush() error {
	if g.in == nil || len(g.rows) == 0 {
		return nil
	}
	g.out = eval.Chunk{F: g.in.F, N: len(g.rows), Lanes: append(g.out.Lanes[:0], g.found...)}
	out := g.inherit(g.in)
	for k := range g.found {
		g.found[k].Nodes, g.found[k].Rels = g.found[k].Nodes[:0], g.found[k].Rels[:0]
	}
	g.rows = g.rows[:0]
	return g.aside(func() error { return g.next(out) })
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
		b := eval.Buffers()
		defer eval.GiveBack(b)
		g := gathererIn(&b.More)
		types, exist := r.TypeIDs(names)
		var nodes [2]bool
		g.from, nodes[0] = nodesIn(g.from, c, slots[0])
		g.to, nodes[1] = nodesIn(g.to, c, slots[1])
		if !exist || !nodes[0] || !nodes[1] {
			return row(r, c, out)
		}
		if err := g.pairs(r, x.Direction, types); err != nil {
			return err
		}
		out.Reset()
		out.Kind = graph.KindBool
		for i := range c.N {
			out.Bits = append(out.Bits, eval.Bit((g.found.Offset[i+1] > g.found.Offset[i]) != negated))
		}
		return r.Check()
	}
}
