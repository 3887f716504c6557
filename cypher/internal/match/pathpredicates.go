package match

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// quantifierOf returns a condition as all(…) or none(…), if it is one of these, NOT any(…), or NOT variable IN list.
func quantifierOf(e ast.Expr) *ast.Quantifier {
	if q, ok := e.(*ast.Quantifier); ok && (q.Kind == "all" || q.Kind == "none") {
		return q
	}
	not, ok := e.(*ast.Unary)
	if !ok || not.Op != ast.OpNot {
		return nil
	}
	switch x := not.Operand.(type) {
	case *ast.Quantifier:
		if x.Kind == "any" {
			none := *x
			none.Kind = "none"
			return &none
		}
	case *ast.Binary:
		if _, variable := x.Left.(*ast.Variable); variable && x.Op == ast.OpIn {
			element := &ast.Variable{Span: not.Span, Name: " element"}
			return &ast.Quantifier{
				Span: not.Span, Kind: "none", Variable: ast.Name{Value: element.Name}, List: x.Right,
				Predicate: &ast.Comparison{Span: not.Span, Ops: []ast.Op{ast.OpEqual}, Operands: []ast.Expr{x.Left, element}},
			}
		}
	}
	return nil
}

// splitPathPredicates replaces each condition on all nodes or relationships of a path by conditions on its parts.
// These are checked as early as possible, and need no path value.
func (p *Pattern) splitPathPredicates() {
	var preds []predicate
	for _, pr := range p.preds {
		if parts, ok := p.partsOf(pr); ok {
			preds = append(preds, parts...)
		} else {
			preds = append(preds, pr)
		}
	}
	p.preds = preds
}

func (p *Pattern) partsOf(pr predicate) (parts []predicate, ok bool) {
	if pr.each == nil {
		return nil, false
	}
	for _, x := range p.Rels {
		if pr.eachRel && x.Walks() && (x.Slot == pr.eachOf || x.relsTo == pr.eachOf) {
			return []predicate{pr.along(x)}, true
		}
	}
	at := slices.IndexFunc(p.Paths, func(b PathBinding) bool { return b.Slot == pr.eachOf })
	if at < 0 {
		return nil, false
	}
	for _, el := range p.Paths[at].Elements {
		switch el := el.(type) {
		case *Node:
			if !pr.eachRel {
				parts = append(parts, pr.on(el.Slot))
			}
		case *Rel:
			switch {
			case el.variable && p.isLocal(&pr) && el.Walks(): // whileWalking has handed it the condition
				el.noteReads(pr.eachSlot, pr.eachDeps)
			case el.variable:
				parts = append(parts, pr.along(el))
			case pr.eachRel:
				parts = append(parts, pr.on(el.Slot))
			}
		}
	}
	return parts, true
}

// part returns a predicate without a test that reads the slots and what the condition on each element reads.
func (pr predicate) part(slots ...int) predicate {
	out := predicate{text: pr.text, searches: pr.searches, deps: maps.Clone(pr.eachDeps)}
	delete(out.deps, pr.eachSlot)
	for _, slot := range slots {
		out.deps[slot] = true
	}
	for _, slot := range slices.Sorted(maps.Keys(out.deps)) {
		out.reads = append(out.reads, variableRead{Slot: slot})
	}
	return out
}

// on returns the condition for the single node or relationship in a slot.
func (pr predicate) on(slot int) predicate {
	out := pr.part(slot)
	out.test = func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		f[pr.eachSlot] = f[slot]
		return pr.each(r, f)
	}
	return out
}

// along returns the condition for the elements of a variable-length relationship.
func (pr predicate) along(x *Rel) predicate {
	out := pr.part(x.Slot, x.From.Slot)
	out.walk = &walkCondition{slot: x.Slot, rels: pr.eachRel, deps: pr.eachDeps, test: elementTest{pr.eachSlot, pr.each}}
	out.test = func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		elements := f[x.Slot].AsListOrNil()
		if !pr.eachRel {
			if slices.ContainsFunc(elements, func(v graph.Value) bool { return v.Kind() != graph.KindRel }) {
				return graph.False, nil // a list of an earlier clause, which will not match
			}
			path := &graph.Path{Nodes: []graph.Value{f[x.From.Slot]}}
			if err := appendToPath(r, path, graph.List(elements)); err != nil {
				return graph.Null, err
			}
			elements = path.Nodes
		}
		for _, v := range elements {
			if ok, err := out.walk.test.passes(r, f, v); !ok || err != nil {
				return graph.False, err
			}
		}
		return graph.True, nil
	}
	return out
}

// walkCondition must hold for each node, or each relationship, of the variable-length relationship in a slot.
type walkCondition struct {
	slot int
	rels bool
	deps map[int]bool
	test elementTest
}

// absorbing returns x with the conditions on its elements that can be checked while walking, given what is solved.
func (b *builder) absorbing(x *Rel) *Rel {
	if !x.Walks() {
		return x
	}
	for i, pr := range b.p.preds {
		w := pr.walk
		if w == nil || w.slot != x.Slot || b.used[i] || !b.ready(b.have, w.deps) {
			continue
		}
		more := *x
		more.reads, more.where, more.stops = maps.Clone(x.reads), slices.Clip(x.where), slices.Clip(x.stops)
		if w.rels {
			more.require(w.test.slot, w.test.test, w.deps, pr.text)
		} else {
			more.noteReads(w.test.slot, w.deps)
			more.stops, more.where = append(more.stops, w.test), append(more.where, pr.text)
		}
		x, b.used[i] = &more, true
	}
	return x
}

// everyElement notes the condition of all(x IN nodes(path) WHERE condition), or
// of the relationships of a path or of a relationship of variable length. That
// of none(…) is that the condition is false.
func (c *Compiler) everyElement(pr *predicate, e ast.Expr) {
	q := quantifierOf(e)
	if q == nil || q.Predicate == nil {
		return
	}
	of, rels := q.List, true
	if call, ok := of.(*ast.Call); ok && len(call.Args) == 1 && (logical.FunctionName(call) == "nodes" || logical.FunctionName(call) == "relationships") {
		of, rels = call.Args[0], logical.FunctionName(call) == "relationships"
	} else if v, ok := of.(*ast.Variable); !ok || c.Scope.Kinds[v.Name] != eval.RelListVar {
		return
	}
	whole, ok := of.(*ast.Variable)
	if !ok {
		return
	}
	names := logical.Mentions(q.Predicate)
	if names[whole.Name] {
		return // it looks at the path as a whole
	}
	condition := q.Predicate
	if q.Kind == "none" {
		condition = &ast.Unary{Span: q.Span, Op: ast.OpNot, Operand: condition}
	}
	pr.eachOf, pr.eachRel = c.Scope.Slots[whole.Name], rels
	c.Inner(func() {
		kind := eval.NodeVar
		if rels {
			kind = eval.RelVar
		}
		pr.eachSlot = c.Bind(q.Variable.Value, kind)
		pr.each = c.Boolean(condition)
		pr.eachVector = c.Vector(condition, pr.each)
		pr.eachDeps = c.Deps(condition)
	})
}

// whileWalking has the relationships of variable length of p test a condition on
// each of their elements as they go, so that no walk goes on behind one that
// fails. It tells whether nothing is left of the predicate.
func (p *Pattern) whileWalking(pr *predicate) bool {
	if pr.each == nil || !p.isLocal(pr) {
		return false
	}
	for _, x := range p.Rels {
		if pr.eachRel && x.Walks() && (x.Slot == pr.eachOf || x.relsTo == pr.eachOf) {
			x.require(pr.eachSlot, pr.each, pr.eachDeps, pr.text)
			return true
		}
	}
	for _, path := range p.Paths {
		if path.Slot != pr.eachOf {
			continue
		}
		for _, el := range path.Elements {
			switch x, ok := el.(*Rel); {
			case !ok || !x.Walks():
			case pr.eachRel:
				x.require(pr.eachSlot, pr.each, pr.eachDeps, pr.text)
			default: // the predicate stays, and with it the note of what it reads
				x.stops = append(x.stops, elementTest{pr.eachSlot, pr.each})
			}
		}
	}
	return false
}

// isLocal tells whether the condition on each element reads nothing else of the pattern.
func (p *Pattern) isLocal(pr *predicate) bool {
	for s := range p.OwnSlots() {
		if pr.eachDeps[s] {
			return false
		}
	}
	return true
}

// noteReads notes what a condition on the element in a slot reads besides.
func (x *Rel) noteReads(slot int, deps map[int]bool) {
	if x.reads == nil {
		x.reads = map[int]bool{}
	}
	for s := range deps {
		x.reads[s] = x.reads[s] || s != slot
	}
}

// Walks tells whether x is solved by walking along it.
func (x *Rel) Walks() bool {
	return x.variable && !x.bound && x.shortest == "" && x.repeat == nil && x.selection == nil
}

// require adds a condition on each relationship of x, which stands in a slot
// and besides reads what is solved before the pattern.
func (x *Rel) require(slot int, test eval.Expr, deps map[int]bool, text string) {
	x.noteReads(slot, deps)
	first := x.test
	x.test = func(r *eval.Run, f eval.Frame, v graph.Value) (bool, error) {
		if first != nil {
			if ok, err := first(r, f, v); !ok || err != nil {
				return false, err
			}
		}
		return elementTest{slot, test}.passes(r, f, v)
	}
	if !slices.Contains(x.where, text) {
		x.where = append(x.where, text)
	}
}

// elementTest is a condition on one element of a path, put into a slot.
type elementTest struct {
	slot int
	test eval.Expr
}

func (t elementTest) passes(r *eval.Run, f eval.Frame, v graph.Value) (bool, error) {
	f[t.slot] = v
	ok, err := t.test(r, f)
	return ok.IsTrue(), err
}

// stopsAt tests what must hold of each node that a walk along x comes to.
func (x *Rel) stopsAt(r *eval.Run, f eval.Frame, n graph.NodeID) (bool, error) {
	for _, t := range x.stops {
		if ok, err := t.passes(r, f, graph.NodeRef(n)); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}
