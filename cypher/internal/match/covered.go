package match

import (
	"maps"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// Where nothing asks from which start an end was reached, the searches from all starts of a pattern need not repeat one
// another: a node that one has expanded with at least as many steps left has had all its ends handed on.

// coverage is what the searches have expanded while a pattern is solved for one row.
type coverage struct {
	searches int
	depths   *layer // its index has the least depth at which each node was expanded; nil until the second search
	held     int64  // bytes
}

// coveredBytes is what is counted for each node of a coverage.
const coveredBytes = 32

// begin returns the coverage for the next search, or nil for the first, which is often the only one.
func (c *coverage) begin() *coverage {
	if c == nil {
		return nil
	}
	if c.searches++; c.searches == 1 {
		return nil
	}
	if c.depths == nil {
		c.depths = freeLayers.Get().(*layer)
	}
	return c
}

// uncovered keeps the nodes at a depth that no search has expanded as early, and notes that they are now.
func (c *coverage) uncovered(r *eval.Run, x *Rel, depth int64, nodes []graph.NodeID) ([]graph.NodeID, error) {
	if c == nil {
		return nodes, nil
	}
	if x.max < 0 {
		depth = 0 // as many steps are left everywhere
	}
	table := &c.depths.index
	before := len(table.ids)
	nodes = slices.DeleteFunc(nodes, func(id graph.NodeID) bool {
		if least, expanded := table.get(id); expanded && int64(least) <= depth {
			return true
		}
		table.set(id, int32(depth))
		return false
	})
	bytes := int64(len(table.ids)-before) * coveredBytes
	if err := r.Grow(bytes); err != nil {
		return nil, err
	}
	c.held += bytes
	return nodes, nil
}

// startsForgotten tells whether all that is solved before x is read by nothing after it. rest are the actions
// after that of x.
func (b *builder) startsForgotten(x *Rel, a action, rest []action) bool {
	solved := func(slots map[int]bool) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(slots)), func(s int) bool { return b.own[s] && b.have[s] })
	}
	if x.Direction == graph.Both && x.min > 0 {
		return false // a search covers the way back to its start without handing that on, since it is no trail
	}
	conditions := slices.Concat(x.conditions(), x.end(a.haveFrom).conditions())
	later, known := b.stillRead(rest)
	if !known || len(later) > 0 || x.end(!a.haveFrom).Bound ||
		solved(x.reads) || slices.ContainsFunc(conditions, func(s seek) bool { return solved(s.deps) }) {
		return false
	}
	for i, pr := range b.p.preds {
		if b.used[i] && pr.deps[x.Slot] && solved(pr.deps) {
			return false
		}
	}
	return true
}

// covering gives x, a *patternRel or *revisits, one coverage for each row that enters the first step of the pattern.
func covering(first Op, x any) Op {
	scope := func(r *eval.Run, solve eval.Push) eval.Push {
		return func(f eval.Frame) error {
			if StateOf(r).coverages == nil {
				StateOf(r).coverages = map[any]*coverage{}
			}
			outer, c := StateOf(r).coverages[x], &coverage{}
			StateOf(r).coverages[x] = c
			defer func() {
				if StateOf(r).coverages[x] = outer; c.depths != nil {
					c.depths.reset()
					freeLayers.Put(c.depths)
				}
				r.Shrink(c.held)
			}()
			return solve(f)
		}
	}
	covered := first
	covered.build = func(r *eval.Run, next eval.Push) eval.Push { return scope(r, first.build(r, next)) }
	if first.many != nil {
		covered.many = func(r *eval.Run, next eval.Take) eval.Push { return scope(r, first.many(r, next)) }
	}
	return covered
}

// In (post)-[:BY]->(author)-[:KNOWS*1..2]->(other), an author comes once for each post. Where duplicates make no
// difference and nothing reads the post again, the pattern goes on from each author once.

// visitsMax bounds the nodes that one step remembers. Beyond it, rows pass although they may be repeated.
const visitsMax = 1 << 20

// revisits is a step that drops the rows whose node has come before, while the pattern is solved for one row.
type revisits struct{ slot int }

// stillRead returns the solved slots of the pattern that the remaining actions, or the clauses after it, read. ok is false
// if that is not known.
func (b *builder) stillRead(rest []action) (slots map[int]bool, ok bool) {
	p := b.p
	if !b.whole || p.Needed == nil || p.dynamic || len(p.Paths)+len(p.lengths)+len(p.Measured) > 0 || Joins(b.ops) {
		return nil, false
	}
	slots = maps.Clone(p.Needed)
	for i, pr := range p.preds {
		if !b.used[i] {
			maps.Copy(slots, pr.deps)
		}
	}
	for _, a := range rest {
		x := a.rel
		if x == nil || a.legs != nil || a.side != nil || x.bound || x.shortest != "" || x.selection != nil {
			return nil, false
		}
		slots[x.From.Slot], slots[x.To.Slot] = true, true
		maps.Copy(slots, x.reads)
		for _, s := range slices.Concat(x.conditions(), x.From.conditions(), x.To.conditions()) {
			maps.Copy(slots, s.deps)
		}
		if x.repeat != nil {
			x.repeat.inner.conditionReads(slots)
		}
		for _, other := range p.sharing(x) {
			slots[other.Slot] = true
		}
	}
	maps.DeleteFunc(slots, func(s int, _ bool) bool { return !b.own[s] || !b.have[s] })
	return slots, true
}

// dropRevisits adds the step before the remaining actions, if all they need of the rows so far is the node that the
// first of them starts from.
func (b *builder) dropRevisits(rest []action) {
	a := rest[0]
	expanded := slices.ContainsFunc(b.p.Rels, func(x *Rel) bool { return b.own[x.Slot] && b.have[x.Slot] })
	if !b.p.Distinct || b.p.Repeatable || !expanded || a.haveFrom == a.haveTo {
		return
	}
	start := a.rel.end(!a.haveFrom)
	if read, ok := b.stillRead(rest); !ok || len(read) != 1 || !read[start.Slot] {
		return
	}
	v := &revisits{start.Slot}
	b.ops[0] = covering(b.ops[0], v)
	b.ops = append(b.ops, Op{Name: "Distinct", Details: start.Name, Rows: b.ops[len(b.ops)-1].Rows, build: v.rows, sift: v.sift})
}

// isNew tells whether the node has not come before, and remembers it.
func (c *coverage) isNew(r *eval.Run, id graph.NodeID) (bool, error) {
	if c == nil {
		return true, nil
	}
	if c.depths == nil {
		c.depths = freeLayers.Get().(*layer)
	}
	table := &c.depths.index
	if _, seen := table.get(id); seen || len(table.ids) >= visitsMax {
		return !seen, nil
	}
	if err := r.Grow(coveredBytes); err != nil {
		return false, err
	}
	c.held += coveredBytes
	table.set(id, 0)
	return true, nil
}

func (v *revisits) rows(r *eval.Run, next eval.Push) eval.Push {
	return func(f eval.Frame) error {
		if isNew, err := StateOf(r).coverages[v].isNew(r, f[v.slot].NodeID()); !isNew {
			return err
		}
		return next(f)
	}
}

func (v *revisits) sift(r *eval.Run) eval.Take {
	var marks []bool
	return func(c *eval.Chunk) (err error) {
		seen, l := StateOf(r).coverages[v], c.Lane(v.slot)
		marks = append(marks[:0], make([]bool, c.N)...)
		for i := 0; i < c.N && err == nil; i++ {
			if l != nil && l.Nodes != nil {
				marks[i], err = seen.isNew(r, l.Nodes[i])
			} else {
				marks[i], err = seen.isNew(r, c.Row(i)[v.slot].NodeID())
			}
		}
		c.Keep(marks)
		return err
	}
}
