package match

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// What the clauses after a MATCH do with its rows decides how much of each match has to be produced: a path that nobody
// reads is not built, and where duplicates make no difference, each end of a variable-length relationship comes once.

// Require tells the pattern what is needed of its rows. slots are those in scope behind it.
func (p *Pattern) Require(d logical.Demand, slots map[string]int) {
	if p.whole = !d.Partial; p.Repeatable {
		return
	}
	p.Distinct, p.Once = d.Distinct, d.AsSet
	if d.Variables == nil {
		return
	}
	p.Needed, p.Weighable, p.Counting = map[int]bool{}, d.Weighted, d.Weighted
	for name := range d.Variables {
		if slot, ok := slots[name]; ok {
			p.Needed[slot], p.Reads = true, append(p.Reads, variableRead{Slot: slot})
		}
	}
}

// ArgumentOf returns the only argument of a call of the named function; nil if e is none.
func ArgumentOf(e ast.Expr, function string) ast.Expr {
	if call, ok := e.(*ast.Call); ok && len(call.Args) == 1 && logical.FunctionName(call) == function {
		return call.Args[0]
	}
	return nil
}

// LengthOf returns the number of relationships that a slot stands for.
func LengthOf(v graph.Value) graph.Value {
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

// Plain tells whether the path has no part that is searched for.
func (b PathBinding) Plain() bool {
	return !slices.ContainsFunc(b.Elements, func(el any) bool {
		x, ok := el.(*Rel)
		return ok && (x.shortest != "" || x.selection != nil)
	})
}

// buildLength puts the length of the path into its slot.
func (b PathBinding) buildLength(_ *eval.Run, next eval.Push) eval.Push {
	return func(f eval.Frame) error {
		n := int64(0)
		for _, el := range b.Elements {
			if x, ok := el.(*Rel); ok {
				n += LengthOf(f[x.Slot]).AsInt()
			}
		}
		f[b.Slot] = graph.Int(n)
		return next(f)
	}
}

// lengthMatters tells whether the least length of x is asked for.
func (p *Pattern) lengthMatters(x *Rel) bool {
	return p.Measured[x.Slot] || slices.ContainsFunc(p.lengths, func(b PathBinding) bool { return b.has(x) })
}

// has tells whether x, or what it is a copy of, is part of the path.
func (b PathBinding) has(x *Rel) bool {
	return slices.ContainsFunc(b.Elements, func(el any) bool {
		other, ok := el.(*Rel)
		return ok && other.Slot == x.Slot
	})
}

// Simplify splits conditions on whole paths into conditions on their elements, and then drops the paths and group
// variables that nothing reads.
func (p *Pattern) Simplify() {
	if slices.ContainsFunc(p.Rels, func(x *Rel) bool { return x.shortest != "" || x.selection != nil }) {
		return
	}
	p.splitPathPredicates()
	if p.Needed == nil {
		return
	}
	read := maps.Clone(p.Needed)
	p.conditionReads(read)
	var built []PathBinding
	for _, b := range p.Paths {
		if read[b.Slot] {
			built = append(built, b)
		} else if p.Measured[b.Slot] {
			p.lengths = append(p.lengths, b)
		}
	}
	p.Paths = built
	for _, x := range p.Rels {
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
func (p *Pattern) conditionReads(into map[int]bool) {
	add := func(slots map[int]bool) {
		for slot := range slots {
			into[slot] = true
		}
	}
	for _, pr := range p.preds {
		add(pr.deps)
	}
	for _, n := range p.Nodes {
		for _, e := range n.Props {
			add(e.deps)
		}
	}
	for _, x := range p.Rels {
		add(x.reads)
		for _, e := range x.Props {
			add(e.deps)
		}
		if x.repeat != nil {
			x.repeat.inner.conditionReads(into)
		}
	}
}
