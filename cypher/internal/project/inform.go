package project

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
)

// Inform tells the pattern of the MATCH right before a projection what the
// projection needs of it.
func (c *Compiler) Inform(p *match.Pattern, optional bool, proj *ast.Projection, out *Projection) {
	if p.Needed == nil || proj.Star || proj.GroupBy != nil {
		return
	}
	own := p.OwnSlots()
	counting := len(out.Aggs) > 0
	// count(v) of an entity of the pattern is count(*), or for an optional pattern asks only whether it has matched.
	counted := map[*ast.Call]bool{}
	for _, a := range out.Aggs {
		switch {
		case a.Star:
		case a.Name == "count" && !a.Distinct && a.Variable != nil && own[out.before.Slots[a.Variable.Name]] &&
			(eval.IsEntity(out.before.Kinds[a.Variable.Name]) || out.before.Kinds[a.Variable.Name] == eval.PathVar):
			counted[a.Call] = true
		default:
			counting = false
		}
	}
	if len(out.Names) == 1 && out.Names[0] == logical.CountedRow {
		counting = true
	}
	if counting {
		for _, a := range out.Aggs {
			a.Star = a.Star || !optional
		}
	} else {
		counted = nil
	}
	if p.Distinct && len(out.Aggs) > 0 {
		lengths := leastLengths(p, proj, out)
		measureLengths(p, lengths, out)
		counted = map[*ast.Call]bool{}
		for call := range lengths {
			counted[call] = true
		}
	}
	p.Reads = nil
	read := func(e ast.Expr) { p.Reads = append(p.Reads, match.ReadsOf(e, out.before.Slots, counted)...) }
	for _, i := range proj.Items {
		read(i.Expr)
	}
	for _, o := range proj.OrderBy {
		read(o.Expr)
	}
	read(proj.Where)
	p.Needed = map[int]bool{}
	for _, x := range p.Reads {
		p.Needed[x.Slot] = true
	}
	p.Computes = len(out.Aggs) > 0 && !counting
	p.Counting, p.Weighable = p.Counting || counting, p.Weighable && !c.Serial
}

// leastLengths finds the calls min(length(path)) and min(size(relationships)) on variables of the pattern, and returns
// them with the slots that they measure.
func leastLengths(p *match.Pattern, proj *ast.Projection, out *Projection) map[*ast.Call]int {
	calls := map[*ast.Call]int{}
	proj.Expressions(func(e ast.Expr) {
		ast.Any(e, func(e ast.Expr) bool {
			v := measured(e)
			if v == nil || slices.Contains(out.Names, v.Name) {
				return false
			}
			slot, ok := out.before.Slots[v.Name]
			if ok && (slices.ContainsFunc(p.Paths, func(b match.PathBinding) bool { return b.Slot == slot && b.Plain() }) ||
				slices.ContainsFunc(p.Rels, func(x *match.Rel) bool { return x.Slot == slot && x.Walks() })) {
				calls[e.(*ast.Call)] = slot
			}
			return false
		})
	})
	return calls
}

// measured returns v of min(length(v)), min(size(v)) or min(size(relationships(v))); nil for anything else.
func measured(e ast.Expr) *ast.Variable {
	inner := match.ArgumentOf(e, "min")
	of := match.ArgumentOf(inner, "length")
	if of == nil {
		of = match.ArgumentOf(inner, "size")
		if path := match.ArgumentOf(of, "relationships"); path != nil {
			of = path
		}
	}
	v, _ := of.(*ast.Variable)
	return v
}

// measureLengths makes the aggregates accept a length in place of a path or list, so that the pattern may give just that.
func measureLengths(p *match.Pattern, calls map[*ast.Call]int, out *Projection) {
	p.Measured = map[int]bool{}
	for _, a := range out.Aggs {
		if slot, ok := calls[a.Call]; ok {
			p.Measured[slot] = true
			a.Arg = func(_ *eval.Run, f eval.Frame) (graph.Value, error) { return match.LengthOf(f[slot]), nil }
			a.Vector = eval.RowByRow(a.Arg)
		}
	}
}
