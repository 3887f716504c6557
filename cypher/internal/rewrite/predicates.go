package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// pushPredicates moves each conjunct towards the start of its pipeline, into the Match or the subquery that binds its
// variables, where an index or a join can use it. Of one that may fail it moves a tentative copy.
func pushPredicates(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	w := &pusher{st: st, scopes: st.Scopes(p), operators: slices.Clone(p.Operators)}
	w.before = make([][]logical.Condition, len(p.Operators))
	for i, op := range p.Operators {
		switch op := op.(type) {
		case *logical.Filter:
			w.operators[i] = &logical.Filter{Span: op.Span, Where: w.pushAll(op.Where, i, unchanged)}
		case *logical.Match:
			m := *op
			if !m.Optional && m.Search == nil {
				m.Where = w.pushAll(m.Where, i, func(e ast.Expr) (ast.Expr, bool) { return e, !w.binds(i, e) })
			}
			m.Where = slices.Clip(m.Where) // push appends to it
			w.operators[i] = &m
		case *logical.Project:
			x := *op
			across := func(e ast.Expr) (ast.Expr, bool) { return w.acrossProject(i, op, e, true) }
			if where := logical.Conditions(x.Where); len(where) > 0 {
				if left := w.pushAll(where, i, across); len(left) < len(where) {
					x.Where = logical.Conjunction(left)
				}
			}
			w.operators[i] = &x
		}
	}
	var out []logical.Operator
	for i, op := range w.operators {
		if len(w.before[i]) > 0 {
			out = append(out, &logical.Filter{Span: op.At(), Where: w.before[i]})
		}
		if f, ok := op.(*logical.Filter); !ok || len(f.Where) > 0 {
			out = append(out, op)
		}
	}
	return p.With(out)
}

type pusher struct {
	st        *logical.Statement
	scopes    []logical.Scope
	operators []logical.Operator    // each Match before the one at hand is the pusher's own copy
	before    [][]logical.Condition // that have come to stand before each operator
}

func unchanged(e ast.Expr) (ast.Expr, bool) { return e, true }

// pushAll pushes the conditions of operator i, and returns those that must stay. leave gives the form that a condition
// has before that operator, if it has one.
func (w *pusher) pushAll(where []logical.Condition, i int, leave func(ast.Expr) (ast.Expr, bool)) []logical.Condition {
	return slices.DeleteFunc(slices.Clone(where), func(c logical.Condition) bool {
		if i == 0 || w.st.Volatile(c.Expr) {
			return false
		}
		e, ok := leave(c.Expr)
		return ok && w.push(e, i, c.Tentative)
	})
}

// push moves a condition that stands before operator at, and tells whether it is no longer needed there.
func (w *pusher) push(e ast.Expr, at int, tentative bool) bool {
	saves := false // it has passed something that takes work
	for first := max(0, at-lookahead); at > first; at-- {
		earlier, ok := w.across(at-1, e)
		if !ok {
			break
		}
		_, filters := w.operators[at-1].(*logical.Filter)
		x, projects := w.operators[at-1].(*logical.Project)
		e, saves = earlier, saves || !filters && (!projects || !x.RowWise())
	}
	c := condition(e, w.scopes[at], tentative)
	if c.Tentative && ast.Any(e, logical.IsSearch) {
		return false // too costly to evaluate twice
	}
	if at > 0 {
		switch op := w.operators[at-1].(type) {
		case *logical.Match:
			if w.joins(at-1, op, c) {
				op.Where, op.Optional = append(op.Where, c), false
				return c.Tentative == tentative
			}
		case *logical.Apply:
			if apply, exact := w.into(op, e, tentative); apply != nil {
				w.operators[at-1] = apply
				return exact
			}
		}
	}
	if saves {
		w.before[at] = append(w.before[at], c)
	}
	return saves && c.Tentative == tentative
}

// condition returns e as it may be tested early in a scope.
func condition(e ast.Expr, s logical.Scope, tentative bool) logical.Condition {
	return logical.Condition{Expr: e, Tentative: tentative || s.MayFailAsCondition(e)}
}

// across returns the form that a condition has before operator i; ok is false if it cannot stand there.
func (w *pusher) across(i int, e ast.Expr) (_ ast.Expr, ok bool) {
	if x, projects := w.operators[i].(*logical.Project); projects {
		return w.acrossProject(i, x, e, false)
	}
	return e, onlyReads(w.st, w.operators[i]) && !w.binds(i, e)
}

// onlyReads tells whether nothing but its rows shows that an operator has run. A procedure may act without writing.
func onlyReads(st *logical.Statement, op logical.Operator) bool {
	apply, applies := op.(*logical.Apply)
	return logical.KeepsOrder(op) && (!applies || !st.Volatile(&ast.Subquery{Query: apply.Query}))
}

// binds tells whether operator i binds a name that e mentions.
func (w *pusher) binds(i int, e ast.Expr) bool {
	for name := range logical.Mentions(e) {
		if w.scopes[i+1].Has(name) && !w.scopes[i].Has(name) {
			return true
		}
	}
	return false
}

// acrossProject is across for a projection. own says that e is part of its WHERE, which sees the variables before it.
func (w *pusher) acrossProject(i int, p *logical.Project, e ast.Expr, own bool) (_ ast.Expr, ok bool) {
	if p.Limits() || p.GroupBy != nil || ast.Any(e, logical.IsAggregate) {
		return nil, false
	}
	before, after := w.scopes[i], w.scopes[i+1]
	merges, readsKey := p.Distinct || p.Aggregates(), false
	values := map[string]ast.Expr{}
	for name := range logical.Mentions(e) {
		v, visible := after.Lookup(name)
		if !visible {
			if before.Has(name) && (!own || merges) {
				return nil, false
			}
			continue
		}
		// Merged rows are equal but may differ, as 1 and 1.0 do. Only a comparison is sure not to tell them apart.
		if merges && !v.Outer && !v.Kind.IsEntity() && !comparesVariables(e) {
			return nil, false
		}
		readsKey = readsKey || !v.Outer
		for _, item := range p.Items {
			if logical.Column(item, w.st.Source) == name && !logical.IsVariable(item.Expr, name) {
				values[name] = item.Expr
			}
		}
	}
	if merges && !readsKey {
		return nil, false
	}
	return w.substitute(e, values, after)
}

func comparesVariables(e ast.Expr) bool {
	return !ast.Any(e, func(x ast.Expr) bool {
		switch x := x.(type) {
		case *ast.Comparison, *ast.Variable, *ast.Literal, *ast.Parameter, *ast.List, *ast.IsNull:
			return false
		case *ast.Binary:
			return x.Op != ast.OpIn
		}
		return true
	})
}

// substitutedMax bounds the size of a condition into which items were substituted.
const substitutedMax = 32

// substitute replaces variables by the expressions that gave their values.
func (w *pusher) substitute(e ast.Expr, values map[string]ast.Expr, s logical.Scope) (_ ast.Expr, ok bool) {
	if len(values) == 0 {
		return e, true
	}
	for _, value := range values {
		if len(logical.Mentions(value)) == 0 || w.st.Volatile(value) {
			return nil, false
		}
	}
	if !isPlain(e) {
		return nil, false
	}
	e = s.Replace(e, func(x ast.Expr, _ logical.Scope) ast.Expr {
		if v, ok := x.(*ast.Variable); ok && values[v.Name] != nil {
			return values[v.Name]
		}
		return x
	})
	return e, isPlain(e)
}

// isPlain tells whether e is small, and made of operators and functions that bind no variable.
func isPlain(e ast.Expr) bool {
	size := 0
	return !ast.Any(e, func(x ast.Expr) bool {
		size++
		switch x := x.(type) {
		case *ast.LabelPredicate:
			return logical.IsDynamic(x.Labels)
		case *ast.Variable, *ast.Literal, *ast.Parameter, *ast.Property, *ast.Index, *ast.Unary, *ast.Binary,
			*ast.Comparison, *ast.IsNull, *ast.List, *ast.Call:
			return size > substitutedMax || logical.IsAggregate(x)
		}
		return true
	})
}

// joins tells whether a condition behind the Match at i means the same within it. An optional Match becomes a
// mandatory one if the condition drops the rows that it fills with nulls.
func (w *pusher) joins(i int, m *logical.Match, c logical.Condition) bool {
	if m.Search != nil || m.Optional && (c.Tentative || !w.rejectsNull(i, c.Expr)) {
		return false
	}
	for _, part := range m.Parts {
		if part.Shortest == "" {
			continue
		}
		elements := logical.Names{} // a condition on these would become part of the search
		elements.AddElements(part.PathPattern)
		for name := range logical.Mentions(c.Expr) {
			if v, _ := w.scopes[i+1].Lookup(name); elements[name] && v.Kind != logical.Node {
				return false
			}
		}
	}
	return true
}

// rejectsNull tells whether e cannot be true when the variables that operator i binds are null.
func (w *pusher) rejectsNull(i int, e ast.Expr) bool {
	null := func(e ast.Expr) bool {
		if p, ok := e.(*ast.Property); ok {
			e = p.Subject
		}
		_, variable := e.(*ast.Variable)
		return variable && w.binds(i, e)
	}
	switch e := e.(type) {
	case *ast.Comparison:
		return slices.ContainsFunc(e.Operands, null)
	case *ast.IsNull:
		return e.Not && null(e.Operand)
	case *ast.LabelPredicate:
		return null(e.Operand)
	case *ast.Binary:
		return ast.OpStartsWith <= e.Op && e.Op <= ast.OpIn && null(e.Left)
	}
	return false
}

// into returns the subquery with the condition at the end of each branch, or nil if it cannot stand there. exact tells
// that it is no longer needed outside.
func (w *pusher) into(a *logical.Apply, e ast.Expr, tentative bool) (_ *logical.Apply, exact bool) {
	if a.Optional || !logical.KeepsOrder(a) || a.Body.Next != nil || a.Body.Distinct || ast.Any(e, logical.IsSearch) {
		return nil, false
	}
	body, exact := &logical.Query{}, true
	for _, p := range a.Body.Branches {
		if len(p.Syntax.Clauses) == 0 {
			return nil, false
		}
		end := w.st.Scopes(p)[len(p.Operators)]
		for name := range logical.Mentions(e) {
			if !end.Has(name) {
				return nil, false
			}
		}
		c := condition(e, end, tentative)
		exact = exact && c.Tentative == tentative
		filter := &logical.Filter{Span: a.Span, Where: []logical.Condition{c}}
		body.Branches = append(body.Branches, p.With(append(slices.Clip(p.Operators), filter)))
	}
	return &logical.Apply{CallSubquery: a.CallSubquery, Body: body}, exact
}
