package match

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// typeSet resolves the type names of x for a run.
func (x *Rel) typeSet(r *eval.Run) func() ([]graph.TypeID, bool) {
	var types []graph.TypeID
	var run uint64
	return func() (_ []graph.TypeID, ok bool) {
		if ok = true; run != r.Number || len(types) < len(x.Types) { // a name may come into use during the run
			types, ok = r.TypeIDs(x.Types)
			run = r.Number
		}
		return types, ok
	}
}

func (x *Rel) accepts(r *eval.Run, f eval.Frame, v graph.Value) (bool, error) {
	if x.test != nil {
		if ok, err := x.test(r, f, v); !ok || err != nil {
			return false, err
		}
	}
	return propsEqual(r, v, f, x.Props)
}

// usedBy tells whether rel stands in a relationship of the same MATCH already.
func usedBy(earlier []*Rel, f eval.Frame, rel graph.RelID) bool {
	for _, e := range earlier {
		switch v := f[e.Slot]; v.Kind() {
		case graph.KindRel:
			if v.RelID() == rel {
				return true
			}
		case graph.KindList:
			if onTrail(v.AsList(), rel) {
				return true
			}
		}
	}
	return false
}

func onTrail(trail []graph.Value, rel graph.RelID) bool {
	for _, t := range trail {
		if t.RelID() == rel {
			return true
		}
	}
	return false
}

// sides gives where an expansion starts and where it goes.
func (x *Rel) sides(haveFrom bool) (from, to int, dir graph.Direction) {
	if haveFrom {
		return x.From.Slot, x.To.Slot, x.Direction
	}
	return x.To.Slot, x.From.Slot, x.Direction.Reverse()
}

// expandOne walks one relationship from its solved end.
func (x *Rel) expandOne(haveFrom bool, earlier []*Rel) stepBuilder {
	chunks := x.expandChunks(haveFrom, earlier)
	return func(r *eval.Run, next eval.Push) eval.Push {
		if !x.bound {
			return chunks(r, r.ByRow(next))
		}
		return func(f eval.Frame) error {
			bound := f[x.Slot]
			defer func() { f[x.Slot] = bound }()
			return chunks(r, r.ByRow(filterStep(func(_ *eval.Run, f eval.Frame) (graph.Value, error) {
				return graph.Equal(f[x.Slot], bound), nil
			})(r, next)))(f)
		}
	}
}

// expandInto finds the relationships between two solved ends.
func (x *Rel) expandInto(earlier []*Rel) stepBuilder {
	fromSlot, toSlot, slot := x.From.Slot, x.To.Slot, x.Slot
	return func(r *eval.Run, next eval.Push) eval.Push {
		types := x.typeSet(r)
		return func(f eval.Frame) error {
			if f[fromSlot].Kind() != graph.KindNode || f[toSlot].Kind() != graph.KindNode {
				return nil
			}
			ids, ok := types()
			if !ok {
				return nil
			}
			bound := f[slot]
			e := r.Expander()
			defer r.Release(e)
			from, to := [1]graph.NodeID{f[fromSlot].NodeID()}, [1]graph.NodeID{f[toSlot].NodeID()}
			if err := r.Graph.ExpandInto(from[:], to[:], x.Direction, ids, &e.Out); err != nil {
				return err
			}
			for _, rel := range e.Out.Rel {
				if (x.bound && (bound.Kind() != graph.KindRel || bound.RelID() != rel)) || usedBy(earlier, f, rel) {
					continue
				}
				v := graph.RelRef(rel)
				if ok, err := x.accepts(r, f, v); err != nil {
					return err
				} else if !ok {
					continue
				}
				f[slot] = v
				if err := next(f); err != nil {
					return err
				}
			}
			return nil
		}
	}
}

// fromBound solves both ends of a relationship that an earlier clause bound.
func (x *Rel) fromBound(earlier []*Rel) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		return func(f eval.Frame) error {
			v := f[x.Slot]
			if v.Kind() != graph.KindRel || usedBy(earlier, f, v.RelID()) {
				return nil
			}
			ends, err := r.RelEnds(v.RelID())
			if err != nil || !ends.Exists {
				return err
			}
			if types, ok := r.TypeIDs(x.Types); !ok || (len(types) > 0 && !slices.Contains(types, ends.Type)) {
				return nil
			}
			if ok, err := x.accepts(r, f, v); !ok || err != nil {
				return err
			}
			return x.orient(ends, f, next)
		}
	}
}

// orient sets the ends of x as its direction allows, twice where it allows both.
func (x *Rel) orient(ends graph.RelEnds, f eval.Frame, next eval.Push) error {
	from, to := ends.Start, ends.End
	if x.Direction == graph.Incoming {
		from, to = to, from
	}
	f[x.From.Slot], f[x.To.Slot] = graph.NodeRef(from), graph.NodeRef(to)
	if err := next(f); err != nil || x.Direction != graph.Both || from == to {
		return err
	}
	f[x.From.Slot], f[x.To.Slot] = graph.NodeRef(to), graph.NodeRef(from)
	return next(f)
}

// relCursors calls use with a cursor for each set of relationships to look at.
type relCursors func(r *eval.Run, f eval.Frame, use func(graph.RelCursor) error) error

// scans are the relationships of the types of x.
func (x *Rel) scans(r *eval.Run, _ eval.Frame, use func(graph.RelCursor) error) error {
	types := []graph.TypeID{graph.AnyType}
	if len(x.Types) > 0 {
		var ok bool
		if types, ok = r.TypeIDs(x.Types); !ok {
			return nil
		}
	}
	for i, t := range types {
		if slices.Contains(types[:i], t) {
			continue
		}
		if err := use(r.Graph.ScanRels(t)); err != nil {
			return err
		}
	}
	return nil
}

// found are the relationships that an index finds.
func (u *indexUse) found(r *eval.Run, f eval.Frame, use func(graph.RelCursor) error) error {
	q, ok, err := u.query(r, f)
	if err != nil || !ok {
		return err
	}
	return use(r.Graph.SeekRels(u.index.ID, q))
}

// eachRel solves a relationship and both its ends from nothing.
func (x *Rel) eachRel(from relCursors, earlier []*Rel) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		if x.Direction != graph.Both {
			return x.relChunks(from, earlier)(r, r.ByRow(next))
		}
		return x.relChunks(from, earlier)(r, r.ByRow(func(f eval.Frame) error {
			return x.orient(graph.RelEnds{Start: f[x.From.Slot].NodeID(), End: f[x.To.Slot].NodeID()}, f, next)
		}))
	}
}

// expandVariable walks trails depth first: no relationship twice. The list of
// relationships is made when it is kept.
func (x *Rel) expandVariable(haveFrom, into, kept bool, earlier []*Rel) stepBuilder {
	fromSlot, toSlot, dir := x.sides(haveFrom)
	reversed := !haveFrom
	return func(r *eval.Run, next eval.Push) eval.Push {
		types, may := x.typeSet(r), x.guide(r, haveFrom, earlier)
		return func(f eval.Frame) error {
			if f[fromSlot].Kind() != graph.KindNode || (into && f[toSlot].Kind() != graph.KindNode) {
				return nil
			}
			if x.bound {
				return x.matchBoundList(r, f, reversed, into, earlier, next)
			}
			ids, ok := types()
			if !ok && x.min > 0 {
				return nil
			}
			want := f[toSlot]
			start := f[fromSlot]
			trail := make([]graph.Value, 0, 8)
			stops := append(make([]graph.Value, 0, 8), start)
			emit := func(at graph.NodeID) error {
				if into && want.NodeID() != at {
					return nil
				}
				if kept {
					rels, nodes := slices.Clone(trail), stops
					if reversed {
						slices.Reverse(rels)
						nodes = slices.Clone(stops)
						slices.Reverse(nodes)
					}
					f[x.Slot] = graph.List(rels)
					x.groups(f, rels, nodes)
				}
				if !into {
					f[toSlot] = graph.NodeRef(at)
				}
				return next(f)
			}
			var walk func(at graph.NodeID) error
			walk = func(at graph.NodeID) error {
				depth := int64(len(trail))
				if depth >= x.min {
					if err := emit(at); err != nil {
						return err
					}
				}
				if (x.max >= 0 && depth >= x.max) || !ok {
					return nil
				}
				if err := r.Grow(eval.LevelBytes); err != nil {
					return err
				}
				defer r.Shrink(eval.LevelBytes)
				return r.ExpandAll(at, dir, ids, func(a *graph.Adjacency) error {
					for i, rel := range a.Rel {
						if err := r.Alive(); err != nil {
							return err
						}
						if !x.walk && onTrail(trail, rel) || usedBy(earlier, f, rel) {
							continue
						}
						v := graph.RelRef(rel)
						if ok, err := x.accepts(r, f, v); err != nil {
							return err
						} else if !ok {
							continue
						}
						if ok, err := x.stopsAt(r, f, a.Neighbour[i]); err != nil {
							return err
						} else if !ok {
							continue
						}
						if may != nil {
							if ok, err := may(f, len(trail)+1, a.Neighbour[i]); err != nil {
								return err
							} else if !ok {
								continue
							}
						}
						trail, stops = append(trail, v), append(stops, graph.NodeRef(a.Neighbour[i]))
						if err := walk(a.Neighbour[i]); err != nil {
							return err
						}
						trail, stops = trail[:len(trail)-1], stops[:len(stops)-1]
					}
					return nil
				})
			}
			if ok, err := x.stopsAt(r, f, start.NodeID()); !ok || err != nil {
				return err
			}
			return walk(start.NodeID())
		}
	}
}

// groups fills the group variables of a quantified path that is solved as x.
func (x *Rel) groups(f eval.Frame, rels, nodes []graph.Value) {
	if x.relsTo >= 0 {
		f[x.relsTo] = graph.List(rels)
	}
	if x.nodesFrom >= 0 {
		f[x.nodesFrom] = graph.List(slices.Clone(nodes[:len(nodes)-1]))
	}
	if x.nodesTo >= 0 {
		f[x.nodesTo] = graph.List(slices.Clone(nodes[1:]))
	}
}

// matchBoundList follows the relationships of a list that an earlier clause bound.
func (x *Rel) matchBoundList(r *eval.Run, f eval.Frame, reversed, into bool, earlier []*Rel, next eval.Push) error {
	if f[x.Slot].Kind() != graph.KindList {
		return nil
	}
	rels := f[x.Slot].AsList()
	fromSlot, toSlot, dir := x.sides(!reversed)
	if int64(len(rels)) < x.min || (x.max >= 0 && int64(len(rels)) > x.max) {
		return nil
	}
	at := f[fromSlot].NodeID()
	for i := range rels {
		v := rels[i]
		if reversed {
			v = rels[len(rels)-1-i]
		}
		if v.Kind() != graph.KindRel || usedBy(earlier, f, v.RelID()) || onTrail(rels[:i], rels[i].RelID()) {
			return nil
		}
		ends, err := r.RelEnds(v.RelID())
		if err != nil || !ends.Exists {
			return err
		}
		if types, ok := r.TypeIDs(x.Types); !ok || (len(types) > 0 && !slices.Contains(types, ends.Type)) {
			return nil
		}
		if ok, err := x.accepts(r, f, v); !ok || err != nil {
			return err
		}
		switch {
		case ends.Start == at && dir != graph.Incoming:
			at = ends.End
		case ends.End == at && dir != graph.Outgoing:
			at = ends.Start
		default:
			return nil
		}
	}
	if into {
		if f[toSlot].NodeID() != at {
			return nil
		}
	} else {
		f[toSlot] = graph.NodeRef(at)
	}
	return next(f)
}
