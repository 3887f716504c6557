package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// pushLimits sorts, matches optional patterns and computes costly columns only for the rows that ORDER BY, SKIP and LIMIT
// leave.
func pushLimits(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	var out []logical.Operator
	for _, op := range limitBeforeOptional(st, p.With(limitSorts(p.Operators))) {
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

// limitSorts moves SKIP and LIMIT into the projection before them where that sorts, so that it keeps only the first rows.
func limitSorts(operators []logical.Operator) []logical.Operator {
	out := slices.Clone(operators)
	for i := 1; i < len(out); i++ {
		sorts, ok := out[i-1].(*logical.Project)
		x, projects := out[i].(*logical.Project)
		if ok && projects && len(sorts.OrderBy) > 0 && !sorts.Limits() && sorts.Where == nil && x.Limit != nil &&
			len(x.OrderBy) == 0 && !x.Distinct && !x.Aggregates() {
			a, b := *sorts, *x
			a.Skip, a.Limit, b.Skip, b.Limit = x.Skip, x.Limit, nil, nil
			out[i-1], out[i] = &a, &b
		}
	}
	return out
}

// limitBeforeOptional repeats ORDER BY and LIMIT before the optional patterns that they follow, if the keys do not read
// these. Each row gives at least one, so the first rows behind them come from the first rows before them.
func limitBeforeOptional(st *logical.Statement, p *logical.Pipeline) (out []logical.Operator) {
	scopes, optional := st.Scopes(p), 0
	for i, op := range p.Operators {
		x, ok := op.(*logical.Project)
		if ok && optional > 0 && x.Limit != nil && x.Skip == nil && !st.Volatile(x.Limit) && !x.Distinct && !x.Aggregates() {
			order, keys := orderBefore(st, x), logical.Names{}
			for _, key := range order {
				keys.Add(key.Expr)
			}
			for name := range keys {
				ok = ok && scopes[i-optional].Has(name)
			}
			if ok && len(keys) > 0 {
				top := &logical.Project{Span: x.Span, Projection: ast.Projection{Star: true, OrderBy: order, Limit: x.Limit}}
				out = slices.Insert(out, len(out)-optional, logical.Operator(top))
			}
		}
		if optional++; !isOptional(op) {
			optional = 0
		}
		out = append(out, op)
	}
	return out
}

func isOptional(op logical.Operator) bool {
	m, ok := op.(*logical.Match)
	return ok && m.Optional
}

// orderBefore returns the keys of a projection in terms of the variables before it; nil if they have no plain form there.
func orderBefore(st *logical.Statement, x *logical.Project) []ast.SortItem {
	order := slices.Clone(x.OrderBy)
	for k, key := range order {
		names := logical.Mentions(key.Expr)
		for _, item := range x.Items {
			switch name := logical.Column(item, st.Source); {
			case logical.IsVariable(item.Expr, name):
			case logical.IsVariable(key.Expr, name):
				order[k].Expr = item.Expr
			case names[name]:
				return nil
			}
		}
		if e := order[k].Expr; !isPlain(e) || st.Volatile(e) {
			return nil
		}
	}
	return order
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
	order := orderBefore(st, x)
	if len(order) < len(x.OrderBy) {
		return nil, nil
	}
	for _, key := range order { // in the first projection it sees more variables, and stands for an item with the same text
		if slices.ContainsFunc(first.Items, func(i ast.ReturnItem) bool { return !isPassed(st, i) && occurs(st, i, key.Expr) }) {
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
