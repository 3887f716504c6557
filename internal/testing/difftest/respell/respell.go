package respell

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/parser"
	"graticule/graph"
)

// Spelling is one way to write a statement.
type Spelling struct{ Rule, Text string }

// rules each give the new text of the clauses from the i-th on, and how many they replace; 0 where they do not apply.
var rules = []struct {
	name  string
	apply func(s statement, i int) (text string, replaced int)
}{
	{"split MATCH", statement.split},
	{"joined MATCH", statement.join},
	{"moved predicate", statement.movePredicate},
	{"reversed pattern", statement.reverse},
	{"added write", statement.addWrite},
}

type statement struct {
	source  string
	clauses []ast.Clause
}

// All returns one spelling for each rule that applies to a statement, which applies it wherever it can.
func All(text string) (out []Spelling) {
	parsed, err := parser.Parse(text, parser.Config{Version: 5})
	if err != nil || parsed.Query == nil || parsed.Query.Next != nil || len(parsed.Query.Parts) != 1 {
		return nil
	}
	s := statement{text, parsed.Query.Parts[0].Clauses}
	for _, rule := range rules {
		var b strings.Builder
		done := 0
		for i := 0; i < len(s.clauses); i++ {
			if spelled, n := rule.apply(s, i); n > 0 {
				b.WriteString(text[done:s.clauses[i].At().Start] + spelled)
				i += n - 1
				done = s.clauses[i].At().End
			}
		}
		if done > 0 {
			out = append(out, Spelling{rule.name, b.String() + text[done:]})
		}
	}
	return out
}

func (s statement) text(n ast.Node) string { return n.At().Text(s.source) }

// match returns the i-th clause if it is a MATCH of plain patterns whose inline conditions read no variable.
func (s statement) match(i int) *ast.Match {
	if i >= len(s.clauses) {
		return nil
	}
	m, ok := s.clauses[i].(*ast.Match)
	if !ok || m.Repeatable || m.Search != nil || len(m.Hints) > 0 {
		return nil
	}
	for _, part := range m.Pattern.Parts {
		ok = ok && part.Shortest == "" && part.Selector == nil && part.Mode == "" && part.Where == nil &&
			!slices.ContainsFunc(part.Elements, func(el ast.PatternElement) bool { _, is := el.(*ast.QuantifiedPath); return is })
		part.Expressions(func(e ast.Expr) { ok = ok && !ast.Any(e, readsRow) })
	}
	if !ok {
		return nil
	}
	return m
}

func readsRow(e ast.Expr) bool {
	_, variable := e.(*ast.Variable)
	return variable || searches(e)
}

func searches(e ast.Expr) bool {
	switch e.(type) {
	case *ast.Subquery, *ast.PatternExpr, *ast.PatternComprehension:
		return true
	}
	return false
}

func (s statement) where(m *ast.Match) string {
	if m.Where == nil {
		return ""
	}
	return s.source[m.Pattern.End:m.End]
}

// apart tells whether no relationship can stand in two of the groups of paths, so that it does not matter whether
// they share a clause.
func apart(groups ...[]*ast.PathPattern) bool {
	owner := map[string]int{}
	for g, parts := range groups {
		for _, part := range parts {
			for _, el := range part.Elements {
				r, ok := el.(*ast.RelPattern)
				if !ok {
					continue
				}
				typ, named := r.Types.(*ast.LabelName)
				if !named {
					return false
				}
				names := []string{":" + typ.Name}
				if r.Variable != nil {
					names = append(names, r.Variable.Value)
				}
				for _, name := range names {
					if other, taken := owner[name]; taken && other != g {
						return false
					}
					owner[name] = g
				}
			}
		}
	}
	return true
}

// split gives each path a MATCH of its own, and cuts a path without a variable at its named nodes.
func (s statement) split(i int) (string, int) {
	m := s.match(i)
	if m == nil || m.Optional {
		return "", 0
	}
	var groups [][]*ast.PathPattern
	for _, part := range m.Pattern.Parts {
		first := 0
		for k := 2; k < len(part.Elements)-1 && part.Variable == nil; k += 2 {
			if n, ok := part.Elements[k].(*ast.NodePattern); ok && n.Variable != nil {
				span := ast.Span{Start: part.Elements[first].At().Start, End: n.End}
				groups, first = append(groups, []*ast.PathPattern{{Span: span, Elements: part.Elements[first : k+1]}}), k
			}
		}
		if first > 0 {
			span := ast.Span{Start: part.Elements[first].At().Start, End: part.End}
			part = &ast.PathPattern{Span: span, Elements: part.Elements[first:]}
		}
		groups = append(groups, []*ast.PathPattern{part})
	}
	if len(groups) < 2 || !apart(groups...) {
		return "", 0
	}
	var clauses []string
	for _, g := range groups {
		clauses = append(clauses, "MATCH "+s.text(g[0]))
	}
	return strings.Join(clauses, " ") + s.where(m), 1
}

func (s statement) join(i int) (string, int) {
	a, b := s.match(i), s.match(i+1)
	if a == nil || b == nil || a.Optional || b.Optional || ast.Any(a.Where, searches) || !apart(a.Pattern.Parts, b.Pattern.Parts) {
		return "", 0
	}
	text, word := "MATCH "+s.text(a.Pattern)+", "+s.text(b.Pattern), " WHERE ("
	for _, m := range []*ast.Match{a, b} {
		if m.Where != nil {
			text, word = text+word+strings.TrimSpace(s.where(m))[len("WHERE"):]+")", " AND ("
		}
	}
	return text, 2
}

func (s statement) movePredicate(i int) (string, int) {
	m := s.match(i)
	if m == nil || m.Optional || m.Where == nil {
		return "", 0
	}
	return "MATCH " + s.text(m.Pattern) + " WITH *" + s.where(m), 1
}

// reverse writes each path from its other end, unless the order of its elements can be seen.
func (s statement) reverse(i int) (string, int) {
	m := s.match(i)
	if m == nil {
		return "", 0
	}
	var paths []string
	for _, part := range m.Pattern.Parts {
		text := ""
		for _, el := range slices.Backward(part.Elements) {
			r, ok := el.(*ast.RelPattern)
			switch {
			case part.Variable != nil, ok && (r.Quantifier != nil || r.Length != nil && r.Variable != nil):
				return "", 0
			case ok:
				text += s.reversedArrow(r)
			default:
				text += s.text(el)
			}
		}
		paths = append(paths, text)
	}
	return s.source[m.Start:m.Pattern.Start] + strings.Join(paths, ", ") + s.where(m), 1
}

func (s statement) reversedArrow(r *ast.RelPattern) string {
	text, detail := s.text(r), ""
	if open := strings.Index(text, "["); open >= 0 {
		detail = text[open : strings.LastIndex(text, "]")+1]
	}
	switch r.Direction {
	case graph.Outgoing:
		return "<-" + detail + "-"
	case graph.Incoming:
		return "-" + detail + "->"
	}
	return "-" + detail + "-"
}

func (s statement) addWrite(i int) (string, int) {
	if _, returns := s.clauses[i].(*ast.Return); !returns {
		return "", 0
	}
	return "FOREACH (nothing IN [] | CREATE (:Respelled)-[:RESPELLED]->(:Respelled)) " + s.text(s.clauses[i]), 1
}
