package match

import (
	"slices"

	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// A stepBuilder makes one step of a solved pattern for a run, in front of next.
type stepBuilder func(r *eval.Run, next eval.Push) eval.Push

// Op is one step of a planned pattern.
type Op struct {
	Name     string // as Neo4j names the operator
	Details  string
	Rows     float64 // expected
	build    stepBuilder
	many     eval.Source  // the same in chunks; nil when it cannot
	sift     eval.Sieve   // of a filter, for chunks
	Side     *patternJoin // of a join
	reversal *reversal    // of the first step of a chain between solved nodes

	through func(r *eval.Run, next eval.Take) eval.Take // the step from chunks to chunks; nil when it cannot
	absorb  func(r *eval.Run, next eval.Push) eval.Take // the step for chunks that come in; nil when it takes rows only
	fills   *entitySlots                                // all that it solves, if that is single entities and it leaves the weight alone; else nil
	counter *nodeCounter                                // of a step that only multiplies the weight by what that counts; else nil
	batched bool                                        // it may use chunks although the statement writes
}

// instance is a pattern built once for a run and used for many rows, each with its own emit.
type instance struct {
	emit   eval.Push
	run    eval.Push
	found  int64     // solutions, for all and first
	all    eval.Push // counts them
	first  eval.Push // wants no more than one
	enough eval.Enough
}

// instance gives that of p in a run.
func (p *Pattern) instance(r *eval.Run) *instance {
	for len(StateOf(r).instances) <= p.id {
		StateOf(r).instances = append(StateOf(r).instances, nil)
	}
	in := StateOf(r).instances[p.id]
	if in == nil {
		in = &instance{}
		in.run = p.build(r, func(f eval.Frame) error { return in.emit(f) }, nil)
		in.all = func(eval.Frame) error { in.found += r.Weight; return nil }
		in.first = func(eval.Frame) error { in.found++; return &in.enough }
		StateOf(r).instances[p.id] = in
	}
	return in
}

// On solves p from f and calls emit for each solution.
func (p *Pattern) On(r *eval.Run, f eval.Frame, emit eval.Push) error {
	return p.instance(r).solve(r, f, emit)
}

// Count gives how many solutions p has from f; with one it looks for no second.
func (p *Pattern) Count(r *eval.Run, f eval.Frame, one bool) (int64, error) {
	in := p.instance(r)
	found, emit := in.found, in.all
	if one {
		emit = in.first
	}
	in.found = 0
	err := in.solve(r, f, emit)
	if err == error(&in.enough) {
		err = nil
	}
	n := in.found
	in.found = found
	return n, err
}

// solve solves the pattern from f, whose row may stand for many: each of its
// solutions stands for one.
func (in *instance) solve(r *eval.Run, f eval.Frame, emit eval.Push) error {
	saved, weight := in.emit, r.Weight
	in.emit, r.Weight = emit, 1
	r.Within++
	err := in.run(f)
	r.Within--
	in.emit, r.Weight = saved, weight
	return err
}

// build links the steps of p in front of emit; many takes chunks, where the
// consumer can.
func (p *Pattern) build(r *eval.Run, emit eval.Push, many eval.Take) eval.Push {
	return Solver(r, p.Plan(r).Ops, emit, many)
}

// Solver links the steps of a pattern, which settle their joins.
func Solver(r *eval.Run, ops []Op, emit eval.Push, many eval.Take) eval.Push {
	return settling(r, func() eval.Push { return linkSteps(r, ops, emit, many) })
}

// reusable are the steps that keep nothing of a graph or of parameters from one run to the next.
var reusable = []string{
	"Argument", "NodeUniqueIndexSeek", "NodeIndexSeek", "NodeByIdSeek", "NodeByElementIdSeek", "Filter", "Expand(All)", "Expand(Into)",
}

// Reusable tells whether linked steps may serve a later run that has the same plan.
func Reusable(ops []Op) bool {
	return !slices.ContainsFunc(ops, func(o Op) bool { return o.reversal != nil || !slices.Contains(reusable, o.Name) })
}

// linkSteps links steps in front of emit.
func linkSteps(r *eval.Run, ops []Op, emit eval.Push, many eval.Take) eval.Push {
	var behind []eval.Push // what follows each step, where a reversal needs that
	if slices.ContainsFunc(ops, func(o Op) bool { return o.reversal != nil }) {
		behind = make([]eval.Push, len(ops))
	}
	for i := len(ops) - 1; i >= 0; i-- {
		o := &ops[i]
		if behind != nil {
			behind[i] = emit
		}
		var row eval.Push
		switch {
		case r.Writes && !o.batched || r.Profile != nil:
			many = nil
		case o.absorb != nil:
			many = o.absorb(r, emit)
		case o.sift != nil:
			if many == nil {
				many = r.ByRow(emit)
			}
			many = r.Sieved(o.sift, many)
		case many == nil:
		case o.through != nil && o.reversal == nil:
			if o.many != nil {
				row = o.many(r, many)
			}
			many = o.through(r, many)
		case o.fills != nil && o.reversal == nil && i > 0 && ops[i-1].Rows > 1:
			row, many = collecting(r, o, emit, many)
		case o.many != nil:
			row, many = o.many(r, many), nil
		default:
			many = nil
		}
		if row == nil {
			row = countingCalls(r, o, o.build(r, countingRows(r, o, emit)))
		}
		if emit = row; o.reversal != nil {
			emit = o.reversal.link(r, row, behind[i+o.reversal.replaces-1])
		}
	}
	return emit
}

// buildPaths makes only the path values of p, its relationships being solved.
func (p *Pattern) buildPaths(r *eval.Run, emit eval.Push) eval.Push {
	for i := len(p.Paths) - 1; i >= 0; i-- {
		emit = p.Paths[i].Build()(r, emit)
	}
	return emit
}

func filterStep(test eval.Expr) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		return func(f eval.Frame) error {
			v, err := test(r, f)
			if err != nil || !v.IsTrue() {
				return err
			}
			return next(f)
		}
	}
}

// --- nodes ---

// check tests labels and properties of the node in its slot.
func (n *Node) check(bound bool) stepBuilder {
	slot, test, props := n.Slot, n.test, n.Props
	return func(r *eval.Run, next eval.Push) eval.Push {
		if !bound && test == nil && len(props) == 0 {
			return next
		}
		if label := n.plainLabel(); label != "" && !bound && len(props) == 0 {
			return n.checkLabel(r, label, next)
		}
		return func(f eval.Frame) error {
			v := f[slot]
			if bound {
				if v.IsNull() {
					return nil
				}
				if v.Kind() != graph.KindNode {
					return eval.NotANode(v)
				}
			}
			if test != nil {
				if ok, err := test(r, f, v); !ok || err != nil {
					return err
				}
			}
			if ok, err := propsEqual(r, v, f, props); !ok || err != nil {
				return err
			}
			return next(f)
		}
	}
}

// plainLabel gives the label when that is all there is to check.
func (n *Node) plainLabel() string {
	if len(n.Must) == 1 { // WHERE asks for no label
		return n.plain
	}
	return ""
}

// labelInRun is what a run knows of a label.
type labelInRun struct {
	name              string
	id                graph.LabelID
	known, everywhere bool
	run               uint64
}

func (l *labelInRun) resolve(r *eval.Run) {
	if !l.known || l.run != r.Number {
		l.id, l.known = r.Graph.Label(l.name)
		l.everywhere, l.run = l.known && r.EveryNodeHas(l.id), r.Number
	}
}

func (n *Node) checkLabel(r *eval.Run, name string, next eval.Push) eval.Push {
	slot, l := n.Slot, &labelInRun{name: name}
	return func(f eval.Frame) error {
		if l.resolve(r); l.everywhere {
			return next(f)
		} else if !l.known {
			return nil
		}
		r.NodeArg[0] = f[slot].NodeID()
		if err := r.Graph.HasLabel(r.NodeArg[:], l.id, r.BoolArg[:]); err != nil || !r.BoolArg[0] {
			return err
		}
		return next(f)
	}
}

func propsEqual(r *eval.Run, v graph.Value, f eval.Frame, props []PropEquals) (bool, error) {
	for i := range props {
		want, err := props[i].Value(r, f)
		if err != nil {
			return false, err
		}
		have, err := r.Property(v, props[i].Key)
		if err != nil || !graph.Equal(have, want).IsTrue() {
			return false, err
		}
	}
	return true, nil
}

// find solves a node by equalities: with an index where there is one. A node that
// is settled by them needs no check where equal keys mean equal values.
func (n *Node) find(keys []string, values []eval.Expr, settled bool) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		look, check := n.lookup(r, keys, values), n.check(false)(r, next)
		var found []graph.NodeID
		return func(f eval.Frame) error {
			mine := found
			found = nil // a nested use takes its own
			mine, plain, err := look(f, mine[:0])
			emit := check
			if settled && plain {
				emit = next
			}
			for _, id := range mine {
				if err != nil {
					return err
				}
				f[n.Slot] = graph.NodeRef(id)
				if err = emit(f); err == nil {
					err = r.Check()
				}
			}
			found = mine
			return err
		}
	}
}

// settledBy tells whether the conditions of n with these places, and the labels it
// must have, are all that its pattern asks for.
func (n *Node) settledBy(conditions []int) bool {
	for i := range n.Props {
		if !slices.Contains(conditions, i) {
			return false
		}
	}
	return n.test == nil || n.plain != ""
}

// findIn solves a node by n.key IN list, one lookup for each different element.
func (n *Node) findIn(s seek) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		check := n.check(false)(r, next)
		return func(f eval.Frame) error {
			v, err := s.value(r, f)
			if err != nil || v.IsNull() {
				return err
			}
			labels, ok := r.LabelIDs(n.Must)
			key, known := r.KeyID(s.key)
			if !ok || !known {
				return nil
			}
			seen := map[graph.NodeID]bool{}
			var found []graph.NodeID
			for _, x := range fn.ListOf(v) {
				if found, err = r.Graph.FindNodes(labels, []graph.KeyID{key}, []graph.Value{x}, found[:0]); err != nil {
					return err
				}
				for _, id := range found {
					if seen[id] {
						continue
					}
					seen[id] = true
					f[n.Slot] = graph.NodeRef(id)
					if err := check(f); err != nil {
						return err
					}
				}
			}
			return nil
		}
	}
}

// seekRange solves a node by what an index finds.
func (n *Node) seekRange(u indexUse) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		return n.seekChunks(u)(r, r.ByRow(n.check(false)(r, next)))
	}
}

// findID solves a node by id(n) or elementId(n).
func (n *Node) findID(s seek) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		check := n.check(false)(r, next)
		return func(f eval.Frame) error {
			ids, err := s.soughtIDs(r, f)
			for i := 0; i < len(ids) && err == nil; i++ {
				r.NodeArg[0] = graph.NodeID(ids[i])
				if err = r.Graph.NodesExist(r.NodeArg[:], r.BoolArg[:]); err == nil && r.BoolArg[0] {
					f[n.Slot] = graph.NodeRef(graph.NodeID(ids[i]))
					err = check(f)
				}
			}
			return err
		}
	}
}

// --- paths ---

// Build makes a path value of solved elements.
func (b PathBinding) Build() stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		return func(f eval.Frame) error {
			p := &graph.Path{}
			for _, el := range b.Elements {
				switch el := el.(type) {
				case *Node:
					if n := len(p.Nodes); n == 0 || len(p.Rels) >= n {
						p.Nodes = append(p.Nodes, f[el.Slot])
					}
				case *Rel:
					if err := appendToPath(r, p, f[el.Slot]); err != nil {
						return err
					}
				}
			}
			f[b.Slot] = graph.PathOf(p)
			return next(f)
		}
	}
}

// appendToPath walks one relationship, or a list of them, from the path's end.
func appendToPath(r *eval.Run, p *graph.Path, v graph.Value) error {
	rels := []graph.Value{v}
	if v.Kind() == graph.KindList {
		rels = v.AsList()
	}
	for _, rel := range rels {
		ends, err := r.RelEnds(rel.RelID())
		if err != nil {
			return err
		}
		at := p.Nodes[len(p.Nodes)-1].NodeID()
		next := ends.End
		if ends.End == at {
			next = ends.Start
		}
		p.Rels = append(p.Rels, rel)
		p.Nodes = append(p.Nodes, graph.NodeRef(next))
	}
	return nil
}
