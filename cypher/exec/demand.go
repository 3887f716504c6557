package exec

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// What the clauses after a MATCH do with its rows decides how much of each match has to be produced: a path that nobody
// reads is not built, and where duplicates make no difference, each end of a variable-length relationship comes once.

// require tells the pattern what is needed of its rows. slots are those in scope behind it.
func (p *pattern) require(d logical.Demand, slots map[string]int) {
	if p.whole = !d.Partial; p.repeatable {
		return
	}
	p.distinct, p.once = d.Distinct, d.AsSet
	if d.Variables == nil {
		return
	}
	p.needed, p.weighable, p.counting = map[int]bool{}, d.Weighted, d.Weighted
	for name := range d.Variables {
		if slot, ok := slots[name]; ok {
			p.needed[slot], p.reads = true, append(p.reads, variableRead{slot: slot})
		}
	}
}

// leastLengths finds the calls min(length(path)) and min(size(relationships)) on variables of the pattern, and returns
// them with the slots that they measure.
func (p *pattern) leastLengths(proj *ast.Projection, out *projection) map[*ast.Call]int {
	calls := map[*ast.Call]int{}
	proj.Expressions(func(e ast.Expr) {
		ast.Any(e, func(e ast.Expr) bool {
			v := measured(e)
			if v == nil || slices.Contains(out.names, v.Name) {
				return false
			}
			slot, ok := out.before.slots[v.Name]
			if ok && (slices.ContainsFunc(p.paths, func(b pathBinding) bool { return b.slot == slot && b.plain() }) ||
				slices.ContainsFunc(p.rels, func(x *patternRel) bool { return x.slot == slot && x.walks() })) {
				calls[e.(*ast.Call)] = slot
			}
			return false
		})
	})
	return calls
}

// measured returns v of min(length(v)), min(size(v)) or min(size(relationships(v))); nil for anything else.
func measured(e ast.Expr) *ast.Variable {
	inner := argumentOf(e, "min")
	of := argumentOf(inner, "length")
	if of == nil {
		of = argumentOf(inner, "size")
		if path := argumentOf(of, "relationships"); path != nil {
			of = path
		}
	}
	v, _ := of.(*ast.Variable)
	return v
}

// argumentOf returns the only argument of a call of the named function; nil if e is none.
func argumentOf(e ast.Expr, function string) ast.Expr {
	if call, ok := e.(*ast.Call); ok && len(call.Args) == 1 && logical.FunctionName(call) == function {
		return call.Args[0]
	}
	return nil
}

// measure makes the aggregates accept a length in place of a path or list, so that the pattern may give just that.
func (p *pattern) measure(calls map[*ast.Call]int, out *projection) {
	p.measured = map[int]bool{}
	for _, a := range out.aggs {
		if slot, ok := calls[a.call]; ok {
			p.measured[slot] = true
			a.arg = func(_ *run, f frame) (graph.Value, error) { return lengthOf(f[slot]), nil }
			a.vector = rowByRow(a.arg)
		}
	}
}

// lengthOf returns the number of relationships that a slot stands for.
func lengthOf(v graph.Value) graph.Value {
	switch v.Kind() {
	case graph.KindPath:
		return graph.Int(int64(len(v.AsPath().Rels)))
	case graph.KindList:
		return graph.Int(int64(len(v.AsList())))
	case graph.KindRel:
		return graph.Int(1)
	}
	return v // the length itself, or null
}

// plain tells whether the path has no part that is searched for.
func (b pathBinding) plain() bool {
	return !slices.ContainsFunc(b.elements, func(el any) bool {
		x, ok := el.(*patternRel)
		return ok && (x.shortest != "" || x.selection != nil)
	})
}

// buildLength puts the length of the path into its slot.
func (b pathBinding) buildLength(_ *run, next push) push {
	return func(f frame) error {
		n := int64(0)
		for _, el := range b.elements {
			if x, ok := el.(*patternRel); ok {
				n += lengthOf(f[x.slot]).AsInt()
			}
		}
		f[b.slot] = graph.Int(n)
		return next(f)
	}
}

// lengthMatters tells whether the least length of x is asked for.
func (p *pattern) lengthMatters(x *patternRel) bool {
	return p.measured[x.slot] || slices.ContainsFunc(p.lengths, func(b pathBinding) bool { return b.has(x) })
}

// has tells whether x, or what it is a copy of, is part of the path.
func (b pathBinding) has(x *patternRel) bool {
	return slices.ContainsFunc(b.elements, func(el any) bool {
		other, ok := el.(*patternRel)
		return ok && other.slot == x.slot
	})
}

// simplify splits conditions on whole paths into conditions on their elements, and then drops the paths and group
// variables that nothing reads.
func (p *pattern) simplify() {
	if slices.ContainsFunc(p.rels, func(x *patternRel) bool { return x.shortest != "" || x.selection != nil }) {
		return
	}
	p.splitPathPredicates()
	if p.needed == nil {
		return
	}
	read := maps.Clone(p.needed)
	p.conditionReads(read)
	var built []pathBinding
	for _, b := range p.paths {
		if read[b.slot] {
			built = append(built, b)
		} else if p.measured[b.slot] {
			p.lengths = append(p.lengths, b)
		}
	}
	p.paths = built
	for _, x := range p.rels {
		for _, slot := range []*int{&x.nodesFrom, &x.nodesTo, &x.relsTo} {
			if *slot >= 0 && !read[*slot] {
				*slot = -1
			}
		}
		if x.repeat != nil && !slices.ContainsFunc(x.repeat.groups, func(g groupVariable) bool { return read[g.group] }) {
			x.repeat.groups = nil
		}
	}
}

// conditionReads adds the slots that the conditions of the pattern read.
func (p *pattern) conditionReads(into map[int]bool) {
	add := func(slots map[int]bool) {
		for slot := range slots {
			into[slot] = true
		}
	}
	for _, pr := range p.preds {
		add(pr.deps)
	}
	for _, n := range p.nodes {
		for _, e := range n.props {
			add(e.deps)
		}
	}
	for _, x := range p.rels {
		add(x.reads)
		for _, e := range x.props {
			add(e.deps)
		}
		if x.repeat != nil {
			x.repeat.inner.conditionReads(into)
		}
	}
}
