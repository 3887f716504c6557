package match

import (
	"cmp"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/pathcount"
	"graticule/graph"
)

// counted answers a pattern whose rows are only counted from counts that are
// kept, as far as that goes; nil when it does not.
func (pl *planner) counted() []Op {
	p := pl.p
	if !p.Counting || p.Needed == nil || len(p.preds) > 0 || len(p.Paths) > 0 || len(p.Needed) > 0 {
		return nil
	}
	free := func(n *Node) bool { return !n.Bound && n.test == nil && len(n.Props) == 0 }
	switch {
	case len(p.Nodes) == 1 && len(p.Rels) == 0 && !p.Nodes[0].Bound && len(p.Nodes[0].Props) == 0 && (p.Nodes[0].test == nil || p.Nodes[0].plainLabel() != ""):
		n := p.Nodes[0]
		return []Op{{Name: "NodeCountFromCountStore", Details: n.title(), Rows: 1, build: func(r *eval.Run, next eval.Push) eval.Push {
			return func(f eval.Frame) error {
				label := graph.AnyLabel
				if l := n.plainLabel(); l != "" {
					var ok bool
					if label, ok = r.Graph.Label(l); !ok {
						return nil
					}
				}
				return weigh(r, r.Graph.NodeCount(label), f, next)
			}
		}}}
	case len(p.Nodes) == 2 && len(p.Rels) == 1 && free(p.Nodes[0]) && free(p.Nodes[1]):
		x := p.Rels[0]
		if x.variable || x.bound || x.test != nil || len(x.Props) > 0 || x.Direction == graph.Both || x.selection != nil || x.shortest != "" {
			return nil
		}
		return []Op{{Name: "RelationshipCountFromCountStore", Details: x.title(), Rows: 1, build: func(r *eval.Run, next eval.Push) eval.Push {
			return func(f eval.Frame) error {
				types, ok := r.TypeIDs(x.Types)
				if !ok {
					return nil
				}
				if len(types) == 0 {
					types = []graph.TypeID{graph.AnyType}
				}
				var total int64
				for i, t := range types {
					if !slices.Contains(types[:i], t) {
						n, _ := r.Graph.RelCount(graph.AnyLabel, t, graph.AnyLabel)
						total += n
					}
				}
				return weigh(r, total, f, next)
			}
		}}}
	}
	return nil
}

// onlyCounted tells whether the rows that x adds are only counted.
func (pl *planner) onlyCounted(x *Rel, a action) bool {
	if !pl.p.Counting || pl.p.Needed == nil || len(pl.p.Paths) > 0 || a.haveFrom == a.haveTo {
		return false
	}
	n := x.To
	if !a.haveFrom {
		n = x.From
	}
	covered := n.test == nil
	if l := n.plainLabel(); l != "" {
		id, ok := pl.r.Graph.Label(l)
		covered = ok && pl.r.EveryNodeHas(id)
	}
	return covered && len(n.Props) == 0 && !x.variable && !x.bound && x.test == nil && len(x.Props) == 0 && x.repeat == nil && x.selection == nil && x.shortest == "" &&
		!pl.wanted(x.Slot) && !pl.wanted(n.Slot) && !pl.readsRel(x.Slot) && !pl.readsRel(n.Slot)
}

// degree stands for expanding x where only the number of rows matters.
func (x *Rel) degree(haveFrom bool, earlier []*Rel) stepBuilder {
	fromSlot, _, dir := x.sides(haveFrom)
	return func(r *eval.Run, next eval.Push) eval.Push {
		types := x.typeSet(r)
		var out [1]int64
		return func(f eval.Frame) error {
			ids, ok := types()
			if !ok || f[fromSlot].Kind() != graph.KindNode {
				return nil
			}
			at := f[fromSlot].NodeID()
			r.NodeArg[0] = at
			if err := r.Graph.Degree(r.NodeArg[:], dir, ids, out[:]); err != nil {
				return err
			}
			n := out[0]
			for _, e := range earlier { // those already walked do not count again
				rels := []graph.Value{f[e.Slot]}
				if f[e.Slot].Kind() == graph.KindList {
					rels = f[e.Slot].AsList()
				}
				for _, v := range rels {
					ends, err := r.RelEnds(v.RelID())
					if err != nil {
						return err
					}
					leaves, arrives := ends.Start == at && dir != graph.Incoming, ends.End == at && dir != graph.Outgoing
					if (leaves || arrives) && (len(ids) == 0 || slices.Contains(ids, ends.Type)) {
						n--
					}
				}
			}
			if err := r.Alive(); err != nil {
				return err
			}
			return weigh(r, n, f, next)
		}
	}
}

// weigh hands a row on that stands for n times as many as it did.
func weigh(r *eval.Run, n int64, f eval.Frame, next eval.Push) error {
	if n == 0 {
		return nil
	}
	was := r.Weight
	if r.Weight = multiplyCounts(was, n); r.Weight == tooMany {
		r.Weight = was
		return tooManyMatches()
	}
	err := next(f)
	r.Weight = was
	return err
}

// A label at the end of a pattern often says nothing new: every FRIEND leads to a User. Then the degree is the count,
// and no neighbour needs to be read. That holds if the nodes of the label have all relationships of the types.

// leafLabel is the only condition of a branch.
type leafLabel struct {
	id  graph.LabelID
	due int64 // neighbours to read before the test is worth its pass over the label
}

// onlyLabel returns the label of a branch that could otherwise be counted by degree; nil for any other.
func (c *countPlan) onlyLabel(r *eval.Run, b pathcount.Branch) *leafLabel {
	if !c.plainLeaf(b) || r.Writes { // the test reads all relationships of the types
		return nil
	}
	name := ""
	for _, i := range b.Child.Nodes {
		if i >= len(c.p.Nodes) {
			continue
		}
		switch n := c.p.Nodes[i]; {
		case len(n.Props)+len(c.preds[n.Slot]) > 0:
			return nil
		case n.test == nil:
		case n.plainLabel() == "" || name != "" && name != n.plainLabel():
			return nil
		default:
			name = n.plainLabel()
		}
	}
	id, known := r.Graph.Label(name)
	if !known {
		return nil
	}
	return &leafLabel{id, r.Graph.EstimateNodes(id) / 8}
}

// alwaysReaches tells whether every relationship of the edge leads to a node with the label.
func (e *edgeReader) alwaysReaches(label graph.LabelID) (_ bool, err error) {
	types, directions := e.types, []graph.Direction{e.Direction.Reverse()}
	if len(types) == 0 {
		types = []graph.TypeID{graph.AnyType}
	}
	if e.Direction == graph.Both {
		directions = []graph.Direction{graph.Outgoing, graph.Incoming}
	}
	ends := int64(0)
	for _, typ := range types {
		n, exact := e.r.Graph.RelCount(graph.AnyLabel, typ, graph.AnyLabel)
		if !exact {
			return false, nil
		}
		ends += n * int64(len(directions))
	}
	cursor, nodes, degrees := e.r.Graph.ScanLabel(label), make([]graph.NodeID, eval.ChunkRows), make([]int64, eval.ChunkRows)
	defer func() { err = cmp.Or(err, cursor.Close()) }()
	for {
		n, err := cursor.Next(nodes)
		if err := cmp.Or(err, e.r.Alive()); n == 0 || err != nil {
			return ends == 0, err
		}
		for _, direction := range directions {
			if err := e.r.Graph.Degree(nodes[:n], direction, e.types, degrees[:n]); err != nil {
				return false, err
			}
			for _, degree := range degrees[:n] {
				ends -= degree
			}
		}
	}
}
