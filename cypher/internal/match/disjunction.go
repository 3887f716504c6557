package match

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/plan"
	"graticule/graph"
)

// A condition such as a.name = $x OR b.name = $x narrows down neither node, so a single plan must find all matches and
// filter them. The pattern can instead be solved once for each alternative, starting where that is selective. An
// alternative leaves out the matches of those before it, so each match comes once and none has to be remembered.

// alternativesMax is the most alternatives that get a plan each.
const alternativesMax = 4

// alternatives compiles the branches of a disjunction over several variables, if each compares properties with
// constants. These cannot fail, so it does not matter on which rows they are tested.
func (c *Compiler) alternatives(p *Pattern, e ast.Expr) (out [][]predicate) {
	branches := logical.Operands(nil, e, ast.OpOr)
	if len(branches) < 2 || len(branches) > alternativesMax || len(c.Deps(e)) < 2 || ast.Any(e, logical.IsSearch) {
		return nil
	}
	for _, branch := range branches {
		var all []predicate
		for _, part := range logical.Operands(nil, branch, ast.OpAnd) {
			scratch := &Pattern{}
			for _, n := range p.Nodes {
				scratch.Nodes = append(scratch.Nodes, &Node{Slot: n.Slot})
			}
			c.seeks(scratch, part)
			pr := predicate{test: c.Boolean(part), deps: c.Deps(part), text: part.At().Text(c.Source), notes: scratch.noted}
			if len(pr.deps) != 1 || len(pr.notes) != 1 || pr.notes[0].seek.known == KnownLate {
				return nil
			}
			pr.vector = c.Vector(part, pr.test)
			all = append(all, pr)
		}
		out = append(out, all)
	}
	return out
}

// union returns a step that solves the pattern by alternatives, if that costs less than limit.
func (pl *planner) union(limit float64) []Op {
	p := pl.p
	at := slices.IndexFunc(p.preds, func(pr predicate) bool { return pr.alternatives != nil })
	if at < 0 || !pl.fixed() || len(p.hints) > 0 ||
		slices.ContainsFunc(p.Rels, func(x *Rel) bool { return !x.plainWalk() }) {
		return nil
	}
	var plans [][]Op
	var details []string
	rows := 0.0
	for i := range p.preds[at].alternatives {
		part := pl.beside(p.narrowed(at, i))
		best := part.best()
		if limit -= best.Cost; limit <= 0 {
			return nil
		}
		ops := part.build(part.actions(best))
		plans, details, rows = append(plans, ops), append(details, ops[0].Name+" "+ops[0].Details), rows+best.Rows
	}
	return []Op{{Name: "Union", Details: strings.Join(details, " | "), Rows: rows, build: func(r *eval.Run, next eval.Push) eval.Push {
		var parts []eval.Push
		for _, ops := range plans {
			parts = append(parts, linkSteps(r, ops, next, nil))
		}
		return func(f eval.Frame) error {
			for _, solve := range parts {
				if err := solve(f); err != nil {
					return err
				}
			}
			return nil
		}
	}}}
}

// clone returns a copy of the pattern with the same slots, and the copy of each node.
func (p *Pattern) clone() (*Pattern, map[*Node]*Node) {
	out := &Pattern{
		Paths: p.Paths, Measured: p.Measured, lengths: p.lengths, Repeatable: p.Repeatable, dynamic: p.dynamic,
		Stable: p.Stable, Needed: p.Needed, Distinct: p.Distinct, Once: p.Once, Counting: p.Counting, preds: p.preds,
	}
	copies := map[*Node]*Node{}
	for _, n := range p.Nodes {
		c := *n
		c.seeks = slices.Clone(n.seeks)
		copies[n], out.Nodes = &c, append(out.Nodes, &c)
	}
	for _, x := range p.Rels {
		c := *x
		c.From, c.To, c.seeks = copies[x.From], copies[x.To], slices.Clone(x.seeks)
		out.Rels = append(out.Rels, &c)
	}
	return out, copies
}

// narrowed returns a copy of the pattern for the i-th alternative of its predicate at.
func (p *Pattern) narrowed(at, i int) *Pattern {
	or := p.preds[at]
	out, _ := p.clone()
	out.preds = slices.Concat(p.preds[:at], or.alternatives[i], p.preds[at+1:])
	for _, pr := range or.alternatives[i] {
		out.note(pr.notes[0].slot, pr.notes[0].seek)
	}
	for _, earlier := range or.alternatives[:i] {
		out.preds = append(out.preds, predicate{deps: or.deps, test: func(r *eval.Run, f eval.Frame) (graph.Value, error) {
			for _, pr := range earlier {
				if v, err := pr.test(r, f); err != nil || !v.IsTrue() {
					return graph.True, err
				}
			}
			return graph.False, nil
		}})
	}
	return out
}

// either notes what an index may do for a disjunction: what each of its branches
// asks of the same element. Where all compare one property, or the id, that is a
// list of values; else each branch has an index of its own.
func (c *Compiler) either(p *Pattern, e *ast.Binary) {
	branches := c.branches(p, e, nil)
	p.anyLabel(branches)
	for i, first := range branches[0].noted {
		of := func(n noted) bool { return n.slot == first.slot }
		if slices.IndexFunc(branches[0].noted, of) != i || !slices.ContainsFunc(p.Nodes, func(n *Node) bool { return n.Slot == first.slot }) {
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
func (c *Compiler) branches(p *Pattern, e ast.Expr, out []*Pattern) []*Pattern {
	if b, ok := e.(*ast.Binary); ok && b.Op == ast.OpOr {
		return c.branches(p, b.Right, c.branches(p, b.Left, out))
	}
	branch := &Pattern{}
	for _, n := range p.Nodes {
		branch.Nodes = append(branch.Nodes, &Node{Slot: n.Slot})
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
func (p *Pattern) anyLabel(branches []*Pattern) {
	for i, n := range p.Nodes {
		var names []string
		for _, b := range branches {
			switch of := b.Nodes[i]; {
			case len(of.Must) > 0:
				names = append(names, of.Must[0])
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
func sameKey(branches []*Pattern, slot int) (seek, bool) {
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
	if branch.known == KnownLate {
		s.known = KnownLate
	} else if s.known != KnownLate {
		s.known = max(s.known, branch.known)
	}
	for d := range branch.deps {
		s.deps[d] = true
	}
}

// valuesOf gives the values of seeks as one list.
func valuesOf(seeks []seek) eval.Expr {
	return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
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
func (pl *planner) findEither(n *Node, union plan.Access) stepBuilder {
	builds := make([]stepBuilder, len(union.Parts))
	for i, part := range union.Parts {
		branch := &Node{Slot: n.Slot, Name: n.Name, Must: n.Must}
		if len(union.Conditions) > 0 {
			branch.seeks = n.conditions()[union.Conditions[0]].either[i : i+1]
		} else {
			branch.Must, branch.seeks = n.anyOf[i:i+1], n.conditions()
		}
		builds[i] = pl.accessOf(branch, part).build
	}
	return func(r *eval.Run, next eval.Push) eval.Push {
		check := n.check(false)(r, next)
		return func(f eval.Frame) error {
			seen := map[graph.NodeID]bool{}
			for _, build := range builds {
				err := build(r, func(f eval.Frame) error {
					id := f[n.Slot].NodeID()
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
