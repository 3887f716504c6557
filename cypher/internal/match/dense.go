package match

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
	"graticule/graph"
)

// Plans rest on mean degrees, which say nothing of a single node. So an expansion whose far node, or whose
// relationship, an index can find looks at the degree of each node it starts from, and uses the index where that finds
// much less.

const (
	denseDegree = 24 // up to this a node is always expanded
	seekFactor  = 4  // relationships that are expanded in the time it takes to seek and check one
)

// shortcut solves a relationship from one end by an index.
type shortcut struct {
	count func(r *eval.Run, f eval.Frame) (n int64, ok bool) // how many entities the index finds for a row
	build stepBuilder
}

// avoidingDense returns the expansion with a shortcut for dense nodes, if there is one.
func (b *builder) avoidingDense(expand Op, x *Rel, a action, earlier []*Rel) Op {
	if a.haveFrom == a.haveTo || x.variable || x.bound || !x.plainWalk() {
		return expand
	}
	shortcuts := slices.Concat(b.byFarNode(x, a.haveFrom, earlier), b.byRelationship(x, a.haveFrom, earlier))
	if len(shortcuts) == 0 {
		return expand
	}
	fromSlot, toSlot, dir := x.sides(a.haveFrom)
	choose := func(r *eval.Run, usual, next eval.Push) eval.Push {
		types, seeks := x.typeSet(r), make([]eval.Push, len(shortcuts))
		var degree [1]int64
		for i, s := range shortcuts {
			seeks[i] = s.build(r, next)
		}
		return func(f eval.Frame) error {
			ids, ok := types()
			if !ok || f[fromSlot].Kind() != graph.KindNode {
				return nil
			}
			r.NodeArg[0] = f[fromSlot].NodeID()
			if err := r.Graph.Degree(r.NodeArg[:], dir, ids, degree[:]); err != nil {
				return err
			}
			for i := 0; i < len(shortcuts) && degree[0] > denseDegree; i++ {
				if n, ok := shortcuts[i].count(r, f); ok && n*seekFactor < degree[0] {
					return seeks[i](f)
				}
			}
			return usual(f)
		}
	}
	out := expand
	out.through = nil
	out.build = func(r *eval.Run, next eval.Push) eval.Push { return choose(r, expand.build(r, next), next) }
	out.many = func(r *eval.Run, next eval.Take) eval.Push {
		return choose(r, expand.many(r, next), func(f eval.Frame) error {
			return r.Chunks([]graph.NodeID{f[toSlot].NodeID()}, toSlot, f, next)
		})
	}
	return out
}

// byFarNode finds the far node by an index or its id, and then the relationships between the two.
func (b *builder) byFarNode(x *Rel, haveFrom bool, earlier []*Rel) []shortcut {
	n := x.end(haveFrom)
	seeks := n.conditions()
	if len(seeks) == 0 {
		return nil
	}
	described := b.planNode(n, nil)
	chosen := plan.AccessTo(&described, b.stats, func(k int) bool { return seeks[k].semi == nil && b.ready(b.have, seeks[k].deps) })
	count := countOf(chosen, seeks)
	if count == nil {
		return nil
	}
	find, into := b.accessOf(n, chosen).build, x.expandInto(earlier)
	return []shortcut{{count, func(r *eval.Run, next eval.Push) eval.Push { return find(r, into(r, next)) }}}
}

// countOf returns how to count what an access finds; nil if it has no quick way.
func countOf(chosen plan.Access, seeks []seek) func(r *eval.Run, f eval.Frame) (int64, bool) {
	equal := func(r *eval.Run, values ...graph.Value) (int64, bool) {
		if chosen.Kind == plan.SeekID || chosen.Index.Constraint != "" {
			return 1, true
		}
		return r.Graph.EstimateEntries(chosen.Index.ID, graph.RangeQuery{Equal: values})
	}
	switch chosen.Kind {
	case plan.IndexRange:
		u := newIndexUse(chosen, seeks)
		return u.count
	case plan.IndexSeek:
		return func(r *eval.Run, f eval.Frame) (int64, bool) {
			values := make([]graph.Value, len(chosen.Index.Properties))
			for _, k := range chosen.Conditions {
				v, err := seeks[k].value(r, f)
				if err != nil {
					return 0, false
				}
				if at := slices.Index(chosen.Index.Properties, seeks[k].key); at >= 0 {
					values[at] = v
				}
			}
			return equal(r, values...)
		}
	case plan.SeekID, plan.IndexIn:
		s := seeks[chosen.Conditions[0]]
		return func(r *eval.Run, f eval.Frame) (int64, bool) {
			v, err := s.value(r, f)
			if s.kind == seekEqual { // of an id
				return 1, err == nil && (v.Kind() == graph.KindInt || v.Kind() == graph.KindString)
			}
			list := v.AsListOrNil()
			if err != nil || len(list) == 0 {
				return 0, err == nil && v.Kind() == graph.KindList
			}
			each, ok := equal(r, list[0])
			return max(each, 1) * int64(len(list)), ok
		}
	}
	return nil
}

// count tells how many entities the index finds for a row; ok=false if it cannot tell.
func (u *indexUse) count(r *eval.Run, f eval.Frame) (n int64, ok bool) {
	q, some, err := u.query(r, f)
	if err != nil || !some {
		return 0, err == nil
	}
	return r.Graph.EstimateEntries(u.index.ID, q)
}

// byRelationship finds relationships by an index, and keeps those of the solved node.
func (b *builder) byRelationship(x *Rel, haveFrom bool, earlier []*Rel) (out []shortcut) {
	fromSlot, _, _ := x.sides(haveFrom)
	for _, index := range b.r.Indexes() {
		if len(x.Types) != 1 || !index.Relationship || len(index.Properties) != 1 || !sorts(index, index.Properties[0]) ||
			index.Labels[0] != x.Types[0] {
			continue
		}
		u, ok := useIndex(index, x.conditions(), func(deps map[int]bool) bool { return b.ready(b.have, deps) })
		if !ok {
			continue
		}
		out = append(out, shortcut{u.count, func(r *eval.Run, next eval.Push) eval.Push {
			var solved graph.Value
			keep := func(f eval.Frame) error {
				if f[fromSlot].NodeID() != solved.NodeID() {
					return nil
				}
				f[fromSlot] = solved
				return next(f)
			}
			each := x.eachRel(u.found, earlier)(r, keep)
			return func(f eval.Frame) error {
				solved = f[fromSlot]
				err := each(f)
				f[fromSlot] = solved
				return err
			}
		}})
	}
	return out
}
