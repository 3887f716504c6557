package match

import (
	"maps"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
)

// patternMax is the most nodes and relationships of one MATCH.
const patternMax = 2000

// planned are the steps for a pattern, good as long as the graph keeps about its
// sizes and its schema, and the parameters ask for about as much.
type planned struct {
	Ops     []Op
	Ordered *orderedScan // nil when the rows come in no order
	asked   *statistics
	schema  uint64
	watched []watched

	cost, rows float64 // of enumerating the solutions, as estimated

	listSizes map[int]int // as in run
}

// watched is a node of which the parameters say how many there are.
type watched struct {
	node  int
	keys  []string // of the conditions with parameters
	share float64
}

// paramsFactor is how much more, or fewer, nodes than a plan was made for the
// parameters may ask for.
const paramsFactor = 8

// fits tells whether the plan still suits the graph of r.
func (pl *planned) fits(r *eval.Run, p *Pattern) bool {
	if pl.schema != r.Graph.SchemaVersion() || !pl.asked.hold(r) || !pl.listsFit(r, p) {
		return false
	}
	if len(pl.watched) == 0 {
		return true
	}
	now := newPlanner(r, p)
	for _, w := range pl.watched {
		n := now.planNode(p.Nodes[w.node], w.keys)
		if share := plan.Share(&n, now.stats); share > paramsFactor*w.share || w.share > paramsFactor*share {
			return false
		}
	}
	return true
}

// Plan orders the pattern for the graph of r, or takes the order at hand.
func (p *Pattern) Plan(r *eval.Run) *planned {
	if !p.Ordered && r.Profile == nil {
		return p.planFor(r)
	}
	pl := StateOf(r).plans[p]
	if pl == nil {
		if StateOf(r).plans == nil {
			StateOf(r).plans = map[*Pattern]*planned{}
		}
		pl = p.planFor(r)
		StateOf(r).plans[p] = pl
	}
	return pl
}

func (p *Pattern) planFor(r *eval.Run) *planned {
	p.MeasureLists(r, nil)
	if pl := p.planned.Load(); pl != nil && pl.fits(r, p) {
		return pl
	}
	pl := &planned{schema: r.Graph.SchemaVersion(), listSizes: maps.Clone(StateOf(r).listSizes)}
	if p.never {
		pl.asked = newStatistics(r)
		pl.Ops = []Op{{Name: "EmptyResult", build: func(*eval.Run, eval.Push) eval.Push { return func(eval.Frame) error { return nil } }}}
	} else {
		now := newPlanner(r, p)
		pl.Ops, pl.Ordered = now.order()
		pl.asked, pl.watched, pl.cost, pl.rows = now.stats, now.watched, now.cost, now.rows
		for i := range pl.Ops {
			pl.Ops[i].batched = r.Writes && p.batches(r)
		}
	}
	pl.asked.r = nil // see planning
	p.planned.Store(pl)
	return pl
}

// planner translates a pattern for package plan, and the plan into steps.
type planner struct {
	*planning
	p       *Pattern
	own     map[int]bool // slots that solving fills
	at      map[int]int  // elements of the query by slot
	stats   *statistics
	watched []watched

	cost, rows float64 // of the best plan
}

func newPlanner(r *eval.Run, p *Pattern) *planner {
	stats := newStatistics(r)
	pl := &planner{planning: stats.planning, p: p, own: p.OwnSlots(), at: map[int]int{}, stats: stats}
	for i, n := range p.Nodes {
		pl.at[n.Slot] = i
	}
	for j, x := range p.Rels {
		pl.at[x.Slot] = len(p.Nodes) + j
		for _, s := range x.moreSlots() {
			pl.at[s] = len(p.Nodes) + j
		}
	}
	return pl
}

// action is one step of an order.
type action struct {
	node     *Node // to scan, to check when bound, or in which legs meet
	rel      *Rel
	access   access
	index    *indexUse // that finds rel
	legs     []*Rel    // of an intersection
	side     *order    // of a join
	on       []*Node
	haveFrom bool
	haveTo   bool
	found    float64 // rows before all is checked
	rows     float64 // after it
}

// order is a way to solve a pattern, or a part of it.
type order struct {
	actions []action
	rows    float64
}

// order gives the steps of the cheapest plan.
func (pl *planner) order() ([]Op, *orderedScan) {
	best := pl.best()
	pl.cost, pl.rows = best.Cost, best.Rows
	ops, sorted := pl.steps(pl.actions(best))
	if sorted == nil {
		if o := pl.led(best); o != nil {
			if others, inOrder := pl.steps(o); inOrder != nil {
				return others, inOrder
			}
		}
		if counted := pl.countPaths(best.Cost); counted != nil {
			return counted, nil
		}
		if split := pl.union(best.Cost); split != nil {
			return split, nil
		}
	}
	return ops, sorted
}

func (pl *planner) best() *plan.Op {
	q := pl.query()
	if pl.p.Distinct && q.Joins { // where rows are only passed once, a walk makes fewer of them
		q.Joins, q.Intersects = false, false
		best := plan.Best(q, pl.stats)
		used := make([]bool, len(pl.p.preds))
		if hops, _, _ := pl.reachable(pl.actions(best), used); hops != nil {
			return best
		}
		q = pl.query()
	}
	return plan.Best(q, pl.stats)
}

func (pl *planner) steps(o *order) ([]Op, *orderedScan) {
	ops := pl.build(o)
	return ops, pl.inOrder(o, ops)
}

// actions translates a plan.
func (pl *planner) actions(best *plan.Op) *order {
	o := &order{rows: 1}
	for _, step := range best.Steps() {
		a := action{haveFrom: step.HaveFrom, haveTo: step.HaveTo, rows: max(step.Rows, leastRows), found: max(step.Found, leastRows)}
		switch step.Kind {
		case plan.Argument:
			a.node = pl.p.Nodes[step.Node]
		case plan.Leaf:
			a.node = pl.p.Nodes[step.Node]
			a.access = pl.accessOf(a.node, step.Access)
		case plan.Solve:
			a.rel = pl.p.Rels[step.Rel]
			a.index = pl.relIndex(a.rel, step.Access)
		case plan.Intersect:
			a.node = pl.p.Nodes[step.Node]
			for _, j := range step.Legs {
				a.legs = append(a.legs, pl.p.Rels[j])
			}
		case plan.Join:
			a.side = pl.actions(step.Build)
			for _, i := range step.On {
				a.on = append(a.on, pl.p.Nodes[i])
			}
		}
		o.rows = a.rows
		o.actions = append(o.actions, a)
	}
	return o
}

// leastRows is the number told where next to none are expected.
const leastRows = 0.1

func (pl *planner) ready(have, deps map[int]bool) bool {
	for d := range deps {
		if pl.own[d] && !have[d] {
			return false
		}
	}
	return true
}

// Whether to start a pattern from `n.key IN list` depends on the length of the list, which may be five or fifty
// thousand. So a MATCH with such a condition is planned when its first row comes.

// noteLists notes the lists of a conjunct's seeks that are known before the pattern is solved.
func (p *Pattern) noteLists() {
	for _, n := range p.noted {
		if n.seek.list == 0 {
			continue
		}
		early := true
		for slot := range p.OwnSlots() {
			early = early && !n.seek.deps[slot]
		}
		if early {
			p.Lists = append(p.Lists, n.seek)
		}
	}
}

// MeasureLists notes the lengths of the lists for the run, once. Without a row, it measures only parameters.
func (p *Pattern) MeasureLists(r *eval.Run, f eval.Frame) {
	for _, s := range p.Lists {
		if StateOf(r).listSizes[s.list] > 0 || f == nil && len(s.deps) > 0 {
			continue
		}
		if v, err := s.value(r, f); err == nil {
			if StateOf(r).listSizes == nil {
				StateOf(r).listSizes = map[int]int{}
			}
			StateOf(r).listSizes[s.list] = max(1, len(v.AsListOrNil()))
		}
	}
}

// listsFit tells whether the lists of a run are about as long as those that a plan was made for.
func (pl *planned) listsFit(r *eval.Run, p *Pattern) bool {
	return !slices.ContainsFunc(p.Lists, func(s seek) bool {
		now, then := StateOf(r).listSizes[s.list], max(1, pl.listSizes[s.list])
		return now > 0 && (now > paramsFactor*then || then > paramsFactor*now)
	})
}
