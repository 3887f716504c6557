package logical

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
)

// Effects are what operators read and write in the graph.
type Effects struct{ Reads, Writes Access }

// Access is a part of the graph. The properties and labels of a new node belong to the node, not to keys and labels.
type Access struct {
	all    bool       // any part; as a write it stands for deleting too
	keys   tokens     // properties of entities
	labels tokens     // of nodes
	types  tokens     // relationships that are searched for, or created
	nodes  [][]string // searched for, by the labels they must have; or created, by their labels
}

// Everything returns the access to the whole graph.
func Everything() Access { return Access{all: true} }

// tokens is a set of labels, types or keys.
type tokens struct {
	all   bool
	names map[string]bool
}

func (t *tokens) add(names ...string) {
	for _, name := range names {
		if t.names == nil {
			t.names = map[string]bool{}
		}
		t.names[name] = true
	}
}

func (t *tokens) merge(other tokens) {
	t.all = t.all || other.all
	for name := range other.names {
		t.add(name)
	}
}

func (t tokens) empty() bool { return !t.all && len(t.names) == 0 }

func (t tokens) meets(other tokens) bool {
	if len(t.names) > len(other.names) {
		t, other = other, t
	}
	for name := range t.names {
		if other.names[name] {
			return true
		}
	}
	return t.all && !other.empty() || other.all && !t.empty()
}

// addLabels adds the names in a label expression.
func (t *tokens) addLabels(l ast.LabelExpr) {
	var operands []ast.LabelExpr
	switch l := l.(type) {
	case nil:
	case *ast.LabelName:
		t.add(l.Name)
	case *ast.LabelNot:
		t.addLabels(l.Operand)
	case *ast.LabelAnd:
		operands = l.Operands
	case *ast.LabelOr:
		operands = l.Operands
	default:
		t.all = true
	}
	for _, o := range operands {
		t.addLabels(o)
	}
}

// labelSetsMax bounds Access.nodes; an access with more stands for the whole graph.
const labelSetsMax = 64

func (a *Access) addNodes(labels []string) {
	if len(a.nodes) >= labelSetsMax {
		a.all = true
	} else if !slices.ContainsFunc(a.nodes, func(have []string) bool { return slices.Equal(have, labels) }) {
		a.nodes = append(a.nodes, labels)
	}
}

// Merge adds another access.
func (a *Access) Merge(other Access) {
	a.all = a.all || other.all
	a.keys.merge(other.keys)
	a.labels.merge(other.labels)
	a.types.merge(other.types)
	for _, labels := range other.nodes {
		a.addNodes(labels)
	}
}

// Empty tells whether the access leaves the graph alone.
func (a Access) Empty() bool {
	return !a.all && a.keys.empty() && a.labels.empty() && a.types.empty() && len(a.nodes) == 0
}

// Unbounded tells whether the access may be to any part of the graph, as deleting is.
func (a Access) Unbounded() bool { return a.all }

// Updates tells whether a write is to entities that may have existed before.
func (a Access) Updates() bool { return a.all || !a.keys.empty() || !a.labels.empty() }

// Changes tells whether the write a may change the result of a read.
func (a Access) Changes(read Access) bool {
	if a.all || read.all {
		return !a.Empty() && !read.Empty()
	}
	for _, created := range a.nodes {
		for _, required := range read.nodes {
			if !slices.ContainsFunc(required, func(label string) bool { return !slices.Contains(created, label) }) {
				return true
			}
		}
	}
	return a.keys.meets(read.keys) || a.labels.meets(read.labels) || a.types.meets(read.types)
}

// EffectsOf returns the effects of an operator that stands between two scopes, with those of all queries within it.
func (st *Statement) EffectsOf(op Operator, before, after Scope) Effects {
	e := effects{st: st}
	e.operator(op, before, after)
	return e.Effects
}

// QueryEffects returns the effects of all operators of a query.
func (st *Statement) QueryEffects(q *Query) Effects {
	e := effects{st: st}
	e.query(q)
	return e.Effects
}

// ReadsOf returns what an expression reads.
func (st *Statement) ReadsOf(x ast.Expr, s Scope) Access {
	e := effects{st: st}
	s.Walk(x, e.expression)
	return e.Reads
}

// ResultReads returns what is read to send the columns of a projection to the client: all of each entity.
func ResultReads(p *Project, before Scope) (a Access) {
	entities := slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool { return before.KindOf(i.Expr) != Value }) ||
		p.Star && slices.ContainsFunc(before.Variables(), func(v Variable) bool { return v.Kind != Value })
	a.keys.all, a.labels.all = entities, entities
	return a
}

type effects struct {
	Effects
	st *Statement
}

func (e *effects) query(q *Query) {
	for ; q != nil; q = q.Next {
		for _, p := range q.Branches {
			scopes := e.st.Scopes(p)
			for i, op := range p.Operators {
				e.operator(op, scopes[i], scopes[i+1])
			}
		}
	}
}

func (e *effects) operator(op Operator, before, after Scope) {
	WalkOperator(op, before, after, e.expression)
	for _, body := range Bodies(op) {
		e.query(body)
	}
	switch op := op.(type) {
	case *Match:
		e.Reads.all = e.Reads.all || op.Search != nil
		for _, part := range op.Parts {
			e.search(part.PathPattern, before)
		}
	case *Call:
		e.Reads.all, e.Writes.all = true, e.Writes.all || op.Procedure.Writes
	case *Update:
		e.update(op.Clause, before, after)
	}
}

func (e *effects) update(cl ast.Clause, before, after Scope) {
	for _, path := range updatedPaths(cl) {
		e.create(path, before)
	}
	switch cl := cl.(type) {
	case *ast.Merge:
		e.search(cl.Path, before)
		e.set(slices.Concat(cl.OnCreate, cl.OnMatch), after)
	case *ast.Set:
		e.set(cl.Items, after)
	case *ast.Remove:
		for _, i := range cl.Items {
			e.set([]ast.SetItem{{Property: i.Property, Dynamic: i.Dynamic, Labels: i.Labels}}, after)
		}
	case *ast.Delete:
		e.Writes.all = true
	}
}

// search notes what solving a pattern reads, apart from its expressions.
func (e *effects) search(p *ast.PathPattern, bound Scope) {
	for _, el := range p.Elements {
		switch el := el.(type) {
		case *ast.NodePattern:
			e.Reads.keys.addKeys(el.Properties)
			e.Reads.labels.addLabels(el.Labels)
			if el.Variable == nil || !bound.Has(el.Variable.Value) {
				e.Reads.addNodes(RequiredLabels(el.Labels))
			}
		case *ast.RelPattern:
			e.Reads.keys.addKeys(el.Properties)
			types, listed := TypeList(el.Types)
			e.Reads.types.add(types...)
			e.Reads.types.all = e.Reads.types.all || !listed
		case *ast.QuantifiedPath:
			e.search(el.Path, bound)
		}
	}
}

// addKeys adds the keys of a map, which may be nil or computed.
func (t *tokens) addKeys(properties ast.Expr) {
	m, literal := properties.(*ast.Map)
	if !literal {
		t.all = t.all || properties != nil
		return
	}
	for _, k := range m.Keys {
		t.add(k.Value)
	}
}

func (e *effects) create(p *ast.PathPattern, bound Scope) {
	for _, el := range p.Elements {
		switch el := el.(type) {
		case *ast.NodePattern:
			if el.Variable == nil || !bound.Has(el.Variable.Value) {
				e.Writes.addNodes(RequiredLabels(el.Labels))
				e.Writes.labels.all = e.Writes.labels.all || IsDynamic(el.Labels)
			}
		case *ast.RelPattern:
			e.Writes.types.addLabels(el.Types)
		}
	}
}

func (e *effects) set(items []ast.SetItem, s Scope) {
	for _, i := range items {
		switch {
		case i.Labels != nil:
			e.Writes.labels.addLabels(i.Labels)
		case i.Property != nil:
			e.Writes.keys.add(i.Property.Key.Value)
		case i.Dynamic != nil:
			e.Writes.keys.all = true
		default:
			e.Writes.keys.addKeys(i.Value)
			e.Writes.keys.all = e.Writes.keys.all || !i.Add
			if _, literal := i.Value.(*ast.Map); !literal && s.KindOf(i.Value) != Value {
				e.Reads.keys.all = true // it copies the properties of an entity
			}
		}
	}
}

// expression notes what x reads, apart from its operands.
func (e *effects) expression(x ast.Expr, s Scope) {
	reads := &e.Reads
	switch x := x.(type) {
	case *ast.Property:
		if !reads.keys.names[x.Key.Value] && s.KindOf(x.Subject) != Value {
			reads.keys.add(x.Key.Value)
		}
	case *ast.Index:
		if lit, ok := x.Index.(*ast.Literal); !reads.keys.all && (!ok || !lit.Value.IsNumber()) {
			reads.keys.all = s.KindOf(x.Subject) != Value
		}
	case *ast.MapProjection:
		for _, i := range x.Items {
			if reads.keys.all = reads.keys.all || i.AllProperties; i.Property != nil {
				reads.keys.add(i.Property.Value)
			}
		}
	case *ast.LabelPredicate:
		reads.labels.addLabels(x.Labels)
	case *ast.PatternExpr, *ast.PatternComprehension:
		e.search(patternOf(x), s)
	case *ast.Subquery:
		e.query(e.st.Subqueries[x])
	case *ast.Call:
		e.call(x, s)
	}
}

func (e *effects) call(call *ast.Call, s Scope) {
	name := FunctionName(call)
	given := func() bool {
		return slices.ContainsFunc(call.Args, func(a ast.Expr) bool { return s.KindOf(a) != Value })
	}
	switch f := e.st.Library.Functions[name]; {
	case name == "properties" || name == "keys" || name == "property_exists":
		e.Reads.keys.all = e.Reads.keys.all || given()
	case name == "labels":
		e.Reads.labels.all = true
	case f != nil && (f.Reach > fn.Given || strings.HasPrefix(name, "apoc.") && takesEntities(f) && given()):
		e.Reads.all = true
	}
}

// takesEntities tells whether an argument of f may be a node or relationship, or hold one.
func takesEntities(f *fn.Function) bool {
	inputs, _, _ := strings.Cut(f.Signature, ") :: ")
	return slices.ContainsFunc([]string{"ANY", "MAP", "NODE", "RELATIONSHIP", "PATH"}, func(typ string) bool { return strings.Contains(inputs, typ) })
}
