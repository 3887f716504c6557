package exec

import (
	"slices"

	"graticule/cypher/ast"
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
	knownLate known = iota
	knownAlways
	knownParameter
)

// knownOf tells when e is known.
func knownOf(e ast.Expr) known {
	switch e := e.(type) {
	case *ast.Literal:
		return knownAlways
	case *ast.Parameter:
		return knownParameter
	case *ast.Unary:
		return knownOf(e.Operand)
	case *ast.List:
		most := knownAlways
		for _, x := range e.Items {
			k := knownOf(x)
			if k == knownLate {
				return k
			}
			most = max(most, k)
		}
		return most
	}
	return knownLate
}

// seek is node.key <kind> value.
type seek struct {
	kind        seekKind
	key         string
	value, more eval
	of          eval  // of seekComputed: an expression of the entity alone
	known       known // of value
	deps        map[int]bool
	tentative   bool   // its value may fail for a row that has to pass all the same
	either      []seek // of the branches of a disjunction
	list        int    // numbers the list of IN from 1, if its length can be measured
}

// conjunct adds a condition to a pattern.
func (c *compiler) conjunct(p *pattern, condition logical.Condition) {
	e := condition.Expr
	if lit, ok := e.(*ast.Literal); ok && untrue(lit) {
		c.fail(e, "InvalidArgumentType", "Type mismatch: expected Boolean but was %v", lit.Value.Kind())
	}
	pr := predicate{test: c.conjunctTest(condition), deps: c.deps(e), text: e.At().Text(c.source)}
	pr.vector = c.vector(e, pr.test)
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
	pr.reads = readsOf(e, c.scope.slots, nil)
	pr.differs, pr.alternatives = differs(e), c.alternatives(p, e)
	p.preds = append(p.preds, pr)
}

// seeks notes what an index may do for conjunct e.
func (c *compiler) seeks(p *pattern, e ast.Expr) {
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
		slot, ok := c.scope.slots[v.Name]
		if !ok {
			return
		}
		s := seek{kind: kind, key: key}
		if value != nil {
			if s.deps = c.deps(value); s.deps[slot] {
				return
			}
			s.value, s.known = c.expr(value), knownOf(value)
			if kind == seekIn && isHeld(value) {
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
		for _, n := range p.nodes {
			if slot, ok := c.scope.slots[v.Name]; ok && n.slot == slot {
				n.must = append(n.must, logical.RequiredLabels(e.Labels)...)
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
func (p *pattern) note(slot int, s seek) {
	s.tentative = p.tentative
	p.noted = append(p.noted, noted{slot, s})
	for _, n := range p.nodes {
		if n.slot == slot {
			n.seeks = append(n.seeks, s)
		}
	}
	for _, x := range p.rels {
		if x.slot == slot && !x.variable {
			x.seeks = append(x.seeks, s)
		}
	}
}

// seekComputed notes that an expression of one entity is equal to a value that other variables give.
func (c *compiler) seekComputed(p *pattern, of, value ast.Expr) {
	subject := of
	if x, ok := of.(*ast.Property); ok {
		subject = x.Subject
	}
	if _, plain := subject.(*ast.Variable); plain || argumentOf(of, "id") != nil || argumentOf(of, "elementid") != nil {
		return
	}
	own, deps := c.deps(of), c.deps(value)
	if len(own) != 1 || len(deps) == 0 {
		return
	}
	for _, e := range []ast.Expr{of, value} {
		if ast.Any(e, logical.IsSearch) || c.plan.Volatile(e) {
			return
		}
	}
	for slot := range own {
		if !deps[slot] {
			p.note(slot, seek{kind: seekComputed, key: plan.KeyComputed, of: c.expr(of), value: c.expr(value), deps: deps})
		}
	}
}

// keyOf returns what an equality compares of the entity in a slot.
func (s *seek) keyOf(r *run, f frame, slot int) (graph.Value, error) {
	if s.of != nil {
		return s.of(r, f)
	}
	return r.property(f[slot], s.key)
}

// seekNear notes point.distance(v.key, centre) < limit.
func (c *compiler) seekNear(p *pattern, e ast.Expr, kind seekKind, limit ast.Expr) {
	call, ok := e.(*ast.Call)
	if !ok || logical.FunctionName(call) != "point.distance" || len(call.Args) != 2 || kind != seekLess && kind != seekLessEqual {
		return
	}
	c.seekSpace(p, seekWithin, call.Args[0], call.Args[1], limit)
	c.seekSpace(p, seekWithin, call.Args[1], call.Args[0], limit)
}

// seekSpace notes a condition on where the point v.key is.
func (c *compiler) seekSpace(p *pattern, kind seekKind, point, value, more ast.Expr) {
	x, ok := point.(*ast.Property)
	if !ok {
		return
	}
	v, ok := x.Subject.(*ast.Variable)
	if !ok {
		return
	}
	slot, ok := c.scope.slots[v.Name]
	if !ok {
		return
	}
	s := seek{kind: kind, key: x.Key.Value, deps: c.deps(value)}
	for d := range c.deps(more) {
		s.deps[d] = true
	}
	if s.deps[slot] {
		return
	}
	s.value, s.more = c.expr(value), c.expr(more)
	p.note(slot, s)
}
