package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// everyElement notes the condition of all(x IN nodes(path) WHERE condition), or
// of the relationships of a path or of a relationship of variable length. That
// of none(…) is that the condition is false.
func (c *compiler) everyElement(pr *predicate, e ast.Expr) {
	q := quantifierOf(e)
	if q == nil || q.Predicate == nil {
		return
	}
	of, rels := q.List, true
	if call, ok := of.(*ast.Call); ok && len(call.Args) == 1 && (logical.FunctionName(call) == "nodes" || logical.FunctionName(call) == "relationships") {
		of, rels = call.Args[0], logical.FunctionName(call) == "relationships"
	} else if v, ok := of.(*ast.Variable); !ok || c.scope.kinds[v.Name] != relListVar {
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
	pr.eachOf, pr.eachRel = c.scope.slots[whole.Name], rels
	c.inner(func() {
		kind := nodeVar
		if rels {
			kind = relVar
		}
		pr.eachSlot = c.bind(q.Variable.Value, kind)
		pr.each = c.boolean(condition)
		pr.eachVector = c.vector(condition, pr.each)
		pr.eachDeps = c.deps(condition)
	})
}

// whileWalking has the relationships of variable length of p test a condition on
// each of their elements as they go, so that no walk goes on behind one that
// fails. It tells whether nothing is left of the predicate.
func (p *pattern) whileWalking(pr *predicate) bool {
	if pr.each == nil || !p.isLocal(pr) {
		return false
	}
	for _, x := range p.rels {
		if pr.eachRel && x.walks() && (x.slot == pr.eachOf || x.relsTo == pr.eachOf) {
			x.require(pr.eachSlot, pr.each, pr.eachDeps, pr.text)
			return true
		}
	}
	for _, path := range p.paths {
		if path.slot != pr.eachOf {
			continue
		}
		for _, el := range path.elements {
			switch x, ok := el.(*patternRel); {
			case !ok || !x.walks():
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
func (p *pattern) isLocal(pr *predicate) bool {
	for s := range p.ownSlots() {
		if pr.eachDeps[s] {
			return false
		}
	}
	return true
}

// noteReads notes what a condition on the element in a slot reads besides.
func (x *patternRel) noteReads(slot int, deps map[int]bool) {
	if x.reads == nil {
		x.reads = map[int]bool{}
	}
	for s := range deps {
		x.reads[s] = x.reads[s] || s != slot
	}
}

// walks tells whether x is solved by walking along it.
func (x *patternRel) walks() bool {
	return x.variable && !x.bound && x.shortest == "" && x.repeat == nil && x.selection == nil
}

// require adds a condition on each relationship of x, which stands in a slot
// and besides reads what is solved before the pattern.
func (x *patternRel) require(slot int, test eval, deps map[int]bool, text string) {
	x.noteReads(slot, deps)
	first := x.test
	x.test = func(r *run, f frame, v graph.Value) (bool, error) {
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
	test eval
}

func (t elementTest) passes(r *run, f frame, v graph.Value) (bool, error) {
	f[t.slot] = v
	ok, err := t.test(r, f)
	return ok.IsTrue(), err
}

// stopsAt tests what must hold of each node that a walk along x comes to.
func (x *patternRel) stopsAt(r *run, f frame, n graph.NodeID) (bool, error) {
	for _, t := range x.stops {
		if ok, err := t.passes(r, f, graph.NodeRef(n)); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}
