package logical

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
)

// FunctionName returns the name of a called function in lower case.
func FunctionName(c *ast.Call) string { return strings.ToLower(c.Name.Value) }

// IsAggregate tells whether e is a call of an aggregating function.
func IsAggregate(e ast.Expr) bool {
	call, ok := e.(*ast.Call)
	return ok && fn.Aggregates[FunctionName(call)]
}

// IsVariable tells whether e is the variable with a name.
func IsVariable(e ast.Expr, name string) bool {
	v, ok := e.(*ast.Variable)
	return ok && v.Name == name
}

// IsSearch tells whether e is a pattern or a subquery.
func IsSearch(e ast.Expr) bool {
	switch e.(type) {
	case *ast.Subquery, *ast.PatternExpr, *ast.PatternComprehension:
		return true
	}
	return false
}

// Operands appends the operands of a chain of one binary operator, such as a AND b AND c. e may be nil.
func Operands(out []ast.Expr, e ast.Expr, op ast.Op) []ast.Expr {
	if b, ok := e.(*ast.Binary); ok && b.Op == op {
		return Operands(Operands(out, b.Left, op), b.Right, op)
	}
	if e == nil {
		return out
	}
	return append(out, e)
}

// Conditions splits a predicate, which may be nil, into its conjuncts.
func Conditions(e ast.Expr) (out []Condition) {
	for _, conjunct := range Operands(nil, e, ast.OpAnd) {
		out = append(out, Condition{Expr: conjunct})
	}
	return out
}

// Conjunction is the reverse of Conditions.
func Conjunction(conditions []Condition) (e ast.Expr) {
	for _, c := range conditions {
		if e == nil {
			e = c.Expr
		} else {
			e = &ast.Binary{Op: ast.OpAnd, Left: e, Right: c.Expr}
		}
	}
	return e
}

// contains is ast.Any that also looks into patterns and subqueries. Procedures and files in these pass any test.
func contains(e ast.Expr, test func(ast.Expr) bool) (found bool) {
	var visit func(ast.Expr)
	visit = func(e ast.Expr) {
		if found = found || test(e); found {
			return
		}
		if sub, ok := e.(*ast.Subquery); ok {
			eachClause(sub.Query, func(cl ast.Clause) {
				switch cl.(type) {
				case *ast.CallProcedure, *ast.LoadCSV:
					found = true
				}
			}, visit)
		} else if p := patternOf(e); p != nil {
			p.Expressions(visit)
		}
		ast.Children(e, visit)
	}
	visit(e)
	return found
}

// Volatile tells whether an expression may give another value when it is evaluated again, or at another place.
func (st *Statement) Volatile(e ast.Expr) bool {
	return contains(e, func(e ast.Expr) bool {
		call, ok := e.(*ast.Call)
		if !ok {
			return false
		}
		name := FunctionName(call)
		if f := st.Library.Functions[name]; f != nil && f.Reach == fn.Whole || name == "linenumber" || name == "file" {
			return true
		}
		return slices.ContainsFunc([]string{"rand", "uuid", "shuffle", "realtime", "currenttimestamp", "apoc.create."},
			func(word string) bool { return strings.Contains(name, word) })
	})
}

// MayFail tells whether an expression may raise an error for some row.
func (s Scope) MayFail(e ast.Expr) (fails bool) {
	s.Walk(e, func(e ast.Expr, s Scope) { fails = fails || s.failsItself(e) })
	return fails
}

// MayFailAsCondition is MayFail for an expression whose value must be a BOOLEAN.
func (s Scope) MayFailAsCondition(e ast.Expr) bool { return !isBoolean(e) || s.MayFail(e) }

// failsItself tells whether e may fail although its operands do not.
func (s Scope) failsItself(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Literal, *ast.Parameter, *ast.Variable, *ast.Comparison, *ast.IsNull, *ast.TypePredicate, *ast.List, *ast.Map:
		return false
	case *ast.Property:
		return !s.KindOf(e.Subject).IsEntity()
	case *ast.LabelPredicate:
		return !s.KindOf(e.Operand).IsEntity() || IsDynamic(e.Labels)
	case *ast.Unary:
		_, literal := e.Operand.(*ast.Literal)
		return !literal && (e.Op != ast.OpNot || !isBoolean(e.Operand))
	case *ast.Binary:
		switch e.Op {
		case ast.OpAnd, ast.OpOr, ast.OpXor:
			return !isBoolean(e.Left) || !isBoolean(e.Right)
		case ast.OpStartsWith, ast.OpEndsWith, ast.OpContains, ast.OpIn:
			return false
		}
	case *ast.Quantifier:
		return !isBoolean(e.Predicate)
	case *ast.Call:
		return len(e.Args) != 1 || !slices.Contains(infallible[s.KindOf(e.Args[0])], FunctionName(e))
	case *ast.PatternExpr:
		return s.patternFails(e.Pattern)
	case *ast.Subquery:
		return s.subqueryFails(e.Query)
	}
	return true
}

// infallible are the functions that accept every value of a kind.
var infallible = [...][]string{
	Node:         {"id", "elementid", "labels"},
	Relationship: {"id", "elementid", "type"},
	Path:         {"nodes", "relationships", "length"},
}

func (s Scope) patternFails(p *ast.PathPattern) bool {
	names := Names{}
	names.AddElements(p)
	for name := range names {
		if v, bound := s.Lookup(name); bound && !v.Kind.IsEntity() {
			return true
		}
	}
	return p.Shortest != "" || p.Selector != nil || HasDynamicLabels(p)
}

// subqueryFails knows of subqueries that are a single MATCH.
func (s Scope) subqueryFails(q *ast.Query) (fails bool) {
	if q.Next != nil || len(q.Parts) != 1 || len(q.Parts[0].Clauses) != 1 {
		return true
	}
	m, ok := q.Parts[0].Clauses[0].(*ast.Match)
	if !ok || m.Search != nil || slices.ContainsFunc(m.Pattern.Parts, s.patternFails) {
		return true
	}
	for _, path := range m.Pattern.Parts {
		s = s.bindPath(path, false)
	}
	ast.Expressions(m, func(e ast.Expr) { fails = fails || s.MayFail(e) })
	return fails || m.Where != nil && !isBoolean(m.Where)
}

// isBoolean tells whether e gives a BOOLEAN or null whatever the row.
func isBoolean(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Comparison, *ast.IsNull, *ast.TypePredicate, *ast.LabelPredicate, *ast.Quantifier, *ast.PatternExpr:
		return true
	case *ast.Literal:
		return e.Value.Kind() == graph.KindBool
	case *ast.Unary:
		return e.Op == ast.OpNot
	case *ast.Binary:
		return e.Op <= ast.OpIn
	case *ast.Subquery:
		return e.Kind == "EXISTS"
	}
	return false
}

// Replace returns e with each expression replaced by what f makes of it, operands first. It leaves patterns and
// subqueries as they are. A replacement must keep the span of what it replaces, or have none: a projection recognises
// its items by their text.
func (s Scope) Replace(e ast.Expr, f func(ast.Expr, Scope) ast.Expr) ast.Expr {
	if e == nil {
		return nil
	}
	inner, outside := s.within(e)
	changed := false
	one := func(x ast.Expr) ast.Expr {
		in := inner
		if slices.Contains(outside, x) {
			in = s
		}
		y := in.Replace(x, f)
		changed = changed || y != x
		return y
	}
	if replaced := withOperands(e, one); changed {
		e = replaced
	}
	return f(e, s)
}

// withOperands returns a copy of e with other operands. That of a map projection keeps its variables.
func withOperands(e ast.Expr, one func(ast.Expr) ast.Expr) ast.Expr {
	all := func(list []ast.Expr) []ast.Expr {
		list = slices.Clone(list)
		for i := range list {
			list[i] = one(list[i])
		}
		return list
	}
	switch e := e.(type) {
	case *ast.Property:
		return edited(e, func(x *ast.Property) { x.Subject = one(x.Subject) })
	case *ast.Index:
		return edited(e, func(x *ast.Index) { x.Subject, x.Index = one(x.Subject), one(x.Index) })
	case *ast.Slice:
		return edited(e, func(x *ast.Slice) { x.Subject, x.From, x.To = one(x.Subject), one(x.From), one(x.To) })
	case *ast.Unary:
		return edited(e, func(x *ast.Unary) { x.Operand = one(x.Operand) })
	case *ast.Binary:
		return edited(e, func(x *ast.Binary) { x.Left, x.Right = one(x.Left), one(x.Right) })
	case *ast.Comparison:
		return edited(e, func(x *ast.Comparison) { x.Operands = all(x.Operands) })
	case *ast.IsNull:
		return edited(e, func(x *ast.IsNull) { x.Operand = one(x.Operand) })
	case *ast.TypePredicate:
		return edited(e, func(x *ast.TypePredicate) { x.Operand = one(x.Operand) })
	case *ast.LabelPredicate:
		return edited(e, func(x *ast.LabelPredicate) { x.Operand = one(x.Operand) })
	case *ast.Call:
		return edited(e, func(x *ast.Call) { x.Args = all(x.Args) })
	case *ast.List:
		return edited(e, func(x *ast.List) { x.Items = all(x.Items) })
	case *ast.Map:
		return edited(e, func(x *ast.Map) { x.Values = all(x.Values) })
	case *ast.MapProjection:
		return edited(e, func(x *ast.MapProjection) {
			x.Items = slices.Clone(x.Items)
			for i := range x.Items {
				x.Items[i].Value = one(x.Items[i].Value)
			}
		})
	case *ast.Case:
		return edited(e, func(x *ast.Case) {
			x.Subject, x.Else, x.Whens = one(x.Subject), one(x.Else), slices.Clone(x.Whens)
			for i, w := range x.Whens {
				x.Whens[i].Conditions, x.Whens[i].Then = all(w.Conditions), one(w.Then)
			}
		})
	case *ast.ListComprehension:
		return edited(e, func(x *ast.ListComprehension) {
			x.List, x.Where, x.Projection = one(x.List), one(x.Where), one(x.Projection)
		})
	case *ast.Quantifier:
		return edited(e, func(x *ast.Quantifier) { x.List, x.Predicate = one(x.List), one(x.Predicate) })
	}
	return e
}

func edited[T any](original *T, edit func(*T)) *T {
	out := *original
	edit(&out)
	return &out
}
