package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/plan"
	"graticule/graph"
)

// either notes what an index may do for a disjunction: what each of its branches
// asks of the same element. Where all compare one property, or the id, that is a
// list of values; else each branch has an index of its own.
func (c *compiler) either(p *pattern, e *ast.Binary) {
	branches := c.branches(p, e, nil)
	p.anyLabel(branches)
	for i, first := range branches[0].noted {
		of := func(n noted) bool { return n.slot == first.slot }
		if slices.IndexFunc(branches[0].noted, of) != i || !slices.ContainsFunc(p.nodes, func(n *patternNode) bool { return n.slot == first.slot }) {
			continue // done, or no node
		}
		if s, ok := sameKey(branches, first.slot); ok {
			p.note(first.slot, s)
			continue
		}
		s := seek{kind: seekEither, key: plan.KeyEither, deps: map[int]bool{}}
		for _, b := range branches {
			at := slices.IndexFunc(b.noted, func(n noted) bool { return of(n) && n.seek.kind != seekExists && n.seek.kind != seekComputed })
			if at < 0 {
				break
			}
			s.add(b.noted[at].seek)
		}
		if len(s.either) == len(branches) {
			p.note(first.slot, s)
		}
	}
}

// branches gives, for each branch of a disjunction, a pattern that knows only what
// that branch asks of the nodes of p.
func (c *compiler) branches(p *pattern, e ast.Expr, out []*pattern) []*pattern {
	if b, ok := e.(*ast.Binary); ok && b.Op == ast.OpOr {
		return c.branches(p, b.Right, c.branches(p, b.Left, out))
	}
	branch := &pattern{}
	for _, n := range p.nodes {
		branch.nodes = append(branch.nodes, &patternNode{slot: n.slot})
	}
	var each func(e ast.Expr)
	each = func(e ast.Expr) {
		switch b, ok := e.(*ast.Binary); {
		case ok && b.Op == ast.OpAnd:
			each(b.Left)
			each(b.Right)
		case !ok || b.Op != ast.OpOr: // a disjunction in a branch is of no use
			c.seeks(branch, e)
		}
	}
	each(e)
	return append(out, branch)
}

// anyLabel notes the labels of which a node has one whichever branch holds.
func (p *pattern) anyLabel(branches []*pattern) {
	for i, n := range p.nodes {
		var names []string
		for _, b := range branches {
			switch of := b.nodes[i]; {
			case len(of.must) > 0:
				names = append(names, of.must[0])
			case len(of.anyOf) > 0:
				names = append(names, of.anyOf...)
			default:
				names = nil
			}
			if names == nil {
				break
			}
		}
		if n.anyOf == nil {
			n.anyOf = names
		}
	}
}

// sameKey gives a seek for the values of one key of which each branch asks for some.
func sameKey(branches []*pattern, slot int) (seek, bool) {
	for _, first := range branches[0].noted {
		s := seek{kind: seekIn, key: first.seek.key, deps: map[int]bool{}, known: knownAlways}
		for _, b := range branches {
			at := slices.IndexFunc(b.noted, func(n noted) bool {
				return n.slot == slot && n.seek.key == s.key && (n.seek.kind == seekEqual || n.seek.kind == seekIn)
			})
			if at < 0 {
				break
			}
			s.add(b.noted[at].seek)
		}
		if first.slot == slot && len(s.either) == len(branches) {
			s.value = valuesOf(s.either)
			return s, true
		}
	}
	return seek{}, false
}

// add puts what one branch asks for to the others.
func (s *seek) add(branch seek) {
	s.either = append(s.either, branch)
	if branch.known == knownLate {
		s.known = knownLate
	} else if s.known != knownLate {
		s.known = max(s.known, branch.known)
	}
	for d := range branch.deps {
		s.deps[d] = true
	}
}

// valuesOf gives the values of seeks as one list.
func valuesOf(seeks []seek) eval {
	return func(r *run, f frame) (graph.Value, error) {
		var all []graph.Value
		for _, s := range seeks {
			v, err := s.value(r, f)
			switch {
			case err != nil:
				return graph.Null, err
			case s.kind == seekEqual:
				all = append(all, v)
			case !v.IsNull():
				all = append(all, fn.ListOf(v)...)
			}
		}
		return graph.List(all), nil
	}
}

// findEither solves a node by the parts of a union, one after another: by what each
// branch of a condition asks for, or by each of the labels of which it has one.
func (pl *planner) findEither(n *patternNode, union plan.Access) stepBuilder {
	builds := make([]stepBuilder, len(union.Parts))
	for i, part := range union.Parts {
		branch := &patternNode{slot: n.slot, name: n.name, must: n.must}
		if len(union.Conditions) > 0 {
			branch.seeks = n.conditions()[union.Conditions[0]].either[i : i+1]
		} else {
			branch.must, branch.seeks = n.anyOf[i:i+1], n.conditions()
		}
		builds[i] = pl.accessOf(branch, part).build
	}
	return func(r *run, next push) push {
		check := n.check(false)(r, next)
		return func(f frame) error {
			seen := map[graph.NodeID]bool{}
			for _, build := range builds {
				err := build(r, func(f frame) error {
					id := f[n.slot].NodeID()
					if seen[id] {
						return nil
					}
					seen[id] = true
					return check(f)
				})(f)
				if err != nil {
					return err
				}
			}
			return nil
		}
	}
}
