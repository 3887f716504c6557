package fragment

import "graticule/cypher/ast"

// visitor sees every clause, expression and pattern variable below a part of a query. Fields may be nil.
type visitor struct {
	// clause and expr return false to skip what is below their argument.
	clause  func(ast.Clause) bool
	expr    func(ast.Expr) bool
	element func(name string)
}

func (v visitor) query(q *ast.Query) {
	for ; q != nil; q = q.Next {
		for _, part := range q.Parts {
			v.part(part)
		}
	}
}

func (v visitor) part(part *ast.SingleQuery) {
	v.query(part.Braced)
	for _, branch := range part.Conditional {
		v.expression(branch.Predicate)
		v.part(branch.Query)
	}
	v.clauses(part.Clauses)
}

func (v visitor) clauses(clauses []ast.Clause) {
	for _, cl := range clauses {
		if v.clause != nil && !v.clause(cl) {
			continue
		}
		ast.Expressions(cl, v.expression)
		switch cl := cl.(type) {
		case *ast.Match:
			v.elements(cl.Pattern.Parts...)
		case *ast.Create:
			v.elements(cl.Pattern.Parts...)
		case *ast.Merge:
			v.elements(cl.Path)
		case *ast.Foreach:
			v.clauses(cl.Clauses)
		case *ast.CallSubquery:
			for i := range cl.Imports {
				v.expression(&cl.Imports[i])
			}
			v.query(cl.Query)
		}
	}
}

func (v visitor) expression(e ast.Expr) {
	if e == nil || v.expr != nil && !v.expr(e) {
		return
	}
	switch e := e.(type) {
	case *ast.Subquery:
		v.query(e.Query)
	case *ast.PatternExpr:
		v.elements(e.Pattern)
		e.Pattern.Expressions(v.expression)
	case *ast.PatternComprehension:
		v.elements(e.Pattern)
		e.Pattern.Expressions(v.expression)
	}
	ast.Children(e, v.expression)
}

func (v visitor) elements(paths ...*ast.PathPattern) {
	for _, path := range paths {
		for _, el := range path.Elements {
			var name *ast.Name
			switch el := el.(type) {
			case *ast.NodePattern:
				name = el.Variable
			case *ast.RelPattern:
				name = el.Variable
			case *ast.QuantifiedPath:
				v.elements(el.Path)
			}
			if name != nil && v.element != nil {
				v.element(name.Value)
			}
		}
	}
}
