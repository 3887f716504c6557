package logical

import (
	"cmp"
	"slices"
	"strings"

	"graticule/cypher/ast"
)

// Kind is what is known of the values of a variable.
type Kind uint8

// A Value holds no node, relationship or path, at any depth.
const (
	Any Kind = iota
	Value
	Node
	Relationship
	Path
)

// IsEntity tells whether the values are nodes or relationships, or null.
func (k Kind) IsEntity() bool { return k == Node || k == Relationship }

// Variable is a name in a scope.
type Variable struct {
	Name  string
	Kind  Kind
	Outer bool // of an enclosing query: no projection drops it
}

// Scope is the variables that are visible at one point. It is a value: adding to it leaves the original as it is.
// The scopes along a pipeline are prefixes of one table, so that a long statement takes linear time.
type Scope struct {
	table *table
	size  int
}

type table struct {
	variables []Variable
	index     map[string]int
}

// Lookup finds a variable.
func (s Scope) Lookup(name string) (Variable, bool) {
	if s.size > 0 {
		if i, ok := s.table.index[name]; ok && i < s.size {
			return s.table.variables[i], true
		}
	}
	return Variable{}, false
}

// Has tells whether a name is visible.
func (s Scope) Has(name string) bool {
	_, ok := s.Lookup(name)
	return ok
}

// Variables returns all variables. The caller must not change them.
func (s Scope) Variables() []Variable {
	if s.size == 0 {
		return nil
	}
	return s.table.variables[:s.size:s.size]
}

// with returns the scope with one more variable, which hides one of the same name.
func (s Scope) with(v Variable) Scope {
	if s.size > 0 && s.size < len(s.table.variables) && s.table.variables[s.size] == v {
		return Scope{s.table, s.size + 1}
	}
	if s.size == 0 || s.size < len(s.table.variables) || s.Has(v.Name) {
		t := &table{index: map[string]int{}}
		for _, old := range s.Variables() {
			if old.Name != v.Name {
				t.index[old.Name], t.variables = len(t.variables), append(t.variables, old)
			}
		}
		s = Scope{t, len(t.variables)}
	}
	s.table.index[v.Name], s.table.variables = s.size, append(s.table.variables, v)
	return Scope{s.table, s.size + 1}
}

// Bind adds a variable unless it is there.
func (s Scope) Bind(name *ast.Name, kind Kind) Scope {
	if name == nil || s.Has(name.Value) {
		return s
	}
	return s.with(Variable{Name: name.Value, Kind: kind})
}

// only returns the variables that pass a test; enclosed marks them as those of an enclosing query.
func (s Scope) only(enclosed bool, keep func(Variable) bool) (out Scope) {
	for _, v := range s.Variables() {
		if keep(v) {
			v.Outer = enclosed
			out = out.with(v)
		}
	}
	return out
}

func (s Scope) outer() Scope { return s.only(true, func(v Variable) bool { return v.Outer }) }

// bindPath adds the variables of a path. Within a repetition they are lists.
func (s Scope) bindPath(p *ast.PathPattern, repeated bool) Scope {
	single := func(kind Kind, list bool) Kind {
		if repeated || list {
			return Any
		}
		return kind
	}
	s = s.Bind(p.Variable, single(Path, false))
	for _, el := range p.Elements {
		switch el := el.(type) {
		case *ast.NodePattern:
			s = s.Bind(el.Variable, single(Node, false))
		case *ast.RelPattern:
			s = s.Bind(el.Variable, single(Relationship, el.Length != nil || el.Quantifier != nil))
		case *ast.QuantifiedPath:
			s = s.bindPath(el.Path, repeated || el.Quantifier.Min >= 0)
		}
	}
	return s
}

// KindOf returns what is known of the values of an expression.
func (s Scope) KindOf(e ast.Expr) Kind {
	switch e := e.(type) {
	case *ast.Variable:
		v, _ := s.Lookup(e.Name)
		return v.Kind
	case *ast.Comparison, *ast.IsNull, *ast.LabelPredicate, *ast.Quantifier:
		return Value
	case *ast.Property:
		if s.KindOf(e.Subject) == Any {
			return Any
		}
		return Value
	case *ast.Subquery:
		if e.Kind != "COLLECT" {
			return Value
		}
		return Any
	case *ast.Call:
		if slices.Contains([]string{"count", "id", "elementid", "size", "length", "type", "labels"}, FunctionName(e)) {
			return Value
		}
		if strings.HasPrefix(FunctionName(e), "apoc.cypher.") {
			return Any
		}
	case *ast.PatternExpr, *ast.PatternComprehension, *ast.ListComprehension, *ast.Reduce:
		return Any
	}
	kind := Value
	ast.Children(e, func(x ast.Expr) {
		if kind == Value && s.KindOf(x) != Value {
			kind = Any
		}
	})
	return kind
}

// elementKind returns what is known of the elements of a list.
func (s Scope) elementKind(list ast.Expr) Kind {
	if call, ok := list.(*ast.Call); ok && len(call.Args) == 1 && s.KindOf(call.Args[0]) == Path {
		switch FunctionName(call) {
		case "nodes":
			return Node
		case "relationships":
			return Relationship
		}
	}
	if s.KindOf(list) == Value {
		return Value
	}
	return Any
}

// Scopes returns the scope before each operator of a pipeline, and after the last.
func (st *Statement) Scopes(p *Pipeline) []Scope {
	scopes := append(make([]Scope, 0, len(p.Operators)+1), p.Scope)
	for i, op := range p.Operators {
		scopes = append(scopes, st.After(op, scopes[i]))
	}
	return scopes
}

// After returns the scope behind an operator.
func (st *Statement) After(op Operator, s Scope) Scope {
	if deletes(op) {
		s = s.withoutEntities()
	}
	switch op := op.(type) {
	case *Match:
		for _, part := range op.Parts {
			s = s.bindPath(part.PathPattern, false)
		}
		if op.Search != nil {
			s = s.Bind(op.Search.Score, Value)
		}
	case *Project:
		return st.projected(op, s)
	case *Unwind:
		return s.Bind(&op.Variable, s.elementKind(op.List))
	case *LoadCSV:
		return s.Bind(&op.Variable, Value)
	case *Call:
		for _, y := range op.Yield {
			s = s.Bind(cmp.Or(y.Alias, &y.Column), Any)
		}
	case *Apply:
		if s = st.bindColumns(s, op.Body); op.Transactions != nil {
			s = s.Bind(op.Transactions.Status, Value)
		}
	case *Update:
		for _, path := range updatedPaths(op.Clause) {
			s = s.bindPath(path, false)
		}
	}
	return s
}

// withoutEntities forgets which variables are nodes, relationships and paths. Reading a deleted entity fails, so no pass
// may take their properties and labels for safe.
func (s Scope) withoutEntities() (out Scope) {
	known := func(v Variable) bool { return v.Kind.IsEntity() || v.Kind == Path }
	if !slices.ContainsFunc(s.Variables(), known) {
		return s
	}
	for _, v := range s.Variables() {
		if known(v) {
			v.Kind = Any
		}
		out = out.with(v)
	}
	return out
}

// deletes tells whether an operator may delete an entity.
func deletes(op Operator) bool {
	switch op := op.(type) {
	case *Update:
		_, ok := op.Clause.(*ast.Delete)
		return ok
	case *Call:
		return op.Procedure.Writes
	}
	for _, q := range Bodies(op) {
		for ; q != nil; q = q.Next {
			if slices.ContainsFunc(q.Branches, func(p *Pipeline) bool { return slices.ContainsFunc(p.Operators, deletes) }) {
				return true
			}
		}
	}
	return false
}

func updatedPaths(cl ast.Clause) []*ast.PathPattern {
	switch cl := cl.(type) {
	case *ast.Create:
		return cl.Pattern.Parts
	case *ast.Merge:
		return []*ast.PathPattern{cl.Path}
	}
	return nil
}

func (st *Statement) projected(p *Project, before Scope) Scope {
	after := before
	if !p.Star {
		after = before.outer()
	}
	for _, item := range p.Items {
		v := Variable{Name: Column(item, st.Source), Kind: before.KindOf(item.Expr)}
		if !IsVariable(item.Expr, v.Name) || !after.Has(v.Name) {
			after = after.with(v)
		}
	}
	return after
}

// bindColumns adds the columns of a query to a scope.
func (st *Statement) bindColumns(s Scope, q *Query) Scope {
	for _, name := range st.columns(q.Last()) {
		s = s.with(Variable{Name: name})
	}
	return s
}

// Last returns the query behind the last NEXT.
func (q *Query) Last() *Query {
	for q.Next != nil {
		q = q.Next
	}
	return q
}

// columns returns the names of the columns of a query's branches.
func (st *Statement) columns(q *Query) (names []string) {
	p := q.Branches[0]
	for i, op := range p.Operators {
		switch op := op.(type) {
		case *Block:
			return st.columns(op.Body.Last())
		case *Conditional:
			return st.columns(op.Cases[0].Body.Last())
		case *Project:
			if !op.Returns {
				continue
			}
			if op.Star {
				for _, v := range st.Scopes(p.With(p.Operators[:i]))[i].Variables() {
					if !v.Outer {
						names = append(names, v.Name)
					}
				}
			}
			for _, item := range op.Items {
				names = append(names, Column(item, st.Source))
			}
		}
	}
	return names
}

// Walk calls visit for e and each expression within it, with its scope. It enters patterns but not subqueries.
func (s Scope) Walk(e ast.Expr, visit func(ast.Expr, Scope)) {
	visit(e, s)
	inner, outside := s.within(e)
	if p := patternOf(e); p != nil {
		p.Expressions(func(x ast.Expr) { inner.Walk(x, visit) })
	}
	ast.Children(e, func(x ast.Expr) {
		if slices.Contains(outside, x) {
			s.Walk(x, visit)
		} else {
			inner.Walk(x, visit)
		}
	})
}

// within returns the scope of the operands of e, and those operands that do not see the variables of e.
func (s Scope) within(e ast.Expr) (inner Scope, outside []ast.Expr) {
	switch e := e.(type) {
	case *ast.ListComprehension:
		return s.with(Variable{Name: e.Variable.Value, Kind: s.elementKind(e.List)}), []ast.Expr{e.List}
	case *ast.Quantifier:
		return s.with(Variable{Name: e.Variable.Value, Kind: s.elementKind(e.List)}), []ast.Expr{e.List}
	case *ast.Reduce:
		inner = s.with(Variable{Name: e.Variable.Value, Kind: s.elementKind(e.List)})
		return inner.with(Variable{Name: e.Accumulator.Value}), []ast.Expr{e.List, e.Init}
	case *ast.PatternComprehension:
		return s.bindPath(e.Pattern, false).Bind(e.Variable, Path), nil
	case *ast.PatternExpr:
		return s.bindPath(e.Pattern, false), nil
	}
	return s, nil
}

// patternOf returns the pattern of a pattern predicate or comprehension, or nil.
func patternOf(e ast.Expr) *ast.PathPattern {
	switch e := e.(type) {
	case *ast.PatternExpr:
		return e.Pattern
	case *ast.PatternComprehension:
		return e.Pattern
	}
	return nil
}

// WalkOperator is Walk for all expressions of an operator that stands between two scopes.
func WalkOperator(op Operator, before, after Scope, visit func(ast.Expr, Scope)) {
	switch op := op.(type) {
	case *Project:
		for _, item := range op.Items {
			before.Walk(item.Expr, visit)
		}
		rest := op.Projection
		rest.Items = nil
		tail := op.TailScope(before, after)
		rest.Expressions(func(e ast.Expr) { tail.Walk(e, visit) })
	case *Unwind:
		before.Walk(op.List, visit)
	default:
		Expressions(op, func(e ast.Expr) { after.Walk(e, visit) })
	}
}

// TailScope returns what ORDER BY and WHERE see: the columns, and the variables before that these do not hide. Where
// rows are merged, the latter stand only in expressions that repeat an item.
func (p *Project) TailScope(before, after Scope) Scope {
	if len(p.OrderBy) == 0 && p.Where == nil && p.GroupBy == nil {
		return after
	}
	for _, v := range before.Variables() {
		if !after.Has(v.Name) {
			after = after.with(v)
		}
	}
	return after
}
