package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// pushLimits computes costly columns only for the rows that ORDER BY, SKIP and LIMIT leave.
func pushLimits(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	var out []logical.Operator
	for _, op := range p.Operators {
		x, ok := op.(*logical.Project)
		if !ok || !x.Limits() || x.Distinct || x.Aggregates() {
			out = append(out, op)
			continue
		}
		var behind []logical.Operator
		for len(behind) < lookahead && len(out) > 0 {
			earlier, rest := hoistLimit(st, out[len(out)-1], x)
			if earlier == nil {
				break
			}
			out, x, behind = out[:len(out)-1], earlier, append(behind, rest)
		}
		slices.Reverse(behind)
		out = append(append(out, splitAtLimit(st, x)...), behind...)
	}
	return p.With(out)
}

// costly tells whether an item takes much longer than sorting its row.
func costly(i ast.ReturnItem) bool {
	return ast.Any(i.Expr, func(e ast.Expr) bool {
		switch e.(type) {
		case *ast.ListComprehension, *ast.Reduce, *ast.Quantifier, *ast.MapProjection:
			return true
		}
		return logical.IsSearch(e)
	})
}

// hoistLimit moves the order and the limits of x into the projection before it, if that has costly columns. It returns
// both as they are then, or nil.
func hoistLimit(st *logical.Statement, before logical.Operator, x *logical.Project) (earlier, rest *logical.Project) {
	first, ok := before.(*logical.Project)
	if !ok || !first.RowWise() || first.Where != nil || !slices.ContainsFunc(first.Items, costly) {
		return nil, nil
	}
	order := slices.Clone(x.OrderBy)
	for k, key := range order {
		names := logical.Mentions(key.Expr)
		for _, item := range x.Items {
			switch name := logical.Column(item, st.Source); {
			case logical.IsVariable(item.Expr, name):
			case logical.IsVariable(key.Expr, name):
				order[k].Expr = item.Expr
			case names[name]:
				return nil, nil
			}
		}
		// In the first projection a key sees more variables, and stands for an item with the same text.
		repeats := func(i ast.ReturnItem) bool { return !isPassed(st, i) && occurs(st, i, order[k].Expr) }
		if e := order[k].Expr; !isPlain(e) || st.Volatile(e) || slices.ContainsFunc(first.Items, repeats) {
			return nil, nil
		}
	}
	a, b := *first, *x
	a.OrderBy, a.Skip, a.Limit = order, x.Skip, x.Limit
	b.OrderBy, b.Skip, b.Limit = nil, nil, nil
	return &a, &b
}

func isPassed(st *logical.Statement, i ast.ReturnItem) bool {
	return logical.IsVariable(i.Expr, logical.Column(i, st.Source))
}

// occurs tells whether the text of an item stands within e.
func occurs(st *logical.Statement, i ast.ReturnItem, e ast.Expr) bool {
	text := i.Text(st.Source)
	return ast.Any(e, func(x ast.Expr) bool { return x.At().Text(st.Source) == text })
}

// splitAtLimit makes two projections of x where it has costly columns that it does not sort by: one that sorts and
// limits, and one that computes these.
func splitAtLimit(st *logical.Statement, x *logical.Project) []logical.Operator {
	whole := []logical.Operator{x}
	keys := logical.Names{}
	for _, key := range x.OrderBy {
		keys.Add(key.Expr)
	}
	first := &logical.Project{Span: x.Span, Projection: ast.Projection{Star: true, OrderBy: x.OrderBy, Skip: x.Skip, Limit: x.Limit}}
	second := *x
	second.Items, second.OrderBy, second.Skip, second.Limit = slices.Clone(x.Items), nil, nil, nil
	saves, late := false, logical.Names{}
	for k, item := range x.Items {
		name := logical.Column(item, st.Source)
		sorts := keys[name] || slices.ContainsFunc(x.OrderBy, func(key ast.SortItem) bool { return occurs(st, item, key.Expr) })
		switch {
		case isPassed(st, item):
		case sorts:
			item.Alias = &ast.Name{Value: name}
			first.Items = append(first.Items, item)
			second.Items[k] = ast.ReturnItem{Expr: &ast.Variable{Name: name}, Alias: &ast.Name{Value: name}}
		default:
			saves = saves || costly(item)
			late.Add(item.Expr)
		}
	}
	hides := func(i ast.ReturnItem) bool { return late[logical.Column(i, st.Source)] }
	if !saves || slices.ContainsFunc(first.Items, hides) {
		return whole
	}
	return []logical.Operator{first, &second}
}
