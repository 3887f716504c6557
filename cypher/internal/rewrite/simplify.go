package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// simplify gives expressions the spelling that indexes, hash tables and counting recognise.
func simplify(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	scopes, out := st.Scopes(p), slices.Clone(p.Operators)
	rule := simplifier{st}.rule
	for i, op := range out {
		before, after := scopes[i], scopes[i+1]
		conditions := func(where []logical.Condition) []logical.Condition {
			where = slices.Clone(where)
			for k := range where {
				where[k].Expr = after.Replace(where[k].Expr, rule)
			}
			return where
		}
		switch op := op.(type) {
		case *logical.Match:
			m := *op
			m.Where = conditions(m.Where)
			out[i] = &m
		case *logical.Filter:
			out[i] = &logical.Filter{Span: op.Span, Where: conditions(op.Where)}
		case *logical.Project:
			x, tail := *op, op.TailScope(before, after)
			x.Items, x.OrderBy, x.Where = slices.Clone(x.Items), slices.Clone(x.OrderBy), tail.Replace(x.Where, rule)
			for k := range x.Items {
				x.Items[k].Expr = before.Replace(x.Items[k].Expr, rule)
			}
			for k := range x.OrderBy {
				x.OrderBy[k].Expr = tail.Replace(x.OrderBy[k].Expr, rule)
			}
			out[i] = &x
		}
	}
	return p.With(out)
}

type simplifier struct{ st *logical.Statement }

func (r simplifier) rule(e ast.Expr, s logical.Scope) ast.Expr {
	switch e := e.(type) {
	case *ast.Index: // n['key'] is n.key
		if key, ok := e.Index.(*ast.Literal); ok && key.Value.Kind() == graph.KindString && s.KindOf(e.Subject).IsEntity() {
			return &ast.Property{Span: e.Span, Subject: e.Subject, Key: ast.Name{Span: key.Span, Value: key.Value.AsString()}}
		}
	case *ast.Quantifier:
		return r.membership(e, s)
	case *ast.Call:
		return r.size(e, s)
	case *ast.Comparison:
		return r.existence(e, s)
	}
	return e
}

// membership turns any(x IN list WHERE x = value) into value IN list, and none(…) into its negation.
func (r simplifier) membership(q *ast.Quantifier, s logical.Scope) ast.Expr {
	equality, ok := q.Predicate.(*ast.Comparison)
	if !ok || q.Kind != "any" && q.Kind != "none" || len(equality.Ops) != 1 || equality.Ops[0] != ast.OpEqual {
		return q
	}
	if call, ok := q.List.(*ast.Call); ok && logical.FunctionName(call) == "range" {
		return q // which a quantifier walks without making the list
	}
	for i, element := range equality.Operands {
		value := equality.Operands[1-i]
		if logical.IsVariable(element, q.Variable.Value) && !logical.Mentions(value)[q.Variable.Value] && !s.MayFail(value) {
			if q.Kind == "any" {
				return &ast.Binary{Span: q.Span, Op: ast.OpIn, Left: value, Right: q.List}
			}
			return &ast.Unary{Span: q.Span, Op: ast.OpNot, Operand: &ast.Binary{Op: ast.OpIn, Left: value, Right: q.List}}
		}
	}
	return q
}

// size turns size([pattern | value]) into COUNT { pattern }.
func (r simplifier) size(call *ast.Call, s logical.Scope) ast.Expr {
	if len(call.Args) != 1 || logical.FunctionName(call) != "size" {
		return call
	}
	list, ok := call.Args[0].(*ast.PatternComprehension)
	if !ok || list.Pattern.Shortest != "" {
		return call
	}
	path := *list.Pattern
	path.Variable = list.Variable
	if r.st.After(&logical.Match{Parts: []logical.Part{{PathPattern: &path}}}, s).MayFail(list.Projection) {
		return call
	}
	match := &ast.Match{Span: list.Span, Pattern: ast.Pattern{Parts: []*ast.PathPattern{&path}}, Where: list.Where}
	body := &ast.Query{Span: list.Span, Parts: []*ast.SingleQuery{{Span: list.Span, Clauses: []ast.Clause{match}}}}
	return r.subquery(&ast.Subquery{Span: call.Span, Kind: "COUNT", Query: body}, s)
}

// existence turns COUNT { … } > 0 into EXISTS { … }, and COUNT { … } = 0 into its negation.
func (r simplifier) existence(c *ast.Comparison, s logical.Scope) ast.Expr {
	count, counts := c.Operands[0].(*ast.Subquery)
	bound, literal := c.Operands[1].(*ast.Literal)
	if len(c.Ops) != 1 || !counts || count.Kind != "COUNT" || !literal || bound.Value.Kind() != graph.KindInt {
		return c
	}
	switch op, n := c.Ops[0], bound.Value.AsInt(); {
	case n == 0 && (op == ast.OpGreater || op == ast.OpNotEqual), n == 1 && op == ast.OpGreaterEqual:
		return r.subquery(&ast.Subquery{Span: c.Span, Kind: "EXISTS", Query: count.Query}, s)
	case n == 0 && (op == ast.OpEqual || op == ast.OpLessEqual), n == 1 && op == ast.OpLess:
		return &ast.Unary{Span: c.Span, Op: ast.OpNot, Operand: r.subquery(&ast.Subquery{Kind: "EXISTS", Query: count.Query}, s)}
	}
	return c
}

func (r simplifier) subquery(e *ast.Subquery, s logical.Scope) ast.Expr {
	r.st.Subquery(e, s)
	return e
}
