package exec

import (
	"maps"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/graph"
)

// What the clauses after a MATCH do with its rows decides how much of each match has to be produced: a path that nobody
// reads is not built, and where duplicates make no difference, each end of a variable-length relationship comes once.

// compiledClause is what is known of a clause once it is compiled.
type compiledClause struct {
	pattern    *pattern       // of a MATCH
	slots      map[string]int // in scope after a MATCH
	projection *projection    // of WITH or RETURN
	volatile   bool           // it calls a function that differs from call to call
}

// isVolatile tells whether the function with this lower-case name gives random results.
func isVolatile(name string) bool {
	return strings.Contains(name, "rand") || strings.Contains(name, "uuid") || strings.Contains(name, "shuffle")
}

// demands tells each MATCH what the later clauses need. asSet says that the consumer of the query ignores duplicates.
func (c *compiler) demands(clauses []ast.Clause, compiled []compiledClause, asSet bool) {
	if c.stepwise {
		return
	}
	for i, cl := range compiled {
		p := cl.pattern
		if p == nil || p.repeatable {
			continue
		}
		end := min(len(clauses), i+1+lookahead)
		if p.needed == nil {
			p.needed = c.slotsRead(clauses[i+1:end], cl.slots)
		}
		merged, passed := c.duplicates(clauses[i+1:end], compiled[i+1:end])
		p.distinct = p.distinct || merged
		p.once = p.once || passed && asSet && end == len(clauses)
		p.simplify()
	}
}

// lookahead is how many clauses after a MATCH are examined, so that compiling stays linear in their number.
const lookahead = 16

// onlyReads tells whether a clause turns each row into rows, with no other effect.
func (c *compiler) onlyReads(cl ast.Clause) bool {
	switch cl := cl.(type) {
	case *ast.Match, *ast.Unwind, *ast.Filter, *ast.Let, *ast.With, *ast.Return, *ast.OrderByClause:
		return true
	case *ast.CallSubquery:
		return cl.Transactions == nil && !cl.ImportAll && !c.isUpdating(cl.Query)
	}
	return false
}

// slotsRead returns the slots that the clauses may read before a projection drops them; nil if that may be any.
func (c *compiler) slotsRead(clauses []ast.Clause, slots map[string]int) map[int]bool {
	for i, cl := range clauses {
		var proj *ast.Projection
		switch cl := cl.(type) {
		case *ast.With:
			proj = &cl.Projection
		case *ast.Return:
			proj = &cl.Projection
		}
		switch {
		case !c.onlyReads(cl), proj != nil && proj.Star && mergesRows(proj):
			return nil
		case proj == nil || proj.Star:
			continue
		}
		names, read := map[string]bool{}, map[int]bool{}
		partVariables(&ast.SingleQuery{Clauses: clauses[:i+1]}, names)
		for name := range names {
			if slot, ok := slots[name]; ok {
				read[slot] = true
			}
		}
		return read
	}
	return nil
}

// mergesRows tells whether a projection with a star may compare whole rows. Any item may be an aggregate.
func mergesRows(p *ast.Projection) bool {
	calls := func(e ast.Expr) bool { _, ok := e.(*ast.Call); return ok }
	return p.Distinct || p.GroupBy != nil ||
		slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool { return ast.Any(i.Expr, calls) })
}

// duplicates follows a repeated row through the clauses. It is either merged into the first by DISTINCT or by
// aggregates that ignore it, or passed through all of them, or else it makes a difference.
func (c *compiler) duplicates(clauses []ast.Clause, compiled []compiledClause) (merged, passed bool) {
	for i, cl := range clauses {
		p := compiled[i].projection
		switch {
		case !c.onlyReads(cl):
			return false, false
		case p != nil && p.groups:
			return !slices.ContainsFunc(p.aggs, (*aggregate).countsDuplicates), false
		case compiled[i].volatile:
			return false, false
		case p != nil && p.distinct:
			return true, false
		case p != nil && (p.skip != nil || p.limit != nil):
			return false, false
		}
	}
	return false, true
}

func (a *aggregate) countsDuplicates() bool { return !a.distinct && a.name != "min" && a.name != "max" }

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
	if call, ok := e.(*ast.Call); ok && len(call.Args) == 1 && lowerName(call) == function {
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
