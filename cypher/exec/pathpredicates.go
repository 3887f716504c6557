package exec

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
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
func (p *pattern) splitPathPredicates() {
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

func (p *pattern) partsOf(pr predicate) (parts []predicate, ok bool) {
	if pr.each == nil {
		return nil, false
	}
	for _, x := range p.rels {
		if pr.eachRel && x.walks() && (x.slot == pr.eachOf || x.relsTo == pr.eachOf) {
			return []predicate{pr.along(x)}, true
		}
	}
	at := slices.IndexFunc(p.paths, func(b pathBinding) bool { return b.slot == pr.eachOf })
	if at < 0 {
		return nil, false
	}
	for _, el := range p.paths[at].elements {
		switch el := el.(type) {
		case *patternNode:
			if !pr.eachRel {
				parts = append(parts, pr.on(el.slot))
			}
		case *patternRel:
			switch {
			case el.variable && p.isLocal(&pr) && el.walks(): // whileWalking has handed it the condition
				el.noteReads(pr.eachSlot, pr.eachDeps)
			case el.variable:
				parts = append(parts, pr.along(el))
			case pr.eachRel:
				parts = append(parts, pr.on(el.slot))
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
		out.reads = append(out.reads, variableRead{slot: slot})
	}
	return out
}

// on returns the condition for the single node or relationship in a slot.
func (pr predicate) on(slot int) predicate {
	out := pr.part(slot)
	out.test = func(r *run, f frame) (graph.Value, error) {
		f[pr.eachSlot] = f[slot]
		return pr.each(r, f)
	}
	return out
}

// along returns the condition for the elements of a variable-length relationship.
func (pr predicate) along(x *patternRel) predicate {
	out := pr.part(x.slot, x.from.slot)
	out.walk = &walkCondition{slot: x.slot, rels: pr.eachRel, deps: pr.eachDeps, test: elementTest{pr.eachSlot, pr.each}}
	out.test = func(r *run, f frame) (graph.Value, error) {
		elements := f[x.slot].AsListOrNil()
		if !pr.eachRel {
			if slices.ContainsFunc(elements, func(v graph.Value) bool { return v.Kind() != graph.KindRel }) {
				return graph.False, nil // a list of an earlier clause, which will not match
			}
			path := &graph.Path{Nodes: []graph.Value{f[x.from.slot]}}
			if err := r.appendToPath(path, graph.List(elements)); err != nil {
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
func (b *builder) absorbing(x *patternRel) *patternRel {
	if !x.walks() {
		return x
	}
	for i, pr := range b.p.preds {
		w := pr.walk
		if w == nil || w.slot != x.slot || b.used[i] || !b.ready(b.have, w.deps) {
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
