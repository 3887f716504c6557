package match

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// repetition is a quantified path pattern, solved once for each repetition.
type repetition struct {
	inner       *Pattern
	first, last *Node // of inner; first is set before each repetition
	groups      []groupVariable
	rels        []int        // slots of inner relationships in path order; single ones and lists
	slots       []int        // all slots of inner
	outside     map[int]bool // slots from outside that its conditions read
}

// groupVariable is a variable inside a repetition and the list of its values outside.
type groupVariable struct{ single, group int }

// quantified compiles a quantified path pattern as a relationship of variable length.
func (c *Compiler) quantified(p *Pattern, q *ast.QuantifiedPath, known map[string]bool) *Rel {
	x := newRel()
	x.variable, x.min, x.max = true, q.Quantifier.Min, q.Quantifier.Max
	x.Slot = c.Slot()
	outer := c.Scope
	c.Scope = outer.Clone()
	visible := map[string]bool{}
	for n := range c.Scope.Slots {
		visible[n] = true
	}
	inner := &Pattern{id: c.patterns, Repeatable: p.Repeatable}
	x.walk = p.Repeatable
	c.patterns++
	var inline []ast.Expr
	pathSlot := c.pathVariable(q.Path)
	elements := c.elements(inner, q.Path, visible, &inline)
	if pathSlot >= 0 {
		inner.Paths = append(inner.Paths, PathBinding{Slot: pathSlot, Elements: elements})
	}
	rep := &repetition{inner: inner, first: elements[0].(*Node), last: elements[len(elements)-1].(*Node)}
	for _, el := range elements {
		if r, ok := el.(*Rel); ok {
			rep.rels = append(rep.rels, r.Slot)
		}
	}
	if len(rep.rels) == 0 {
		c.Fail(q, "UnexpectedSyntax", "A quantified path pattern needs to have at least one relationship.")
	}
	var later []ast.Expr // conditions that name what stands behind the repetition
	where := slices.DeleteFunc(logical.Operands(nil, q.Path.Where, ast.OpAnd), func(e ast.Expr) bool {
		names := logical.Mentions(e)
		for n := range names {
			if _, known := c.Scope.Slots[n]; !known {
				later = append(later, e)
				return true
			}
		}
		return false
	})
	c.Repeatable = false
	c.conditions(inner, append(inline, where...))
	c.Repeatable = p.Repeatable
	own := inner.OwnSlots()
	rep.outside = map[int]bool{}
	inner.conditionReads(rep.outside)
	maps.DeleteFunc(rep.outside, func(slot int, _ bool) bool { return own[slot] })
	rep.first.Bound = true
	for s := range own {
		rep.slots = append(rep.slots, s)
	}
	if !own[rep.first.Slot] {
		rep.slots = append(rep.slots, rep.first.Slot)
	}
	slices.Sort(rep.slots)
	innerScope := c.Scope
	c.Scope = outer
	for _, name := range innerScope.Names() {
		if visible[name] {
			continue
		}
		kind := eval.AnyVar
		if innerScope.Kinds[name] == eval.RelVar {
			kind = eval.RelListVar
		}
		if _, taken := c.Scope.Slots[name]; taken {
			c.Fail(q, "VariableAlreadyBound", "The variable `%s` is already declared and cannot be a group variable", name)
		}
		rep.groups = append(rep.groups, groupVariable{single: innerScope.Slots[name], group: c.Bind(name, kind)})
	}
	if later != nil {
		p.later = append(p.later, func() { c.eachRepetition(p, x, innerScope, later) })
	}
	p.Rels = append(p.Rels, x)
	if len(later) == 0 && rep.simple(x) {
		return x
	}
	x.repeat = rep
	return x
}

// eachRepetition adds conditions on the steps of a repetition that can be told
// only when the whole pattern is solved.
func (c *Compiler) eachRepetition(p *Pattern, x *Rel, inner *eval.Scope, conditions []ast.Expr) {
	rep, saved := x.repeat, c.Scope
	defer func() { c.Scope = saved }()
	c.Scope = saved.Clone()
	deps := map[int]bool{x.Slot: true}
	for _, g := range rep.groups {
		for name, slot := range inner.Slots {
			if slot == g.single {
				c.Scope.Slots[name], c.Scope.Kinds[name] = slot, inner.Kinds[name]
			}
		}
		deps[g.group] = true
	}
	for _, e := range conditions {
		test := c.Boolean(e)
		for slot := range c.Deps(e) {
			if !slices.Contains(rep.slots, slot) {
				deps[slot] = true
			}
		}
		p.preds = append(p.preds, predicate{deps: deps, text: "each repetition", test: func(r *eval.Run, f eval.Frame) (graph.Value, error) {
			if len(f[x.Slot].AsListOrNil()) == 0 {
				return graph.True, nil
			} else if len(rep.groups) == 0 { // all repetitions are alike
				return test(r, f)
			}
			for i := range f[rep.groups[0].group].AsList() {
				for _, g := range rep.groups {
					f[g.single] = f[g.group].AsList()[i]
				}
				if v, err := test(r, f); err != nil || !v.IsTrue() {
					return graph.False, err
				}
			}
			return graph.True, nil
		}})
	}
}

// simple turns ((a)-[r]->(b)){m,n} without conditions on a and b into a plain
// relationship of variable length, which is solved faster.
func (rep *repetition) simple(x *Rel) bool {
	in := rep.inner
	if len(in.Nodes) != 2 || len(in.Rels) != 1 || len(in.Paths) > 0 || in.Rels[0].variable || in.Rels[0].bound || in.Nodes[0].Slot == in.Nodes[1].Slot {
		return false
	}
	for _, n := range in.Nodes {
		if n.test != nil || len(n.Props) > 0 || len(n.seeks) > 0 {
			return false
		}
	}
	r, own := in.Rels[0], in.OwnSlots()
	own[rep.first.Slot] = true
	for _, pr := range in.preds {
		for s := range pr.deps {
			if own[s] && s != r.Slot {
				return false
			}
		}
	}
	x.Direction, x.Types, x.test, x.Props = r.Direction, r.Types, r.test, r.Props
	for _, pr := range in.preds {
		x.require(r.Slot, pr.test, pr.deps, pr.text)
	}
	for _, g := range rep.groups {
		switch g.single {
		case rep.first.Slot:
			x.nodesFrom = g.group
		case rep.last.Slot:
			x.nodesTo = g.group
		case r.Slot:
			x.relsTo = g.group
		}
	}
	return true
}

// reversible tells whether the repetitions of x can be walked from their end. own are the slots of its pattern.
func (x *Rel) reversible(own map[int]bool) bool {
	for slot := range x.repeat.outside {
		if own[slot] {
			return false
		}
	}
	return x.within == nil && !x.repeat.inner.dynamic && !x.repeat.inner.never &&
		!slices.ContainsFunc(x.repeat.inner.Nodes, func(n *Node) bool { return n.Bound && n != x.repeat.first })
}

// from returns the repetition as it is walked from its first node, or else from its last.
func (rep *repetition) from(first bool) *repetition {
	if first {
		return rep
	}
	back := *rep
	inner, copies := rep.inner.clone()
	back.inner, back.first, back.last = inner, copies[rep.last], copies[rep.first]
	back.last.Bound = false
	back.first.Bound = true
	back.rels = slices.Clone(rep.rels)
	slices.Reverse(back.rels)
	return &back
}

// expandRepeat walks the repetitions depth first from a solved end.
func (x *Rel) expandRepeat(haveFrom, into bool, earlier []*Rel) stepBuilder {
	rep := x.repeat.from(haveFrom)
	fromSlot, toSlot, _ := x.sides(haveFrom)
	inOrder := func(walked []graph.Value) graph.Value {
		list := slices.Clone(walked)
		if !haveFrom {
			slices.Reverse(list)
		}
		return graph.List(list)
	}
	return func(r *eval.Run, next eval.Push) eval.Push {
		may := x.guide(r, true, earlier)
		var trail []graph.Value // relationships walked so far
		lists := make([][]graph.Value, len(rep.groups))
		want := graph.NodeID(0)
		var again func(f eval.Frame) error
		var depth int64
		emit := func(f eval.Frame, at graph.Value) error {
			if depth < x.min || (into && at.NodeID() != want) {
				return nil
			}
			f[x.Slot] = inOrder(trail)
			for i, g := range rep.groups {
				f[g.group] = inOrder(lists[i])
			}
			if !into {
				f[toSlot] = at
			}
			return next(f)
		}
		saved := func(f eval.Frame) []graph.Value {
			out := make([]graph.Value, len(rep.slots))
			for i, s := range rep.slots {
				out[i] = f[s]
			}
			return out
		}
		// step takes one solved repetition.
		var inner eval.Push
		step := func(f eval.Frame) error {
			mark := len(trail)
			for _, s := range rep.rels {
				rels := []graph.Value{f[s]}
				if f[s].Kind() == graph.KindList {
					rels = f[s].AsList()
				}
				for _, v := range rels {
					if !x.walk && onTrail(trail, v.RelID()) || usedBy(earlier, f, v.RelID()) {
						trail = trail[:mark]
						return nil
					}
					trail = append(trail, v)
				}
			}
			if may != nil {
				if ok, err := may(f, len(trail), f[rep.last.Slot].NodeID()); err != nil || !ok {
					trail = trail[:mark]
					return err
				}
			}
			for i, g := range rep.groups {
				lists[i] = append(lists[i], f[g.single])
			}
			depth++
			keep := saved(f)
			at := f[rep.last.Slot]
			err := emit(f, at)
			if err == nil && (x.max < 0 || depth < x.max) {
				f[rep.first.Slot] = at
				err = again(f)
			}
			for i, s := range rep.slots {
				f[s] = keep[i]
			}
			depth--
			for i := range lists {
				lists[i] = lists[i][:depth]
			}
			trail = trail[:mark]
			return err
		}
		inner = rep.inner.build(r, step, nil)
		again = func(f eval.Frame) error {
			if err := r.Grow(2 * eval.LevelBytes); err != nil {
				return err
			}
			defer r.Shrink(2 * eval.LevelBytes)
			return inner(f)
		}
		return func(f eval.Frame) error {
			start := f[fromSlot]
			if start.Kind() != graph.KindNode || (into && f[toSlot].Kind() != graph.KindNode) {
				return nil
			}
			trail, depth = trail[:0], 0
			for i := range lists {
				lists[i] = lists[i][:0]
			}
			want = f[toSlot].NodeID()
			if x.min == 0 {
				if err := emit(f, start); err != nil {
					return err
				}
			}
			if x.max == 0 {
				return nil
			}
			f[rep.first.Slot] = start
			return again(f)
		}
	}
}
