package match

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/plan"
	"graticule/graph"
)

// seekKind is how a seek compares.
type seekKind = plan.Kind

const (
	seekEqual        = plan.Equal
	seekIn           = plan.In
	seekLess         = plan.Less
	seekLessEqual    = plan.LessEqual
	seekGreater      = plan.Greater
	seekGreaterEqual = plan.GreaterEqual
	seekPrefix       = plan.Prefix
	seekSuffix       = plan.Suffix
	seekInfix        = plan.Infix
	seekExists       = plan.Exists
	seekWithin       = plan.Within   // no farther than more from value
	seekBox          = plan.Box      // in the box from value to more
	seekEither       = plan.Either   // as one of either says
	seekComputed     = plan.Computed // of is equal to value
)

// The keys of seeks by id(n) and elementId(n); no property is called so.
const (
	keyID        = plan.KeyID
	keyElementID = plan.KeyElementID
)

// known tells when the value of an expression is known: not before a row comes,
// always, or when the parameters are.
type known uint8

const (
	KnownLate known = iota
	knownAlways
	knownParameter
)

// KnownOf tells when e is known.
func KnownOf(e ast.Expr) known {
	switch e := e.(type) {
	case *ast.Literal:
		return knownAlways
	case *ast.Parameter:
		return knownParameter
	case *ast.Unary:
		return KnownOf(e.Operand)
	case *ast.Call:
		temporal := []string{"date", "time", "localtime", "datetime", "localdatetime"}
		if len(e.Args) == 1 && slices.Contains(temporal, logical.FunctionName(e)) {
			return KnownOf(e.Args[0])
		}
	case *ast.List:
		most := knownAlways
		for _, x := range e.Items {
			k := KnownOf(x)
			if k == KnownLate {
				return k
			}
			most = max(most, k)
		}
		return most
	}
	return KnownLate
}

// seek is node.key <kind> value.
type seek struct {
	kind        seekKind
	key         string
	value, more eval.Expr
	of          eval.Expr // of seekComputed: an expression of the entity alone
	known       known     // of value
	deps        map[int]bool
	tentative   bool      // its value may fail for a row that has to pass all the same
	either      []seek    // of the branches of a disjunction
	semi        *semiJoin // of plan.Related
	list        int       // numbers the list of IN from 1, if its length can be measured
}

// conjunct adds a condition to a pattern.
func (c *Compiler) conjunct(p *Pattern, condition logical.Condition) {
	e := condition.Expr
	if lit, ok := e.(*ast.Literal); ok && eval.Untrue(lit) {
		c.Fail(e, "InvalidArgumentType", "Type mismatch: expected Boolean but was %v", lit.Value.Kind())
	}
	pr := predicate{test: c.ConjunctTest(condition), deps: c.Deps(e), text: e.At().Text(c.Source)}
	pr.vector = c.Vector(e, pr.test)
	if join := c.related(e, pr.vector); join != nil {
		pr.vector = join
	}
	if !condition.Tentative {
		c.everyElement(&pr, e)
	}
	if p.whileWalking(&pr) {
		return
	}
	p.noted, p.tentative = p.noted[:0], condition.Tentative
	c.seeks(p, e)
	p.tentative = false
	p.noteLists()
	pr.notes = slices.Clone(p.noted)
	_, pr.labels = e.(*ast.LabelPredicate)
	pr.searches = ast.Any(e, logical.IsSearch)
	pr.semi = c.semiJoins(p, e, pr.deps)
	pr.reads = ReadsOf(e, c.Scope.Slots, nil)
	pr.differs, pr.alternatives = differs(e), c.alternatives(p, e)
	if len(p.Rels) > 0 {
		pr.operands = c.operands(e)
	}
	p.preds = append(p.preds, pr)
}

// operand is one side of an equality.
type operand struct {
	value eval.Expr
	deps  map[int]bool
}

// operands compiles both sides of an equality of values that depend on the row alone; nil for any other condition.
func (c *Compiler) operands(e ast.Expr) (out []operand) {
	x, ok := e.(*ast.Comparison)
	if !ok || len(x.Ops) != 1 || x.Ops[0] != ast.OpEqual || ast.Any(e, logical.IsSearch) || c.Plan.Volatile(e) {
		return nil
	}
	for _, side := range x.Operands {
		deps := c.Deps(side)
		if len(deps) == 0 {
			return nil
		}
		out = append(out, operand{c.Expr(side), deps})
	}
	return out
}

// seeks notes what an index may do for conjunct e.
func (c *Compiler) seeks(p *Pattern, e ast.Expr) {
	add := func(subject ast.Expr, kind seekKind, value ast.Expr) {
		var v *ast.Variable
		var key string
		switch x := subject.(type) {
		case *ast.Property:
			v, _ = x.Subject.(*ast.Variable)
			key = x.Key.Value
		case *ast.Call:
			if len(x.Args) == 1 && (kind == seekEqual || kind == seekIn) {
				v, _ = x.Args[0].(*ast.Variable)
			}
			switch logical.FunctionName(x) {
			case "id":
				key = keyID
			case "elementid":
				key = keyElementID
			default:
				return
			}
		}
		if v == nil {
			return
		}
		slot, ok := c.Scope.Slots[v.Name]
		if !ok {
			return
		}
		s := seek{kind: kind, key: key}
		if value != nil {
			if s.deps = c.Deps(value); s.deps[slot] {
				return
			}
			s.value, s.known = c.Expr(value), KnownOf(value)
			if kind == seekIn && eval.IsHeld(value) {
				c.lists++
				s.list = c.lists
			}
		}
		p.note(slot, s)
	}
	switch e := e.(type) {
	case *ast.LabelPredicate:
		v, ok := e.Operand.(*ast.Variable)
		if !ok || e.Not {
			return
		}
		for _, n := range p.Nodes {
			if slot, ok := c.Scope.Slots[v.Name]; ok && n.Slot == slot {
				n.Must = append(n.Must, logical.RequiredLabels(e.Labels)...)
				if n.anyOf == nil {
					n.anyOf = logical.PossibleLabels(e.Labels)
				}
			}
		}
	case *ast.Comparison:
		for i, op := range e.Ops {
			kinds, ok := map[ast.Op][2]seekKind{
				ast.OpEqual: {seekEqual, seekEqual}, ast.OpLess: {seekLess, seekGreater}, ast.OpLessEqual: {seekLessEqual, seekGreaterEqual},
				ast.OpGreater: {seekGreater, seekLess}, ast.OpGreaterEqual: {seekGreaterEqual, seekLessEqual},
			}[op]
			if ok {
				add(e.Operands[i], kinds[0], e.Operands[i+1])
				add(e.Operands[i+1], kinds[1], e.Operands[i])
				if op == ast.OpEqual {
					c.seekComputed(p, e.Operands[i], e.Operands[i+1])
					c.seekComputed(p, e.Operands[i+1], e.Operands[i])
				}
				c.seekNear(p, e.Operands[i], kinds[0], e.Operands[i+1])
				c.seekNear(p, e.Operands[i+1], kinds[1], e.Operands[i])
			}
		}
	case *ast.Binary:
		switch e.Op {
		case ast.OpOr:
			c.either(p, e)
		case ast.OpIn:
			add(e.Left, seekIn, e.Right)
		case ast.OpStartsWith:
			add(e.Left, seekPrefix, e.Right)
		case ast.OpEndsWith:
			add(e.Left, seekSuffix, e.Right)
		case ast.OpContains:
			add(e.Left, seekInfix, e.Right)
		}
	case *ast.Call:
		if logical.FunctionName(e) == "point.withinbbox" && len(e.Args) == 3 {
			c.seekSpace(p, seekBox, e.Args[0], e.Args[1], e.Args[2])
		}
	case *ast.IsNull:
		if e.Not {
			add(e.Operand, seekExists, nil)
		}
	}
}

// note hands a seek to the node or the single relationship of a slot.
func (p *Pattern) note(slot int, s seek) {
	s.tentative = p.tentative
	p.noted = append(p.noted, noted{slot, s})
	for _, n := range p.Nodes {
		if n.Slot == slot {
			n.seeks = append(n.seeks, s)
		}
	}
	for _, x := range p.Rels {
		if x.Slot == slot && !x.variable {
			x.seeks = append(x.seeks, s)
		}
	}
}

// seekComputed notes that an expression of one entity is equal to a value that other variables give.
func (c *Compiler) seekComputed(p *Pattern, of, value ast.Expr) {
	subject := of
	if x, ok := of.(*ast.Property); ok {
		subject = x.Subject
	}
	if _, plain := subject.(*ast.Variable); plain || ArgumentOf(of, "id") != nil || ArgumentOf(of, "elementid") != nil {
		return
	}
	own, deps := c.Deps(of), c.Deps(value)
	if len(own) != 1 || len(deps) == 0 {
		return
	}
	for _, e := range []ast.Expr{of, value} {
		if ast.Any(e, logical.IsSearch) || c.Plan.Volatile(e) {
			return
		}
	}
	for slot := range own {
		if !deps[slot] {
			p.note(slot, seek{kind: seekComputed, key: plan.KeyComputed, of: c.Expr(of), value: c.Expr(value), deps: deps})
		}
	}
}

// hashes tells whether s is an equality with a value of the row, which a table can answer.
func (s seek) hashes() bool {
	return len(s.deps) > 0 && (s.kind == seekEqual && s.key != keyID && s.key != keyElementID || s.kind == seekComputed)
}

// and returns the equality that holds where two on the entity in a slot do.
func (s seek) and(other seek, slot int) seek {
	pair := func(first, second eval.Expr) eval.Expr {
		return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
			a, err := first(r, f)
			if err != nil || a.IsNull() {
				return graph.Null, err
			}
			b, err := second(r, f)
			return graph.List([]graph.Value{a, b}), err
		}
	}
	key := func(s seek) eval.Expr {
		return func(r *eval.Run, f eval.Frame) (graph.Value, error) { return s.keyOf(r, f, slot) }
	}
	return seek{kind: seekComputed, of: pair(key(s), key(other)), value: pair(s.value, other.value)}
}

// keyOf returns what an equality compares of the entity in a slot.
func (s *seek) keyOf(r *eval.Run, f eval.Frame, slot int) (graph.Value, error) {
	if s.of != nil {
		return s.of(r, f)
	}
	return r.Property(f[slot], s.key)
}

// seekNear notes point.distance(v.key, centre) < limit.
func (c *Compiler) seekNear(p *Pattern, e ast.Expr, kind seekKind, limit ast.Expr) {
	call, ok := e.(*ast.Call)
	if !ok || logical.FunctionName(call) != "point.distance" || len(call.Args) != 2 || kind != seekLess && kind != seekLessEqual {
		return
	}
	c.seekSpace(p, seekWithin, call.Args[0], call.Args[1], limit)
	c.seekSpace(p, seekWithin, call.Args[1], call.Args[0], limit)
}

// seekSpace notes a condition on where the point v.key is.
func (c *Compiler) seekSpace(p *Pattern, kind seekKind, point, value, more ast.Expr) {
	x, ok := point.(*ast.Property)
	if !ok {
		return
	}
	v, ok := x.Subject.(*ast.Variable)
	if !ok {
		return
	}
	slot, ok := c.Scope.Slots[v.Name]
	if !ok {
		return
	}
	s := seek{kind: kind, key: x.Key.Value, deps: c.Deps(value)}
	for d := range c.Deps(more) {
		s.deps[d] = true
	}
	if s.deps[slot] {
		return
	}
	s.value, s.more = c.Expr(value), c.Expr(more)
	p.note(slot, s)
}
