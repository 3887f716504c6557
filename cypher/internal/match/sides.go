package match

import (
	"maps"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// Plans rest on mean degrees, but between two solved nodes the cheaper direction depends on the nodes. So a chain of
// relationships between them is built in both directions, and each row takes the one that starts at its smaller side.

// reversalPays is by how much the other direction must seem cheaper than the planned one.
const reversalPays = 2

// reversal is the other way to solve the chain that begins with a step.
type reversal struct {
	ops      []Op
	replaces int // so many steps
	prefer   func(r *eval.Run, f eval.Frame) (bool, error)
	input    *inputJoin // decides in place of prefer, where the other way is a table
}

// chainAt returns the relationships that the first actions solve, in order, if they lead from one solved node through
// new ones to another. from tells for each whether it is entered at its from.
func chainAt(actions []action) (rels []*Rel, from []bool, length int) {
	var at *Node
	single := func(x *Rel) bool {
		return x != nil && !x.variable && !x.bound && x.plainWalk() && x.From != x.To
	}
	enter := func(x *Rel) bool {
		if !single(x) || x.From != at && x.To != at {
			return false
		}
		rels, from = append(rels, x), append(from, x.From == at)
		at = x.end(x.From == at)
		return true
	}
	if a := actions[0]; single(a.rel) && a.haveFrom != a.haveTo {
		at = a.rel.end(!a.haveFrom)
	}
	var inner []*Node
	for i, a := range actions {
		closed := a.haveFrom && a.haveTo
		switch legs := a.legs; {
		case len(legs) == 2 && i > 0:
			if legs[1].From == at || legs[1].To == at {
				legs = []*Rel{legs[1], legs[0]}
			}
			if closed = enter(legs[0]) && at == a.node && enter(legs[1]); !closed {
				return nil, nil, 0
			}
		case !enter(a.rel) || !closed && a.haveFrom != from[i]:
			return nil, nil, 0
		}
		if closed && !slices.Contains(inner, at) {
			return rels, from, i + 1
		} else if closed {
			break
		}
		inner = append(inner, at)
	}
	return nil, nil, 0
}

// reversed returns the reversal for the chain that the actions begin with, and how many actions that is; nil if they
// begin with none.
func (b *builder) reversed(actions []action) (*reversal, int) {
	rels, from, length := chainAt(actions)
	if rels == nil {
		return nil, 0
	}
	back := &builder{
		planner: b.planner, used: slices.Clone(b.used), have: maps.Clone(b.have), earlier: slices.Clone(b.earlier),
		outer: b.outer,
	}
	o := &order{}
	for i, x := range slices.Backward(rels) {
		o.actions = append(o.actions, action{rel: x, haveFrom: !from[i] || i == 0, haveTo: from[i] || i == 0})
	}
	for i := range o.actions {
		if i == len(rels)-2 && b.fixed() {
			back.intersect(action{node: rels[0].end(from[0]), legs: rels[:2]})
			break
		}
		back.solve(o, i)
	}
	// The work for each relationship of the first step is that of the later expansions.
	last, forth, backwards := len(rels)-1, 1.0, 1.0
	for i := 1; i < last; i++ {
		forth, backwards = 1+b.meanDegree(rels[last-i], from[last-i])*forth, 1+b.meanDegree(rels[i], !from[i])*backwards
	}
	return &reversal{ops: back.ops, prefer: func(r *eval.Run, f eval.Frame) (bool, error) {
		here, err := rels[0].degreeAt(r, f, from[0])
		if err != nil || here <= denseDegree {
			return false, err
		}
		there, err := rels[last].degreeAt(r, f, !from[last])
		return reversalPays*float64(there)*backwards < float64(here)*forth, err
	}}, length
}

// meanDegree estimates the relationships of x at its from, or at its to.
func (b *builder) meanDegree(x *Rel, atFrom bool) float64 {
	_, _, dir := x.sides(atFrom)
	label := ""
	if n := x.end(!atFrom); len(n.Must) > 0 {
		label = n.Must[0]
	}
	return b.stats.Degree(label, dir, x.Types)
}

// degreeAt counts the relationships of x at its from, or at its to, which is solved.
func (x *Rel) degreeAt(r *eval.Run, f eval.Frame, atFrom bool) (int64, error) {
	slot, _, dir := x.sides(atFrom)
	types, ok := r.TypeIDs(x.Types)
	if !ok || f[slot].Kind() != graph.KindNode {
		return 0, nil
	}
	r.NodeArg[0] = f[slot].NodeID()
	err := r.Graph.Degree(r.NodeArg[:], dir, types, r.DegreeArg[:])
	return r.DegreeArg[0], err
}

// link returns the step that chooses for each row between usual and the reversal, which leads to next.
func (v *reversal) link(r *eval.Run, usual, next eval.Push) eval.Push {
	if v.input != nil {
		return v.input.link(r, usual, linkSteps(r, v.ops, next, nil))
	}
	var back eval.Push // few runs need it
	return func(f eval.Frame) error {
		reverse, err := v.prefer(r, f)
		switch {
		case err != nil:
			return err
		case !reverse:
			return usual(f)
		case back == nil:
			back = linkSteps(r, v.ops, next, nil)
		}
		return back(f)
	}
}

// probedWalks is how many walks are counted from each end to tell which has fewer.
const probedWalks = 1024

// walkProbe counts the walks from one end, level by level.
type walkProbe struct {
	dir    graph.Direction
	ends   []graph.NodeID
	length int64
	walks  int
}

// fromSmallerEnd returns a step that walks x between its solved ends, starting where there are fewer walks.
func (x *Rel) fromSmallerEnd(walk func(haveFrom bool) stepBuilder) stepBuilder {
	forth, back := walk(true), walk(false)
	return func(r *eval.Run, next eval.Push) eval.Push {
		steps, types := [2]eval.Push{forth(r, next), back(r, next)}, x.step().typeSet(r)
		return func(f eval.Frame) error {
			ids, ok := types()
			from, to := f[x.From.Slot], f[x.To.Slot]
			if !ok || from.Kind() != graph.KindNode || to.Kind() != graph.KindNode {
				return steps[0](f)
			}
			dir := x.step().Direction
			probes := [2]walkProbe{{dir: dir, ends: []graph.NodeID{from.NodeID()}}, {dir: dir.Reverse(), ends: []graph.NodeID{to.NodeID()}}}
			for {
				side := 0
				if probes[1].walks < probes[0].walks {
					side = 1
				}
				p := &probes[side]
				if len(p.ends) == 0 || p.length == x.max || p.walks >= probedWalks {
					return steps[side](f)
				}
				if err := p.advance(r, ids); err != nil {
					return err
				}
			}
		}
	}
}

// advance counts the walks that are one step longer, and finds their ends unless there are too many.
func (p *walkProbe) advance(r *eval.Run, types []graph.TypeID) error {
	degrees := make([]int64, len(p.ends))
	if err := r.Graph.Degree(p.ends, p.dir, types, degrees); err != nil {
		return err
	}
	for _, n := range degrees {
		p.walks += int(n)
	}
	if p.length++; p.walks >= probedWalks {
		return nil
	}
	e := r.Expander()
	defer r.Release(e)
	e.Request = graph.ExpandRequest{Sources: p.ends, Direction: p.dir, Types: types, Limit: probedWalks}
	err := r.Graph.Expand(&e.Request, &e.Out)
	p.ends = append(p.ends[:0], e.Out.Neighbour...)
	return err
}
