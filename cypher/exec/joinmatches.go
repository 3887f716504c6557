package exec

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
)

// joinMatches makes one pattern of consecutive MATCH clauses where planning them one by one could cost more:
//
//	MATCH (a) MATCH (b) MATCH (a)-->(b)      the first two alone would give all pairs of nodes
//	MATCH (a:Post) MATCH (a)-->(t {id: 1})   the best start is in the second
//	MATCH (a)-[*]->(b) MATCH (b)-->(c) RETURN DISTINCT c      each b would be expanded for each a
//
// Relationships still have to differ only within the clause they were written in.
func (c *compiler) joinMatches(q *ast.SingleQuery) *ast.SingleQuery {
	if c.stepwise || c.writes {
		return q
	}
	clauses := c.joinNarrowing(joinLoneNodes(q.Clauses))
	if len(clauses) == len(q.Clauses) {
		return q
	}
	joined := *q
	if joined.Clauses = clauses; q == c.outermost {
		c.outermost = &joined
	}
	return &joined
}

// joinLoneNodes joins clauses that match only nodes with the one after them.
func joinLoneNodes(all []ast.Clause) (clauses []ast.Clause) {
	lone := 0 // clauses at the end of clauses that match only nodes
	for _, cl := range all {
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
	return clauses
}

// joinedElementsMax bounds a joined pattern to what is planned exhaustively.
const joinedElementsMax = 20

// joinNarrowing joins each clause that has conditions of its own with the run of MATCH clauses before it. So it does
// with the clauses around a walk whose rows end in DISTINCT.
func (c *compiler) joinNarrowing(all []ast.Clause) (clauses []ast.Clause) {
	for i, cl := range all {
		clauses = append(clauses, cl)
		distinct := i+1 < len(all) && isDistinct(all[i+1])
		for n := len(clauses); n >= 2 && narrows(clauses[n-2], clauses[n-1], distinct); n-- {
			if c.clauseOf == nil {
				c.clauseOf = map[*ast.PathPattern]int{}
			}
			later := clauses[n-1].(*ast.Match)
			for _, part := range later.Pattern.Parts {
				if c.clauseOf[part] == 0 {
					c.clauseOf[part] = later.Start + 1
				}
			}
			clauses = append(clauses[:n-2], joinedMatch(clauses[n-2:]))
		}
	}
	return clauses
}

func isDistinct(cl ast.Clause) bool {
	switch cl := cl.(type) {
	case *ast.With:
		return cl.Distinct
	case *ast.Return:
		return cl.Distinct
	}
	return false
}

func hasWalk(part *ast.PathPattern) bool {
	for _, el := range part.Elements {
		if r, ok := el.(*ast.RelPattern); ok && (r.Length != nil || r.Quantifier != nil) {
			return true
		}
	}
	return false
}

// narrows tells whether two clauses can be solved together, and may gain from it: the second has conditions, or one
// has a walk and their rows end in DISTINCT.
func narrows(first, second ast.Clause, distinct bool) bool {
	if !movable(first) || !movable(second) {
		return false
	}
	a, b := first.(*ast.Match), second.(*ast.Match)
	earlier, size := map[string]bool{}, 0
	for _, part := range a.Pattern.Parts {
		patternNames(part, earlier)
		size += len(part.Elements)
	}
	both, ok := maps.Clone(earlier), true
	for _, part := range b.Pattern.Parts {
		patternNames(part, both)
		size += len(part.Elements)
		for _, el := range part.Elements {
			if r, is := el.(*ast.RelPattern); is && r.Variable != nil && earlier[r.Variable.Value] {
				ok = false // within one pattern it could not stand twice
			}
		}
	}
	for _, part := range slices.Concat(a.Pattern.Parts, b.Pattern.Parts) {
		if part.Variable != nil {
			both[part.Variable.Value] = true
		}
	}
	conditions := false
	ast.Expressions(b, func(e ast.Expr) {
		conditions = true
		ok = ok && !ast.Any(e, func(e ast.Expr) bool { return failsOn(e, both) })
	})
	walks := distinct && slices.ContainsFunc(slices.Concat(a.Pattern.Parts, b.Pattern.Parts), hasWalk)
	return ok && (conditions || walks) && size <= joinedElementsMax
}

// failsOn tells whether e itself may fail for some values of the variables. The earlier clause may be what keeps
// such values away.
func failsOn(e ast.Expr, variables map[string]bool) bool {
	if call, ok := e.(*ast.Call); !mayFail(e) || ok && slices.Contains(infallible, lowerName(call)) {
		return false
	}
	names := map[string]bool{}
	freeVariables(e, names)
	for name := range names {
		if variables[name] {
			return true
		}
	}
	return false
}

// infallible are functions that fail on no node, relationship or path.
var infallible = []string{"id", "elementid", "labels", "type", "nodes", "relationships", "length"}

// movable is simpleMatch that allows relationships of variable length, if their conditions read no variable.
func movable(cl ast.Clause) bool {
	m, ok := cl.(*ast.Match)
	if !ok {
		return false
	}
	fixed := *m
	fixed.Pattern.Parts = nil
	for _, part := range m.Pattern.Parts {
		p := *part
		p.Elements = slices.Clone(part.Elements)
		for i, el := range p.Elements {
			if r, ok := el.(*ast.RelPattern); ok && r.Where == nil && (r.Properties == nil || !readsVariables(r.Properties)) {
				single := *r
				single.Length, single.Quantifier = nil, nil
				p.Elements[i] = &single
			}
		}
		fixed.Pattern.Parts = append(fixed.Pattern.Parts, &p)
	}
	simple, _ := simpleMatch(&fixed)
	return simple
}

func readsVariables(e ast.Expr) bool {
	names := map[string]bool{}
	freeVariables(e, names)
	return len(names) > 0
}

// sameClause returns those of the relationships from which x has to differ.
func (x *patternRel) sameClause(rels []*patternRel) []*patternRel {
	return slices.DeleteFunc(slices.Clone(rels), func(other *patternRel) bool { return other.clause != x.clause })
}

// mayRepeat tells whether one relationship could stand in two of the clauses that were joined.
func (p *pattern) mayRepeat() bool {
	for i, x := range p.rels {
		if slices.ContainsFunc(p.rels[:i], func(other *patternRel) bool { return other.clause != x.clause && x.mayShare(other) }) {
			return true
		}
	}
	return false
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
