package match

import (
	"errors"
	"math"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// Where only the ends of a variable-length relationship matter, and perhaps the least length, its trails need not be
// enumerated. A shortest walk repeats no relationship, so a breadth-first search decides every node whose distance is
// at least the lower bound. Nodes nearer than that need a detour, which detour.go looks for.

// pruning is a variable-length relationship that is solved for its ends.
type pruning struct {
	x        *Rel
	haveFrom bool
	into     bool
	lengths  bool        // each end must come with its least length, in the slot of x; it may come with others too
	repeat   *repetition // of x, as it is walked; may be nil
	earlier  []*Rel      // whose relationships are taken
}

// prunable tells whether nothing asks for the relationships of x, or for how often its ends come. checked says which
// predicates are dealt with.
func (pl *planner) prunable(x *Rel, checked func(i int) bool) bool {
	p := pl.p
	if !p.Distinct && !p.Once || p.Needed == nil || p.Repeatable || !x.Walks() && !x.repeatsOne() ||
		!x.isLocal(pl.own) || len(x.moreSlots()) > 0 || pl.wanted(x.Slot) || x.min >= 2 && x.max >= 0 && x.max <= 2 ||
		slices.ContainsFunc(p.Paths, func(b PathBinding) bool { return b.has(x) }) {
		return false
	}
	for i, pr := range p.preds {
		if pr.deps[x.Slot] && !checked(i) {
			return false
		}
	}
	return true
}

// repeatsOne tells whether x is a quantified path pattern of a single relationship.
func (x *Rel) repeatsOne() bool {
	return x.repeat != nil && len(x.repeat.inner.Rels) == 1 && !x.repeat.inner.Rels[0].variable
}

// step returns the relationship that x repeats.
func (x *Rel) step() *Rel {
	if x.repeatsOne() {
		return x.repeat.inner.Rels[0]
	}
	return x
}

// sharing returns the other parts of the pattern that could use the same relationship as x.
func (p *Pattern) sharing(x *Rel) (others []*Rel) {
	for _, other := range p.Rels {
		if other.Slot != x.Slot && other.shortest == "" && other.clause == x.clause && x.step().mayShare(other.step()) {
			others = append(others, other)
		}
	}
	return others
}

// pruned returns the step that solves x for its ends; ok=false if its trails are needed. They are if a later part of
// the pattern has to avoid their relationships.
func (b *builder) pruned(x *Rel, a action) (step Op, ok bool) {
	if !b.prunable(x, func(i int) bool { return b.used[i] }) {
		return step, false
	}
	p := &pruning{x: x, haveFrom: a.haveFrom, into: a.haveFrom && a.haveTo, earlier: b.p.sharing(x)}
	p.lengths = b.p.lengthMatters(x)
	for _, other := range p.earlier {
		if !slices.ContainsFunc(b.earlier, func(e *Rel) bool { return e.Slot == other.Slot }) {
			return step, false
		}
	}
	if x.repeat != nil {
		p.repeat = x.repeat.from(a.haveFrom)
	}
	step = Op{Name: "VarLengthExpand(Pruning,BFS,All)", Details: x.title(), Rows: a.rows, many: p.chunks}
	simple := x.repeat == nil && x.min <= 1 && len(x.stops)+len(p.earlier) == 0
	if simple && !p.into && !p.lengths {
		step.many = x.reachWithinChunks(a.haveFrom)
	}
	many := step.many
	step.build = func(r *eval.Run, next eval.Push) eval.Push { return many(r, r.ByRow(next)) }
	if p.into {
		step.Name, step.many = "VarLengthExpand(Pruning,BFS,Into)", nil
		if simple {
			step.build = p.fromBothEnds
		}
	}
	return step, true
}

// fromBothEnds looks for one shortest path between two solved ends.
func (p *pruning) fromBothEnds(r *eval.Run, next eval.Push) eval.Push {
	between, round := p.x.shortestBetween(false, nil)(r, next), p.chunks(r, r.ByRow(next))
	return func(f eval.Frame) error {
		from, to := f[p.x.From.Slot], f[p.x.To.Slot]
		if from.Kind() == graph.KindNode && to.Kind() == graph.KindNode && from.NodeID() != to.NodeID() {
			return between(f)
		}
		return round(f)
	}
}

// endSearch finds the ends for one row.
type endSearch struct {
	*pruning
	r        *eval.Run
	f        eval.Frame
	next     eval.Take
	toSlot   int
	dir      graph.Direction
	types    []graph.TypeID
	longest  int64
	repeated func(f eval.Frame, at graph.NodeID) ([]edge, error) // for a quantified path pattern
	mayEnd   func(f eval.Frame) (bool, error)                    // the labels and properties of the far node; may be nil

	start, target graph.NodeID
	depths        *idTable // the distance of each node that was reached; refused where a condition fails
	trail         []graph.RelID
	work          int64 // relationships looked at
	held          int64 // bytes
}

type edge struct {
	rel graph.RelID
	to  graph.NodeID
}

var (
	errAllFound = errors.New("no end is left to find")
	errBudget   = errors.New("the work allowed is used up")
)

func (p *pruning) chunks(r *eval.Run, next eval.Take) eval.Push {
	x := p.x
	fromSlot, toSlot, dir := x.sides(p.haveFrom)
	common := endSearch{pruning: p, r: r, next: next, toSlot: toSlot, dir: dir, longest: x.max}
	if x.max < 0 {
		common.longest = math.MaxInt64
	}
	if p.repeat != nil {
		_, _, common.dir = x.step().sides(p.haveFrom)
		common.repeated = p.repeat.edges(r)
	}
	if far := (reachHop{node: x.end(p.haveFrom)}); !p.into {
		common.mayEnd = far.nodeTest(r)
	}
	types := x.step().typeSet(r)
	return func(f eval.Frame) error {
		if f[fromSlot].Kind() != graph.KindNode || p.into && f[toSlot].Kind() != graph.KindNode {
			return nil
		}
		s, reached := common, freeLayers.Get().(*layer)
		s.f, s.start, s.target, s.depths = f, f[fromSlot].NodeID(), f[toSlot].NodeID(), &reached.index
		defer func() {
			reached.reset()
			freeLayers.Put(reached)
			r.Shrink(s.held)
		}()
		var known bool
		if s.types, known = types(); !known {
			s.longest = 0
		}
		if err := s.search(); err != errAllFound {
			return err
		}
		return nil
	}
}

// end returns the node that an expansion arrives at.
func (x *Rel) end(haveFrom bool) *Node {
	if haveFrom {
		return x.To
	}
	return x.From
}

// edges returns a function that lists the single repetitions that begin at a node.
func (rep *repetition) edges(r *eval.Run) func(f eval.Frame, at graph.NodeID) ([]edge, error) {
	var found []edge
	solve := rep.inner.build(r, func(f eval.Frame) error {
		found = append(found, edge{f[rep.rels[0]].RelID(), f[rep.last.Slot].NodeID()})
		return nil
	}, nil)
	return func(f eval.Frame, at graph.NodeID) ([]edge, error) {
		found, f[rep.first.Slot] = nil, graph.NodeRef(at)
		err := solve(f)
		return found, err
	}
}

func (s *endSearch) search() error {
	if ok, err := s.x.stopsAt(s.r, s.f, s.start); !ok || err != nil || s.x.min > s.longest {
		return err
	}
	if s.x.min >= 2 {
		if err := s.probe(s.start, map[graph.NodeID]int64{}); err != errBudget {
			return err
		}
		s.trail = s.trail[:0]
	}
	near, err := s.spread()
	if err != nil {
		return err
	}
	return s.detours(near)
}

// each calls visit for the relationships that lead on from a node. Those that it follows must pass accepts.
func (s *endSearch) each(at graph.NodeID, visit func(edge) error) error {
	if s.repeated == nil {
		return s.neighbours(at, s.dir, visit)
	}
	edges, err := s.repeated(s.f, at)
	for i := 0; i < len(edges) && err == nil; i++ {
		s.work++
		err = visit(edges[i])
	}
	return err
}

func (s *endSearch) neighbours(at graph.NodeID, dir graph.Direction, visit func(edge) error) error {
	s.work++
	return s.r.ExpandAll(at, dir, s.types, func(a *graph.Adjacency) error {
		for i, rel := range a.Rel {
			s.work++
			if err := visit(edge{rel, a.Neighbour[i]}); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *endSearch) accepts(rel graph.RelID) (bool, error) {
	if slices.Contains(s.trail, rel) || usedBy(s.earlier, s.f, rel) {
		return false, nil
	}
	return s.x.accepts(s.r, s.f, graph.RelRef(rel))
}

func (s *endSearch) hold(bytes int64) error {
	if err := s.r.Grow(bytes); err != nil {
		return err
	}
	s.held += bytes
	return nil
}

// emit hands on ends of trails of one length. It may change them.
func (s *endSearch) emit(length int64, ends ...graph.NodeID) error {
	if s.into {
		if !slices.Contains(ends, s.target) {
			return nil
		}
		ends = append(ends[:0], s.target)
	}
	s.f[s.x.Slot] = graph.Int(length)
	if err := s.r.Chunks(ends, s.toSlot, s.f, s.next); err != nil || !s.into || s.lengths {
		return err
	}
	return errAllFound
}

// probeWork is how many relationships are tried trail by trail. That is quicker in a small neighbourhood, and for a
// consumer that wants one row.
const probeWork = 64

// probe enumerates trails until probeWork is used up. given has the least length so far of each end.
func (s *endSearch) probe(at graph.NodeID, given map[graph.NodeID]int64) error {
	length := int64(len(s.trail))
	if before, again := given[at]; length >= s.x.min && (!again || s.lengths && length < before) {
		given[at] = length
		if err := s.emit(length, at); err != nil {
			return err
		}
	}
	if length == s.longest {
		return nil
	}
	return s.each(at, func(e edge) error {
		if s.work > probeWork {
			return errBudget
		}
		if ok, err := s.accepts(e.rel); !ok || err != nil {
			return err
		}
		if ok, err := s.x.stopsAt(s.r, s.f, e.to); !ok || err != nil {
			return err
		}
		s.trail = append(s.trail, e.rel)
		err := s.probe(e.to, given)
		s.trail = s.trail[:length]
		return err
	})
}

// spread searches breadth first, emits the nodes that are far enough, and returns the others.
func (s *endSearch) spread() (near []graph.NodeID, err error) {
	// With one direction, the first way back to the start is a shortest cycle, and so a trail.
	cycle := s.x.min == 1 && s.dir != graph.Both
	s.depths.set(s.start, 0)
	level := []graph.NodeID{s.start}
	for depth := int64(0); len(level) > 0; depth++ {
		if err := s.hold(int64(len(level)) * 32); err != nil {
			return nil, err
		}
		switch {
		case depth >= s.x.min:
			err = s.settle(depth, slices.Clone(level)...)
		case !cycle:
			near = append(near, level...)
		}
		if err != nil || depth == s.longest {
			return near, err
		}
		var reached []graph.NodeID
		visit := func(e edge) error {
			if _, seen := s.depths.get(e.to); seen && (!cycle || e.to != s.start) {
				return nil
			}
			if ok, err := s.accepts(e.rel); !ok || err != nil {
				return err
			}
			if e.to == s.start {
				cycle = false
				return s.settle(depth+1, e.to)
			}
			if ok, err := s.x.stopsAt(s.r, s.f, e.to); !ok || err != nil {
				s.depths.set(e.to, refused)
				return err
			}
			s.depths.set(e.to, int32(depth+1))
			reached = append(reached, e.to)
			return nil
		}
		for _, at := range level {
			if err := s.each(at, visit); err != nil {
				return nil, err
			}
		}
		level = reached
	}
	return near, nil
}

// settle is emit for ends that have no shorter trail.
func (s *endSearch) settle(length int64, ends ...graph.NodeID) error {
	last := s.into && slices.Contains(ends, s.target)
	if err := s.emit(length, ends...); err != nil || !last {
		return err
	}
	return errAllFound
}
