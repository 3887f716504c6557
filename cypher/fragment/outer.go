package fragment

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
)

// outerPart checks a part that has no graph, and cuts the subqueries in it.
func (c *cutter) outerPart(part *ast.SingleQuery) {
	c.query(part.Braced, nil)
	for _, branch := range part.Conditional {
		c.outerExpression(branch.Predicate)
		c.query(&ast.Query{Parts: []*ast.SingleQuery{branch.Query}}, nil)
	}
	for i, cl := range part.Clauses {
		c.outerClause(cl)
		ast.Expressions(cl, c.outerExpression)
		if call, ok := cl.(*ast.CallSubquery); ok {
			c.query(call.Query, &caller{call, part.Clauses[i+1:]})
		}
	}
}

func (c *cutter) outerClause(cl ast.Clause) {
	switch cl := cl.(type) {
	case *ast.Match, *ast.Create, *ast.Merge, *ast.Set, *ast.Remove, *ast.Delete, *ast.Foreach:
		c.refuse(cl, graphAccess())
	case *ast.Use: // in a subquery expression, which cannot be a fragment
		if !c.staysOutside(cl) {
			c.refuse(cl, graphAccess())
		}
	case *ast.CallProcedure:
		for i, shown := range c.stmt.Shown {
			if cl.Name.Value == ast.ShownName(i) {
				c.outerCommand(shown)
				return
			}
		}
		if name := strings.ToLower(cl.Name.Value); c.cfg.ProcedureNeedsGraph(name) {
			c.refuse(cl, procedureAccess(name))
		}
	}
}

func (c *cutter) outerCommand(cmd ast.Command) {
	switch cmd := cmd.(type) {
	case *ast.CreateIndex, *ast.DropIndex, *ast.CreateConstraint, *ast.DropConstraint, *ast.AlterGraphType:
		c.refuse(cmd, schemaAccess())
	case *ast.Show:
		if cmd.Kind == "INDEXES" || cmd.Kind == "CONSTRAINTS" || cmd.Kind == "GRAPH TYPE" {
			c.refuse(cmd, schemaAccess())
		}
	}
}

func (c *cutter) outerExpression(e ast.Expr) {
	// A relationship arrives with the ids of its ends but without their content, so those can only be identified.
	identified := map[ast.Expr]bool{}
	identify := func(e ast.Expr) { ast.Children(e, func(x ast.Expr) { identified[x] = true }) }
	visitor{
		clause: func(cl ast.Clause) bool {
			c.outerClause(cl)
			return true
		},
		expr: func(e ast.Expr) bool {
			switch e := e.(type) {
			case *ast.PatternExpr, *ast.PatternComprehension:
				c.refuse(e, graphAccess())
			case *ast.Comparison:
				identify(e)
			case *ast.Call:
				switch name := functionName(e); {
				case name == "id" || name == "elementid" || name == "apoc.node.id":
					identify(e)
				case isEnd(name) && !identified[e], c.cfg.FunctionNeedsGraph(name):
					c.refuse(e, graphAccess())
				}
			}
			return true
		},
	}.expression(e)
}

func isEnd(function string) bool {
	function = strings.TrimPrefix(function, "apoc.rel.")
	return function == "startnode" || function == "endnode"
}

func isAggregate(e ast.Expr) bool {
	call, ok := e.(*ast.Call)
	return ok && fn.Aggregates[functionName(call)]
}
