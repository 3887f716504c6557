package logical

import (
	"cmp"
	"slices"

	"graticule/cypher/ast"
)

// Names is a set of variable names.
type Names map[string]bool

// Mentions returns the names by which an expression depends on its scope: the variables that it reads, and all names
// within its patterns and subqueries, whose meaning depends on whether they are bound outside.
func Mentions(e ast.Expr) Names {
	names := Names{}
	names.Add(e)
	return names
}

// Add adds the names that an expression mentions. e may be nil.
func (n Names) Add(e ast.Expr) {
	switch e := e.(type) {
	case nil:
	case *ast.Variable:
		n[e.Name] = true
	case *ast.ListComprehension:
		n.Add(e.List)
		n.addBut([]string{e.Variable.Value}, e.Where, e.Projection)
	case *ast.Quantifier:
		n.Add(e.List)
		n.addBut([]string{e.Variable.Value}, e.Predicate)
	case *ast.Reduce:
		n.Add(e.Init)
		n.Add(e.List)
		n.addBut([]string{e.Variable.Value, e.Accumulator.Value}, e.Expression, e.AllPredicate)
	case *ast.PatternExpr:
		n.AddElements(e.Pattern)
		e.Pattern.Expressions(n.Add)
	case *ast.PatternComprehension:
		n.addName(e.Variable)
		n.AddElements(e.Pattern)
		e.Pattern.Expressions(n.Add)
		ast.Children(e, n.Add)
	case *ast.Subquery:
		eachClause(e.Query, n.addClause, n.Add)
	default:
		ast.Children(e, n.Add)
	}
}

func (n Names) addBut(local []string, operands ...ast.Expr) {
	for _, e := range operands {
		for name := range Mentions(e) {
			if !slices.Contains(local, name) {
				n[name] = true
			}
		}
	}
}

func (n Names) addName(name *ast.Name) {
	if name != nil {
		n[name.Value] = true
	}
}

// AddElements adds the variables of a path and of its elements.
func (n Names) AddElements(p *ast.PathPattern) {
	n.addName(p.Variable)
	for _, el := range p.Elements {
		switch el := el.(type) {
		case *ast.NodePattern:
			n.addName(el.Variable)
		case *ast.RelPattern:
			n.addName(el.Variable)
		case *ast.QuantifiedPath:
			n.AddElements(el.Path)
		}
	}
}

// addClause adds the names that a clause declares or imports.
func (n Names) addClause(cl ast.Clause) {
	aliases := func(items []ast.ReturnItem) {
		for _, i := range items {
			n.addName(i.Alias)
		}
	}
	for _, path := range updatedPaths(cl) {
		n.AddElements(path)
	}
	switch cl := cl.(type) {
	case *ast.Match:
		for _, path := range cl.Pattern.Parts {
			n.AddElements(path)
		}
		if cl.Search != nil {
			n.addName(cl.Search.Score)
		}
	case *ast.With:
		aliases(cl.Items)
	case *ast.Return:
		aliases(cl.Items)
	case *ast.Let:
		aliases(cl.Items)
	case *ast.Unwind:
		n.addName(&cl.Variable)
	case *ast.LoadCSV:
		n.addName(&cl.Variable)
	case *ast.Foreach:
		n.addName(&cl.Variable)
	case *ast.CallProcedure:
		for _, y := range cl.Yield {
			n.addName(cmp.Or(y.Alias, &y.Column))
		}
	case *ast.CallSubquery:
		for _, v := range cl.Imports {
			n[v.Name] = true
		}
		if cl.Transactions != nil {
			n.addName(cl.Transactions.Status)
		}
	}
}

// AddOperator adds the names that an operator reads or binds, without those that * stands for.
func (n Names) AddOperator(op Operator) {
	if cl := clauseOf(op); cl != nil {
		visitClause(cl, n.addClause, n.Add)
		return
	}
	Expressions(op, n.Add)
	if m, ok := op.(*Match); ok {
		for _, part := range m.Parts {
			n.AddElements(part.PathPattern)
		}
		n.addClause(&ast.Match{Search: m.Search})
	}
}

// eachClause visits the clauses of a query and their expressions, with those of CALL and FOREACH.
func eachClause(q *ast.Query, clause func(ast.Clause), expression func(ast.Expr)) {
	for ; q != nil; q = q.Next {
		for _, part := range q.Parts {
			eachClause(part.Braced, clause, expression)
			for _, b := range part.Conditional {
				if b.Predicate != nil {
					expression(b.Predicate)
				}
				eachClause(&ast.Query{Parts: []*ast.SingleQuery{b.Query}}, clause, expression)
			}
			for _, cl := range part.Clauses {
				visitClause(cl, clause, expression)
			}
		}
	}
}

func visitClause(cl ast.Clause, clause func(ast.Clause), expression func(ast.Expr)) {
	clause(cl)
	ast.Expressions(cl, expression)
	switch cl := cl.(type) {
	case *ast.CallSubquery:
		eachClause(cl.Query, clause, expression)
	case *ast.Foreach:
		for _, inner := range cl.Clauses {
			visitClause(inner, clause, expression)
		}
	}
}
