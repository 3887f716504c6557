package match

import (
	"slices"
	"sync/atomic"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/plan"
	"graticule/graph"
)

// Compiler compiles patterns.
type Compiler struct {
	eval.Compiler
	Constant bool // the statement writes, but nothing that the operator at hand reads
	patterns int  // compiled so far
	// Repeatable: the MATCH at hand allows a relationship more than once.
	Repeatable bool
	lists      int              // of IN, whose lengths plans depend on
	Labels     map[int][]string // that earlier patterns asked of the nodes in slots
}

// A Pattern is a compiled set of path patterns that are solved together: the
// relationships of one pattern are all different.
type Pattern struct {
	id    int // of its instance in a run
	Nodes []*Node
	Rels  []*Rel
	Paths []PathBinding
	preds []predicate // from WHERE and inline predicates
	never bool        // a relationship variable stands twice: nothing can match

	Repeatable bool // REPEATABLE ELEMENTS: relationships may be the same

	// What follows the pattern, when that is known. needed holds the slots it
	// reads; with distinct, it does not care how often a row comes, with once it takes
	// no second one; with counting, all it does with the rows of a group is to count them.
	Needed   map[int]bool
	Distinct bool
	Once     bool
	Counting bool
	// Weighable tells that a row may stand for many, whatever is computed of it.
	Weighable bool
	Computes  bool           // aggregates compute on each weighted row, which then costs about as much as it saves
	Reads     []variableRead // how the needed slots are used

	Measured map[int]bool  // slots of paths and lists of which min(length) is taken; that alone does not make them needed
	lengths  []PathBinding // paths of which only the length is computed
	Lists    []seek        // conditions `IN list` whose lists are measured before planning

	Wish    *OrderWish
	Ordered bool // what follows may rest on the order of its rows: a run keeps its plan
	// In a statement that writes, Stable tells that what it reads does not change while its steps exist.
	Stable bool
	// Awaited tells that no write begins before the pattern has given its last row.
	Awaited bool
	// whole tells that the consumer takes all rows, so that the pattern may be
	// solved in parts that are joined.
	whole bool

	hints     map[int]*plan.Hint // of nodes, by slot
	tentative bool               // the conjunct being compiled is
	dynamic   bool               // labels or types are computed
	noted     []noted            // by the conjunct being compiled

	later   []func() // compiling that waits until all variables of the pattern are known
	planned atomic.Pointer[planned]
}

type Node struct {
	Slot   int
	Name   string // for plans
	Bound  bool   // by an earlier clause
	Labels ast.LabelExpr
	test   eval.LabelTest // nil when no labels
	plain  string         // the label when test asks for it alone, "" otherwise
	Must   []string       // labels that any match has
	likely []string       // labels that an earlier pattern asked for; only for estimates
	anyOf  []string       // labels of which any match has one; nil when not known
	Props  []PropEquals
	seeks  []seek // conditions of WHERE that an index may answer; WHERE checks them again

	scanRows int // in a chunk of its scan, if more than chunkRows
}

type PropEquals struct {
	Key   string
	Value eval.Expr
	known known // of value
	deps  map[int]bool
}

// noted is a seek with the slot of what it is on.
type noted struct {
	slot int
	seek seek
}

type Rel struct {
	Slot      int // a relationship; a list of them when variable
	name      string
	bound     bool
	From, To  *Node
	Direction graph.Direction
	Types     []string
	test      eval.LabelTest // for type expressions that are no plain list, and conditions on each relationship
	where     []string       // these conditions, for plans
	reads     map[int]bool   // slots that these conditions read, besides the relationship's
	stops     []elementTest  // of each node that a walk comes to
	Props     []PropEquals
	seeks     []seek // as of a node
	variable  bool   // var-length: the slot holds a list
	min, max  int64
	nodesFrom int         // slot for the list of nodes that its steps leave, -1: none
	nodesTo   int         // slot for the list of nodes that its steps reach, -1: none
	relsTo    int         // slot for the list of relationships of a group variable, -1: none
	shortest  string      // "", shortestPath or allShortestPaths
	pathSlot  int         // of the path around shortestPath, -1: none
	repeat    *repetition // of a quantified path pattern
	selection *selection  // of a path with a selector
	within    *selection  // of which x is a part
	walk      bool        // its relationships may repeat
	clause    int         // tells the MATCH clauses of a joined pattern apart
}

// isLocal tells whether the conditions of x need nothing but x itself and
// what is solved before the pattern.
func (x *Rel) isLocal(inPattern map[int]bool) bool {
	return !slices.ContainsFunc(x.Props, func(p PropEquals) bool {
		for d := range p.deps {
			if inPattern[d] {
				return true
			}
		}
		return false
	})
}

type PathBinding struct {
	Slot     int
	Elements []any // *patternNode, *patternRel alternating
}

// predicate is one conjunct with the slots it needs.
type predicate struct {
	test   eval.Expr
	vector eval.Vector // test for chunks; nil: row by row
	deps   map[int]bool
	text   string  // for plans
	notes  []noted // what an index may do for it
	labels bool    // a test of labels that the node knows of
	// Of a pattern or a subquery within it, which takes longer than all else.
	searches bool
	semi     *semiJoin // that can find one of its nodes; may be nil
	// Of all(x IN nodes(path) WHERE …), or relationships(path): the condition
	// alone, so that a search need not go where it fails. nil for any other.
	each       eval.Expr
	eachVector eval.Vector // each for chunks
	eachSlot   int         // of x
	eachOf     int         // of the path, or of the list of relationships
	eachRel    bool
	eachDeps   map[int]bool
	walk       *walkCondition // what a walk may check in place of test; nil for most

	reads        []variableRead
	operands     []operand     // of an equality that a join may look up; nil for any other
	differs      bool          // it is a <> b of two variables
	alternatives [][]predicate // of a disjunction, each a conjunction; nil: it is not worth splitting
}

// OnePath compiles a pattern of one path. where may be nil.
func (c *Compiler) OnePath(path *ast.PathPattern, where ast.Expr) *Pattern {
	return c.Pattern([]logical.Part{{PathPattern: path}}, logical.Conditions(where))
}

// Pattern compiles path patterns in the current scope; new variables are bound in it.
func (c *Compiler) Pattern(parts []logical.Part, where []logical.Condition) *Pattern {
	known := map[string]bool{}
	for n := range c.Scope.Slots {
		known[n] = true
	}
	return c.patternIn(parts, where, known)
}

func (c *Compiler) patternIn(parts []logical.Part, where []logical.Condition, known map[string]bool) *Pattern {
	p := &Pattern{id: c.patterns, Repeatable: c.Repeatable, Stable: c.Constant}
	c.patterns++
	var inline []ast.Expr
	for _, part := range parts {
		before := len(p.Rels)
		inline = append(inline, c.path(p, part.PathPattern, known)...)
		for _, x := range p.Rels[before:] {
			x.clause = part.Clause
		}
	}
	if size := len(p.Nodes) + len(p.Rels); size > patternMax {
		c.Fail(parts[0], "", "A pattern of %d nodes and relationships is too large; the limit is %d. Split it up into several clauses.", size, patternMax)
	}
	c.Repeatable = false // not for the patterns within expressions
	c.conditions(p, inline)
	for _, condition := range where {
		c.conjunct(p, condition)
	}
	c.Repeatable = p.Repeatable
	return p
}

// conditions compiles what may name any variable of the pattern. Properties
// that name other variables of it wait for them, as predicates do.
func (c *Compiler) conditions(p *Pattern, where []ast.Expr) {
	for _, f := range p.later {
		f()
	}
	p.later = nil
	inPattern := p.OwnSlots()
	for _, n := range p.Nodes {
		p.release(n.Slot, &n.Props, inPattern)
	}
	for _, x := range p.Rels {
		p.release(x.Slot, &x.Props, inPattern)
	}
	for _, e := range where {
		for _, condition := range logical.Conditions(e) {
			c.conjunct(p, condition)
		}
	}
}

// OwnSlots gives the slots that solving p fills.
func (p *Pattern) OwnSlots() map[int]bool {
	own := map[int]bool{}
	for _, n := range p.Nodes {
		if !n.Bound {
			own[n.Slot] = true
		}
	}
	for _, x := range p.Rels {
		if !x.bound {
			own[x.Slot] = true
		}
		for _, s := range x.moreSlots() {
			own[s] = true
		}
	}
	for _, b := range slices.Concat(p.Paths, p.lengths) {
		own[b.Slot] = true
	}
	return own
}

// moreSlots gives the slots x fills besides its own.
func (x *Rel) moreSlots() []int {
	var out []int
	for _, s := range []int{x.nodesFrom, x.nodesTo, x.relsTo, x.pathSlot} {
		if s >= 0 {
			out = append(out, s)
		}
	}
	if x.repeat != nil {
		for _, g := range x.repeat.groups {
			out = append(out, g.group)
		}
	}
	if x.selection != nil {
		out = append(out, x.selection.slots...)
	}
	return out
}

// release turns the properties of an entity that depend on the pattern itself into predicates.
func (p *Pattern) release(slot int, props *[]PropEquals, inPattern map[int]bool) {
	var stay []PropEquals
	for _, e := range *props {
		depends := false
		for d := range e.deps {
			depends = depends || inPattern[d]
		}
		if !depends {
			stay = append(stay, e)
			continue
		}
		deps := map[int]bool{slot: true}
		for d := range e.deps {
			deps[d] = true
		}
		p.preds = append(p.preds, predicate{deps: deps, text: e.Key, test: func(r *eval.Run, f eval.Frame) (graph.Value, error) {
			want, err := e.Value(r, f)
			if err != nil {
				return graph.Null, err
			}
			entities := f[slot : slot+1]
			if f[slot].Kind() == graph.KindList { // of a variable-length relationship
				entities = f[slot].AsList()
			}
			for _, entity := range entities {
				have, err := r.Property(entity, e.Key)
				if equal := graph.Equal(have, want); err != nil || !equal.IsTrue() {
					return equal, err
				}
			}
			return graph.Bool(true), nil
		}})
		if p.noted = p.noted[:0]; !e.deps[slot] {
			p.note(slot, seek{kind: seekEqual, key: e.Key, value: e.Value, deps: e.deps})
		}
		p.preds[len(p.preds)-1].notes = slices.Clone(p.noted)
	}
	*props = stay
}

// path adds one path pattern and gives its inline WHERE expressions.
func (c *Compiler) path(p *Pattern, part *ast.PathPattern, known map[string]bool) (inline []ast.Expr) {
	if s := part.Selector; s != nil && s.Kind != "ALL" {
		c.selected(p, part, known)
		return nil
	}
	pathSlot := c.pathVariable(part)
	elements := c.elements(p, part, known, &inline)
	if part.Mode == "ACYCLIC" {
		if pathSlot < 0 {
			pathSlot = c.Slot()
		}
		p.preds = append(p.preds, acyclic(pathSlot))
	}
	if part.Where != nil {
		inline = append(inline, part.Where)
	}
	if pathSlot >= 0 {
		p.Paths = append(p.Paths, PathBinding{Slot: pathSlot, Elements: elements})
		for _, el := range elements {
			if x, ok := el.(*Rel); ok && x.shortest != "" {
				x.pathSlot = pathSlot
			}
		}
	}
	return inline
}

func (c *Compiler) pathVariable(part *ast.PathPattern) int {
	if part.Variable == nil {
		return -1
	}
	if _, ok := c.Scope.Slots[part.Variable.Value]; ok {
		c.Fail(part.Variable, "VariableAlreadyBound", "Variable `%s` already declared", part.Variable.Value)
	}
	return c.Bind(part.Variable.Value, eval.PathVar)
}

// elements compiles the elements of a path in order, with the nodes that
// quantified paths leave out.
func (c *Compiler) elements(p *Pattern, part *ast.PathPattern, known map[string]bool, inline *[]ast.Expr) []any {
	var out []any
	var last *Node
	var pending *Rel
	arrive := func(n *Node) {
		if pending != nil {
			pending.From, pending.To = last, n
			out = append(out, pending)
			pending = nil
		}
		out = append(out, n)
		last = n
	}
	anonymous := func() *Node {
		n := &Node{Slot: c.Slot()}
		p.Nodes = append(p.Nodes, n)
		return n
	}
	for _, el := range flatten(part) {
		switch el := el.(type) {
		case *ast.NodePattern:
			n := c.node(p, el, known)
			if el.Where != nil {
				*inline = append(*inline, el.Where)
			}
			if last != nil && pending == nil { // two nodes in a row stand for one
				p.preds = append(p.preds, sameNode(last, n))
				last = n
				continue
			}
			arrive(n)
		case *ast.RelPattern:
			pending = c.rel(p, el, known)
			pending.shortest = part.Shortest
			if el.Where != nil {
				*inline = append(*inline, el.Where)
			}
		case *ast.QuantifiedPath:
			if last == nil || pending != nil {
				arrive(anonymous())
			}
			pending = c.quantified(p, el, known)
		case wherePart:
			*inline = append(*inline, el.Expr)
		}
	}
	if pending != nil {
		arrive(anonymous())
	}
	return out
}

// acyclic is the condition that a path visits no node twice.
func acyclic(path int) predicate {
	return predicate{deps: map[int]bool{path: true}, text: "acyclic path", test: func(_ *eval.Run, f eval.Frame) (graph.Value, error) {
		nodes := f[path].AsPath().Nodes
		for i, n := range nodes {
			for _, m := range nodes[:i] {
				if n.NodeID() == m.NodeID() {
					return graph.False, nil
				}
			}
		}
		return graph.True, nil
	}}
}

// sameRel is the condition that two places of a pattern hold one relationship.
func sameRel(a, b int) predicate {
	return predicate{deps: map[int]bool{a: true, b: true}, text: "same relationship", test: func(_ *eval.Run, f eval.Frame) (graph.Value, error) {
		return graph.Equal(f[a], f[b]), nil
	}}
}

func sameNode(a, b *Node) predicate {
	return predicate{deps: map[int]bool{a.Slot: true, b.Slot: true}, text: "same node", test: func(_ *eval.Run, f eval.Frame) (graph.Value, error) {
		return graph.Bool(f[a.Slot].NodeID() == f[b.Slot].NodeID()), nil
	}}
}

// wherePart is the WHERE of a parenthesised path among flattened elements.
type wherePart struct{ ast.Expr }

// flatten gives the elements of a path with parenthesised, unrepeated paths dissolved.
func flatten(part *ast.PathPattern) []any {
	var out []any
	for _, el := range part.Elements {
		if r, ok := el.(*ast.RelPattern); ok && r.Quantifier != nil && r.Where != nil { // WHERE sees one relationship
			one := *r
			one.Quantifier = nil
			path := &ast.PathPattern{Span: r.Span, Elements: []ast.PatternElement{&ast.NodePattern{Span: r.Span}, &one, &ast.NodePattern{Span: r.Span}}}
			out = append(out, &ast.QuantifiedPath{Span: r.Span, Path: path, Quantifier: *r.Quantifier})
			continue
		}
		q, ok := el.(*ast.QuantifiedPath)
		if !ok || q.Quantifier.Min >= 0 {
			out = append(out, el)
			continue
		}
		out = append(out, flatten(q.Path)...)
		if q.Path.Where != nil {
			out = append(out, wherePart{q.Path.Where})
		}
	}
	return out
}

func (c *Compiler) node(p *Pattern, el *ast.NodePattern, known map[string]bool) *Node {
	var n *Node
	if el.Variable != nil {
		name := el.Variable.Value
		if slot, ok := c.Scope.Slots[name]; ok {
			if k := c.Scope.Kinds[name]; k != eval.NodeVar && k != eval.AnyVar {
				c.Fail(el.Variable, "VariableTypeConflict", "Type mismatch: %s defined with conflicting type (expected Node)", name)
			}
			for _, x := range p.Nodes {
				if x.Slot == slot {
					n = x
				}
			}
			if n == nil {
				n = &Node{Slot: slot, Name: name, Bound: known[name], likely: c.Labels[slot]}
				p.Nodes = append(p.Nodes, n)
			}
		} else {
			n = &Node{Slot: c.Bind(name, eval.NodeVar), Name: name}
			p.Nodes = append(p.Nodes, n)
		}
	} else {
		n = &Node{Slot: c.Slot()}
		p.Nodes = append(p.Nodes, n)
	}
	if el.Labels != nil {
		p.dynamic = p.dynamic || logical.IsDynamic(el.Labels)
		test := c.LabelTest(el.Labels)
		if l, ok := el.Labels.(*ast.LabelName); ok && n.test == nil {
			n.plain = l.Name
		} else {
			n.plain = ""
		}
		if n.test != nil {
			first, second := n.test, test
			test = func(r *eval.Run, f eval.Frame, v graph.Value) (bool, error) {
				if ok, err := first(r, f, v); !ok || err != nil {
					return false, err
				}
				return second(r, f, v)
			}
		}
		n.test = test
		n.Labels = el.Labels
		n.Must = append(n.Must, logical.RequiredLabels(el.Labels)...)
		if n.anyOf == nil {
			n.anyOf = logical.PossibleLabels(el.Labels)
		}
	}
	p.later = append(p.later, func() { n.Props = append(n.Props, c.propEquals(el.Properties)...) })
	return n
}

func (c *Compiler) propEquals(e ast.Expr) []PropEquals {
	m, ok := e.(*ast.Map)
	if e != nil && !ok {
		c.Fail(e, "InvalidParameterUse", "Parameter maps cannot be used in MATCH or MERGE patterns (use a literal map instead, e.g. {id: $param.id})")
	}
	if m == nil {
		return nil
	}
	var out []PropEquals
	for i, k := range m.Keys {
		out = append(out, PropEquals{Key: k.Value, Value: c.Expr(m.Values[i]), known: KnownOf(m.Values[i]), deps: c.Deps(m.Values[i])})
	}
	return out
}

func newRel() *Rel {
	return &Rel{min: 1, max: 1, nodesFrom: -1, nodesTo: -1, relsTo: -1, pathSlot: -1}
}

func (c *Compiler) rel(p *Pattern, el *ast.RelPattern, known map[string]bool) *Rel {
	rel := newRel()
	rel.Direction, rel.walk = el.Direction, p.Repeatable
	q := el.Length
	if q == nil {
		q = el.Quantifier
	}
	if q != nil {
		rel.variable, rel.min, rel.max = true, q.Min, q.Max
		if !q.HasMin && el.Length != nil {
			rel.min = 1
		}
	}
	kind := eval.RelVar
	if rel.variable {
		kind = eval.RelListVar
	}
	if el.Variable != nil {
		name := el.Variable.Value
		rel.name = name
		if slot, ok := c.Scope.Slots[name]; ok {
			if k := c.Scope.Kinds[name]; k != kind && k != eval.AnyVar {
				c.Fail(el.Variable, "VariableTypeConflict", "Type mismatch: %s defined with conflicting type (expected Relationship)", name)
			}
			if p.Repeatable && !known[name] {
				rel.Slot = c.Slot()
				p.preds = append(p.preds, sameRel(slot, rel.Slot))
			} else {
				p.never = p.never || !known[name]
				rel.Slot, rel.bound = slot, true
			}
		} else {
			rel.Slot = c.Bind(name, kind)
		}
	} else {
		rel.Slot = c.Slot()
	}
	if el.Types != nil {
		p.dynamic = p.dynamic || logical.IsDynamic(el.Types)
		var ok bool
		if rel.Types, ok = logical.TypeList(el.Types); !ok {
			rel.Types, rel.test = nil, c.LabelTest(el.Types)
		}
	}
	p.later = append(p.later, func() { rel.Props = c.propEquals(el.Properties) })
	p.Rels = append(p.Rels, rel)
	return rel
}

// sameClause returns those of the relationships from which x has to differ.
func (x *Rel) sameClause(rels []*Rel) []*Rel {
	return slices.DeleteFunc(slices.Clone(rels), func(other *Rel) bool { return other.clause != x.clause })
}

// mayRepeat tells whether one relationship could stand in two of the clauses that were joined.
func (p *Pattern) mayRepeat() bool {
	for i, x := range p.Rels {
		if slices.ContainsFunc(p.Rels[:i], func(other *Rel) bool { return other.clause != x.clause && x.mayShare(other) }) {
			return true
		}
	}
	return false
}
