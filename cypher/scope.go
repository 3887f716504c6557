package cypher

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
)

// ServerScoped reports whether the statement concerns the server or the cluster and needs no graph: administration,
// transactions, settings and dbms.* procedures.
func (p *Prepared) ServerScoped() bool {
	if p.plan == nil {
		return p.Administers() || !needsDatabase(p.stmt.Command)
	}
	if !p.plan.Manages && len(p.stmt.Shown) == 0 || p.plan.Reads || p.plan.Writes {
		return false
	}
	for _, part := range p.stmt.Query.Parts {
		if len(part.Clauses) == 0 || slices.ContainsFunc(part.Clauses, mayUseGraph) {
			return false
		}
	}
	return !slices.ContainsFunc(p.stmt.Shown, needsDatabase)
}

func needsDatabase(c ast.Command) bool {
	switch c := c.(type) {
	case *ast.Terminate:
		return false
	case *ast.Show:
		return c.Kind != "TRANSACTIONS" && c.Kind != "SETTINGS"
	}
	return true
}

// mayUseGraph errs on the side of true.
func mayUseGraph(clause ast.Clause) (uses bool) {
	switch c := clause.(type) {
	case *ast.CallProcedure:
		name := lowerASCII(c.Name.Value)
		uses = !strings.HasPrefix(name, "dbms.") && !strings.HasPrefix(name, " show ") // see ast.ShownName
	case *ast.With, *ast.Return, *ast.Unwind, *ast.Filter, *ast.Let, *ast.OrderByClause, *ast.Use:
	default:
		return true
	}
	ast.Expressions(clause, func(e ast.Expr) { uses = uses || ast.Any(e, mayReadGraph) })
	return uses
}

func mayReadGraph(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Call:
		return strings.Contains(e.Name.Value, ".") // such as apoc.meta.nodes.count
	case *ast.Subquery, *ast.PatternExpr, *ast.PatternComprehension:
		return true
	}
	return false
}
