package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// dropProjections removes each WITH that only passes variables on, so that the operators around it are neighbours.
// Its WHERE becomes a Filter.
func dropProjections(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	scopes := st.Scopes(p)
	var reversed []logical.Operator
	for i, op := range slices.Backward(p.Operators) {
		x, ok := op.(*logical.Project)
		switch {
		case !ok || !passesOn(st, x) || !mayStayVisible(scopes[i], scopes[i+1], reversed):
			reversed = append(reversed, op)
		case x.Where != nil:
			reversed = append(reversed, &logical.Filter{Span: x.Span, Where: logical.Conditions(x.Where)})
		}
	}
	slices.Reverse(reversed)
	return p.With(reversed)
}

func passesOn(st *logical.Statement, p *logical.Project) bool {
	return !p.Returns && p.RowWise() && !slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool {
		return !logical.IsVariable(i.Expr, logical.Column(i, st.Source))
	})
}

// mayStayVisible tells whether the later operators, given last to first, ignore the variables that are in the scope
// before but not in the one after.
func mayStayVisible(before, after logical.Scope, later []logical.Operator) bool {
	var dropped []string
	for _, v := range before.Variables() {
		if after.Has(v.Name) {
			continue
		}
		if !v.Kind.IsEntity() {
			return false // it may be large, and a sort would keep it
		}
		dropped = append(dropped, v.Name)
	}
	if len(dropped) == 0 {
		return true
	}
	names := logical.Names{}
	for k, op := range slices.Backward(later) {
		names.AddOperator(op)
		x, projects := op.(*logical.Project)
		apply, applies := op.(*logical.Apply)
		if len(later)-k > lookahead || projects && x.Star || applies && apply.ImportsAll() ||
			slices.ContainsFunc(dropped, func(name string) bool { return names[name] }) {
			return false
		}
		if projects {
			break
		}
	}
	return true
}
