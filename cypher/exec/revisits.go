package exec

import (
	"maps"
	"slices"

	"graticule/graph"
)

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
	if !b.whole || p.needed == nil || p.dynamic || len(p.paths)+len(p.lengths)+len(p.measured) > 0 || joins(b.ops) {
		return nil, false
	}
	slots = maps.Clone(p.needed)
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
		slots[x.from.slot], slots[x.to.slot] = true, true
		maps.Copy(slots, x.reads)
		for _, s := range slices.Concat(x.conditions(), x.from.conditions(), x.to.conditions()) {
			maps.Copy(slots, s.deps)
		}
		if x.repeat != nil {
			x.repeat.inner.conditionReads(slots)
		}
		for _, other := range p.sharing(x) {
			slots[other.slot] = true
		}
	}
	maps.DeleteFunc(slots, func(s int, _ bool) bool { return !b.own[s] || !b.have[s] })
	return slots, true
}

// dropRevisits adds the step before the remaining actions, if all they need of the rows so far is the node that the
// first of them starts from.
func (b *builder) dropRevisits(rest []action) {
	a := rest[0]
	expanded := slices.ContainsFunc(b.p.rels, func(x *patternRel) bool { return b.own[x.slot] && b.have[x.slot] })
	if !b.p.distinct || b.p.repeatable || !expanded || a.haveFrom == a.haveTo {
		return
	}
	start := a.rel.end(!a.haveFrom)
	if read, ok := b.stillRead(rest); !ok || len(read) != 1 || !read[start.slot] {
		return
	}
	v := &revisits{start.slot}
	b.ops[0] = covering(b.ops[0], v)
	b.ops = append(b.ops, op{name: "Distinct", details: start.name, rows: b.ops[len(b.ops)-1].rows, build: v.rows, sift: v.sift})
}

// isNew tells whether the node has not come before, and remembers it.
func (c *coverage) isNew(r *run, id graph.NodeID) (bool, error) {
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
	if err := r.grow(coveredBytes); err != nil {
		return false, err
	}
	c.held += coveredBytes
	table.set(id, 0)
	return true, nil
}

func (v *revisits) rows(r *run, next push) push {
	return func(f frame) error {
		if isNew, err := r.coverages[v].isNew(r, f[v.slot].NodeID()); !isNew {
			return err
		}
		return next(f)
	}
}

func (v *revisits) sift(r *run) take {
	var marks []bool
	return func(c *chunk) (err error) {
		seen, l := r.coverages[v], c.lane(v.slot)
		marks = append(marks[:0], make([]bool, c.n)...)
		for i := 0; i < c.n && err == nil; i++ {
			if l != nil && l.nodes != nil {
				marks[i], err = seen.isNew(r, l.nodes[i])
			} else {
				marks[i], err = seen.isNew(r, c.row(i)[v.slot].NodeID())
			}
		}
		c.keep(marks)
		return err
	}
}
