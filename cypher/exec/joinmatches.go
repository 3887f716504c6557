package exec

import (
	"slices"

	"graticule/cypher/ast"
)

// joinMatches makes one clause of MATCH (a) MATCH (b) MATCH (a)-->(b), a form that query builders produce. Clauses are
// planned one by one, so the first two would give all pairs of nodes. Since only the last has relationships, no more of
// them have to differ than before.
func (c *compiler) joinMatches(q *ast.SingleQuery) *ast.SingleQuery {
	if c.stepwise || c.writes {
		return q
	}
	var clauses []ast.Clause
	lone := 0 // clauses at the end of clauses that match only nodes
	for _, cl := range q.Clauses {
		clauses = append(clauses, cl)
		simple, rels := simpleMatch(cl)
		if simple && !rels {
			lone++
			continue
		}
		if first := len(clauses) - lone - 1; simple && lone >= 2 {
			clauses = append(clauses[:first], joinedMatch(clauses[first:]))
		}
		lone = 0
	}
	if len(clauses) == len(q.Clauses) {
		return q
	}
	joined := *q
	if joined.Clauses = clauses; q == c.outermost {
		c.outermost = &joined
	}
	return &joined
}

// simpleMatch tells whether a clause is a MATCH that means the same whether its variables are bound before or within
// it, and whether it has relationships. Subqueries are excluded, for they might capture a later variable.
func simpleMatch(cl ast.Clause) (simple, rels bool) {
	m, ok := cl.(*ast.Match)
	if !ok || m.Optional || m.Repeatable || m.Search != nil || len(m.Hints) > 0 {
		return false, false
	}
	simple = true
	ast.Expressions(m, func(e ast.Expr) { simple = simple && !ast.Any(e, searches) && !ast.Any(e, callsRand) })
	for _, part := range m.Pattern.Parts {
		simple = simple && part.Selector == nil && part.Shortest == ""
		for _, el := range part.Elements {
			switch el := el.(type) {
			case *ast.NodePattern:
				simple = simple && !isDynamic(el.Labels)
			case *ast.RelPattern:
				simple, rels = simple && el.Length == nil && el.Quantifier == nil && !isDynamic(el.Types), true
			default:
				simple = false
			}
		}
	}
	return simple, rels
}

func callsRand(e ast.Expr) bool {
	call, ok := e.(*ast.Call)
	return ok && lowerName(call) == "rand"
}

func joinedMatch(clauses []ast.Clause) *ast.Match {
	out := *clauses[0].(*ast.Match)
	for _, cl := range clauses[1:] {
		m := cl.(*ast.Match)
		out.End, out.Pattern.Parts = m.End, slices.Concat(out.Pattern.Parts, m.Pattern.Parts)
		if out.Where == nil {
			out.Where = m.Where
		} else if m.Where != nil {
			out.Where = &ast.Binary{Span: out.Span, Op: ast.OpAnd, Left: out.Where, Right: m.Where}
		}
	}
	return &out
}
