package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// inlineCalls replaces each CALL subquery that only matches, filters and projects by its operators, so that they can
// join those around it.
func inlineCalls(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	scopes := st.Scopes(p)
	var out []logical.Operator
	for i, op := range p.Operators {
		if a, ok := op.(*logical.Apply); ok {
			if operators := inlined(st, a, scopes[i]); operators != nil {
				out = append(out, operators...)
				continue
			}
		}
		out = append(out, op)
	}
	return p.With(out)
}

// inlinedScopeMax bounds the variables that an inlined subquery passes on by name.
const inlinedScopeMax = 32

// inlined returns the operators that mean the same as a subquery in a scope, or nil.
func inlined(st *logical.Statement, a *logical.Apply, outer logical.Scope) []logical.Operator {
	body := a.Body.Branches[0]
	operators := body.Operators
	if a.Optional || a.Transactions != nil || a.Body.Next != nil || len(a.Body.Branches) > 1 || len(operators) < 2 ||
		len(operators) != len(body.Syntax.Clauses) || len(outer.Variables()) > inlinedScopeMax ||
		slices.ContainsFunc(a.Imports, func(v ast.Variable) bool { return !outer.Has(v.Name) }) {
		return nil
	}
	if x, ok := operators[0].(*logical.Project); ok && passesOn(st, x) && x.Where == nil && !a.Scoped {
		operators = operators[1:] // it imports
	}
	last, ok := operators[len(operators)-1].(*logical.Project)
	if !ok || !last.Returns || !last.RowWise() || last.Star {
		return nil
	}
	names := logical.Names{}
	for _, op := range operators {
		switch op.(type) {
		case *logical.Match, *logical.Filter, *logical.Unwind:
		default:
			ok = ok && op == logical.Operator(last)
		}
		names.AddOperator(op)
		logical.Expressions(op, func(e ast.Expr) { ok = ok && !ast.Any(e, logical.IsSearch) })
	}
	result := &logical.Project{Span: a.Span}
	for _, v := range outer.Variables() {
		ok = ok && (!names[v.Name] || body.Scope.Has(v.Name))
		if !v.Outer {
			result.Items = append(result.Items, ast.ReturnItem{Expr: &ast.Variable{Name: v.Name}})
		}
	}
	for _, item := range last.Items {
		ok = ok && !outer.Has(logical.Column(item, st.Source)) && (item.Alias != nil || isPassed(st, item))
	}
	if result.Items = append(result.Items, last.Items...); !ok {
		return nil
	}
	return append(slices.Clone(operators[:len(operators)-1]), result)
}
