package exec

import (
	"maps"
	"slices"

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
func (c *coverage) uncovered(r *run, x *patternRel, depth int64, nodes []graph.NodeID) ([]graph.NodeID, error) {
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
	if err := r.grow(bytes); err != nil {
		return nil, err
	}
	c.held += bytes
	return nodes, nil
}

// startsForgotten tells whether all that is solved before x is read by nothing after it. rest are the actions
// after that of x.
func (b *builder) startsForgotten(x *patternRel, a action, rest []action) bool {
	solved := func(slots map[int]bool) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(slots)), func(s int) bool { return b.own[s] && b.have[s] })
	}
	if x.direction == graph.Both && x.min > 0 {
		return false // a search covers the way back to its start without handing that on, since it is no trail
	}
	conditions := slices.Concat(x.conditions(), x.end(a.haveFrom).conditions())
	later, known := b.stillRead(rest)
	if !known || len(later) > 0 || x.end(!a.haveFrom).bound ||
		solved(x.reads) || slices.ContainsFunc(conditions, func(s seek) bool { return solved(s.deps) }) {
		return false
	}
	for i, pr := range b.p.preds {
		if b.used[i] && pr.deps[x.slot] && solved(pr.deps) {
			return false
		}
	}
	return true
}

// covering gives x, a *patternRel or *revisits, one coverage for each row that enters the first step of the pattern.
func covering(first op, x any) op {
	scope := func(r *run, solve push) push {
		return func(f frame) error {
			if r.coverages == nil {
				r.coverages = map[any]*coverage{}
			}
			outer, c := r.coverages[x], &coverage{}
			r.coverages[x] = c
			defer func() {
				if r.coverages[x] = outer; c.depths != nil {
					c.depths.reset()
					freeLayers.Put(c.depths)
				}
				r.shrink(c.held)
			}()
			return solve(f)
		}
	}
	covered := first
	covered.build = func(r *run, next push) push { return scope(r, first.build(r, next)) }
	if first.many != nil {
		covered.many = func(r *run, next take) push { return scope(r, first.many(r, next)) }
	}
	return covered
}
