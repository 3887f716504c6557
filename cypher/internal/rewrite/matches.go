package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// Limits of a merged join graph: package plan weighs all orders of so many relationships.
const (
	mergedRelationshipsMax = 10
	mergedPartsMax         = 10
)

// mergeMatches makes one join graph of consecutive Match operators, so that the order of the clauses does not decide
// the order of the joins. Filters between them move behind the result.
func mergeMatches(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	scopes := st.Scopes(p)
	var out []logical.Operator
	at, start := -1, 0 // of the Match that only filters have followed, in out and in p
	for i, op := range p.Operators {
		switch op := op.(type) {
		case *logical.Filter:
			if slices.ContainsFunc(op.Where, func(c logical.Condition) bool { return !movesLater(st, c) }) {
				at = -1
			}
		case *logical.Match:
			if !mergeable(st, op) {
				at = -1
				break
			}
			if at >= 0 && len(out)-at <= lookahead && fits(out[at:], op, scopes[start], scopes[i], scopes[i+1]) {
				var late []logical.Condition
				if out[at], late = merged(out[at].(*logical.Match), op, scopes[i+1]); late != nil {
					out = append(out, &logical.Filter{Span: op.Span, Where: late})
				}
				continue
			}
			at, start = len(out), i
		default:
			at = -1
		}
		out = append(out, op)
	}
	return p.With(out)
}

// movesLater tells whether a filter may be put off. An early copy of most conditions is in the Match before it.
func movesLater(st *logical.Statement, c logical.Condition) bool {
	return !st.Volatile(c.Expr) && !ast.Any(c.Expr, logical.IsSearch)
}

// mergeable tells whether a Match means the same whether its variables are bound before it or within it.
func mergeable(st *logical.Statement, m *logical.Match) bool {
	ok := !m.Optional && !m.Repeatable && m.Search == nil && len(m.Hints) == 0
	logical.Expressions(m, func(e ast.Expr) { ok = ok && !st.Volatile(e) })
	for _, part := range m.Parts {
		ok = ok && part.Selector == nil && part.Shortest == "" && !logical.HasDynamicLabels(part.PathPattern)
		for _, el := range part.Elements {
			switch el := el.(type) {
			case *ast.RelPattern:
				single := el.Length == nil && el.Quantifier == nil
				ok = ok && (single || el.Where == nil && len(logical.Mentions(el.Properties)) == 0)
			case *ast.QuantifiedPath:
				return false
			}
		}
	}
	return ok
}

// fits tells whether m can join the Match that the earlier operators begin with. The scopes are those before that
// Match, before m, and behind m.
func fits(earlier []logical.Operator, m *logical.Match, start, before, after logical.Scope) bool {
	first, mentioned := earlier[0].(*logical.Match), logical.Names{}
	for _, op := range earlier {
		mentioned.AddOperator(op)
	}
	for name := range mentioned {
		if after.Has(name) && !before.Has(name) {
			return false // a subquery would capture it
		}
	}
	relationships := 0
	for i, part := range slices.Concat(first.Parts, m.Parts) {
		for _, el := range part.Elements {
			if r, ok := el.(*ast.RelPattern); ok {
				if relationships++; i >= len(first.Parts) && r.Variable != nil && mentioned[r.Variable.Value] {
					return false // within one pattern it cannot stand twice
				}
			}
		}
	}
	ok := relationships <= mergedRelationshipsMax && len(first.Parts)+len(m.Parts) <= mergedPartsMax
	for _, part := range m.Parts { // what stands within a pattern cannot be made tentative
		part.Expressions(func(e ast.Expr) {
			if after.MayFail(e) {
				for name := range logical.Mentions(e) {
					ok = ok && start.Has(name) && len(earlier) == 1
				}
			}
		})
	}
	for _, c := range m.Where {
		ok = ok && (!ast.Any(c.Expr, logical.IsSearch) || !after.MayFailAsCondition(c.Expr))
	}
	return ok
}

// merged returns the join graph of both, and the conditions that must wait for its solutions: the first may be what
// keeps away the rows on which they fail.
func merged(first, second *logical.Match, after logical.Scope) (_ *logical.Match, late []logical.Condition) {
	m := *first
	m.End, m.Parts, m.Where = second.End, slices.Clone(m.Parts), slices.Clone(m.Where)
	clause := m.Parts[len(m.Parts)-1].Clause + 1
	for _, part := range second.Parts {
		m.Parts = append(m.Parts, logical.Part{PathPattern: part.PathPattern, Clause: clause})
	}
	for _, c := range second.Where {
		early := condition(c.Expr, after, c.Tentative)
		if m.Where = append(m.Where, early); early.Tentative != c.Tentative {
			late = append(late, c)
		}
	}
	return &m, late
}
