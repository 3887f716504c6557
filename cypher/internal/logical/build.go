package logical

import (
	"maps"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/graph"
)

// CountedRow names the column of a subquery expression without RETURN, whose rows are only counted.
const CountedRow = " row"

// Build makes the plan of a bound query, with one operator for each clause. q may be nil, for a statement of which only
// expressions are evaluated.
func Build(q *ast.Query, source string, lib Library) *Statement {
	st := &Statement{Source: source, Library: lib, Subqueries: map[*ast.Subquery]*Query{}}
	if q != nil {
		st.Root = st.query(q, Pipeline{Top: true}, nil)
	}
	return st
}

// query builds a query whose branches begin as entry says. imports, if set, narrows the scope for each branch.
func (st *Statement) query(q *ast.Query, entry Pipeline, imports func(*ast.SingleQuery) Scope) *Query {
	out := &Query{Distinct: len(q.Distinct) > 0 && q.Distinct[0]}
	for _, part := range q.Parts {
		p := entry
		p.Top = entry.Top && q.Next == nil
		p.AsSet = q.Next == nil && (entry.AsSet || out.Distinct) && part.Braced == nil && part.Conditional == nil
		if imports != nil {
			p.Scope = imports(part)
		}
		out.Branches = append(out.Branches, st.pipeline(part, p))
	}
	if q.Next != nil {
		out.Next = st.query(q.Next, Pipeline{Scope: st.bindColumns(entry.Scope.outer(), out), Fed: true, Top: entry.Top}, nil)
	}
	return out
}

func (st *Statement) pipeline(part *ast.SingleQuery, p Pipeline) *Pipeline {
	entry := p
	p.Syntax = part
	switch {
	case part.Braced != nil:
		p.Operators = []Operator{&Block{part.Span, st.query(part.Braced, entry, nil)}}
	case part.Conditional != nil:
		op := &Conditional{Span: part.Span}
		entry.Fed = false
		for _, b := range part.Conditional {
			body := st.query(&ast.Query{Parts: []*ast.SingleQuery{b.Query}}, entry, nil)
			op.Cases = append(op.Cases, Case{b.Predicate, body})
		}
		p.Operators = []Operator{op}
		WalkOperator(op, p.Scope, p.Scope, st.noteSubquery)
	default:
		s := p.Scope
		for _, cl := range part.Clauses {
			if op := st.operator(cl, s); op != nil {
				after := st.After(op, s)
				WalkOperator(op, s, after, st.noteSubquery)
				p.Operators, s = append(p.Operators, op), after
			}
		}
	}
	return &p
}

func (st *Statement) noteSubquery(e ast.Expr, s Scope) {
	if sub, ok := e.(*ast.Subquery); ok {
		st.Subquery(sub, s)
	}
}

// Subquery returns the plan of a subquery expression, which it builds in the given scope if there is none yet.
func (st *Statement) Subquery(e *ast.Subquery, s Scope) *Query {
	if q := st.Subqueries[e]; q != nil {
		return q
	}
	q := st.query(e.Query, Pipeline{Scope: s.only(true, func(Variable) bool { return true }), AsSet: e.Kind == "EXISTS"}, nil)
	for _, p := range q.Branches {
		if n := len(p.Syntax.Clauses); n > 0 {
			if _, returns := p.Syntax.Clauses[n-1].(*ast.Return); !returns {
				one := ast.ReturnItem{Expr: &ast.Literal{Value: graph.Int(1)}, Alias: &ast.Name{Value: CountedRow}}
				row := &Project{Span: p.Syntax.Span, Projection: ast.Projection{Items: []ast.ReturnItem{one}}, Returns: true}
				p.Operators = append(p.Operators, row)
			}
		}
	}
	st.Subqueries[e] = q
	return q
}

// operator returns nil for USE.
func (st *Statement) operator(cl ast.Clause, s Scope) Operator {
	switch cl := cl.(type) {
	case *ast.Match:
		m := &Match{
			Span: cl.Span, Where: Conditions(cl.Where), Optional: cl.Optional, Repeatable: cl.Repeatable,
			Hints: cl.Hints, Search: cl.Search,
		}
		for _, path := range cl.Pattern.Parts {
			m.Parts = append(m.Parts, Part{PathPattern: path})
		}
		return m
	case *ast.With:
		return &Project{Span: cl.Span, Projection: cl.Projection}
	case *ast.Return:
		return &Project{Span: cl.Span, Projection: cl.Projection, Returns: true}
	case *ast.OrderByClause:
		return &Project{Span: cl.Span, Projection: ast.Projection{Star: true, OrderBy: cl.OrderBy, Skip: cl.Skip, Limit: cl.Limit}}
	case *ast.Let:
		return &Project{Span: cl.Span, Projection: ast.Projection{Star: true, Items: cl.Items}}
	case *ast.Filter:
		return &Filter{cl.Span, Conditions(cl.Where)}
	case *ast.Unwind:
		return &Unwind{cl}
	case *ast.LoadCSV:
		return &LoadCSV{cl}
	case *ast.CallProcedure:
		return &Call{cl, st.Library.Procedure(strings.ToLower(cl.Name.Value))}
	case *ast.CallSubquery:
		return &Apply{cl, st.callBody(cl, s)}
	case *ast.Foreach:
		inner := s.with(Variable{Name: cl.Variable.Value, Kind: s.elementKind(cl.List)})
		return &Foreach{cl, st.pipeline(&ast.SingleQuery{Span: cl.Span, Clauses: cl.Clauses}, Pipeline{Scope: inner})}
	case *ast.Finish:
		return &Finish{cl.Span}
	case *ast.Use:
		return nil
	}
	return &Update{cl}
}

func (st *Statement) callBody(cl *ast.CallSubquery, s Scope) *Query {
	if cl.Scoped {
		imported := s.only(true, func(v Variable) bool {
			return cl.ImportAll || slices.ContainsFunc(cl.Imports, func(i ast.Variable) bool { return i.Name == v.Name })
		})
		return st.query(cl.Query, Pipeline{Scope: imported}, nil)
	}
	return st.query(cl.Query, Pipeline{}, func(part *ast.SingleQuery) Scope {
		with := importingWith(part)
		return s.only(false, func(v Variable) bool {
			return with != nil &&
				(with.Star || slices.ContainsFunc(with.Items, func(i ast.ReturnItem) bool { return IsVariable(i.Expr, v.Name) }))
		})
	})
}

// importingWith returns the WITH that begins a branch of a CALL without a scope clause, or nil.
func importingWith(part *ast.SingleQuery) *ast.With {
	for _, cl := range part.Clauses {
		if _, use := cl.(*ast.Use); !use {
			with, _ := cl.(*ast.With)
			return with
		}
	}
	return nil
}

// ImportsAll tells whether the subquery sees every variable around it.
func (a *Apply) ImportsAll() bool {
	return a.ImportAll || !a.Scoped && slices.ContainsFunc(a.Query.Parts, func(part *ast.SingleQuery) bool {
		with := importingWith(part)
		return with != nil && with.Star
	})
}

// Transform returns the statement with each pipeline replaced by what f makes of it. A pipeline comes before those
// within it. f gets the new statement, to which it may add subqueries.
func (st *Statement) Transform(f func(*Statement, *Pipeline) *Pipeline) *Statement {
	out := *st
	out.Subqueries = maps.Clone(st.Subqueries)
	t := transformer{&out, f, map[*ast.Subquery]bool{}}
	out.Root = t.query(st.Root)
	return &out
}

type transformer struct {
	st   *Statement
	f    func(*Statement, *Pipeline) *Pipeline
	done map[*ast.Subquery]bool
}

func (t transformer) query(q *Query) *Query {
	if q == nil {
		return nil
	}
	out := &Query{Distinct: q.Distinct}
	for _, p := range q.Branches {
		out.Branches = append(out.Branches, t.pipeline(p))
	}
	out.Next = t.query(q.Next)
	return out
}

func (t transformer) pipeline(p *Pipeline) *Pipeline {
	p = t.f(t.st, p)
	operators := slices.Clone(p.Operators)
	for i, op := range operators {
		switch op := op.(type) {
		case *Apply:
			operators[i] = &Apply{op.CallSubquery, t.query(op.Body)}
		case *Block:
			operators[i] = &Block{op.Span, t.query(op.Body)}
		case *Foreach:
			operators[i] = &Foreach{op.Foreach, t.pipeline(op.Body)}
		case *Conditional:
			cases := slices.Clone(op.Cases)
			for k := range cases {
				cases[k].Body = t.query(cases[k].Body)
			}
			operators[i] = &Conditional{op.Span, cases}
		}
		for _, sub := range t.st.subqueriesOf(op) {
			if !t.done[sub] {
				t.done[sub], t.st.Subqueries[sub] = true, t.query(t.st.Subqueries[sub])
			}
		}
	}
	return p.With(operators)
}

// subqueriesOf returns the subquery expressions of an operator, without those within them.
func (st *Statement) subqueriesOf(op Operator) (found []*ast.Subquery) {
	if len(st.Subqueries) == 0 {
		return nil
	}
	var visit func(ast.Expr)
	visit = func(e ast.Expr) {
		if sub, ok := e.(*ast.Subquery); ok {
			found = append(found, sub)
		} else if p := patternOf(e); p != nil {
			p.Expressions(visit)
		}
		ast.Children(e, visit)
	}
	Expressions(op, visit)
	return found
}
