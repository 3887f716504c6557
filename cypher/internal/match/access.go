package match

import (
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
	"graticule/graph"
)

// access is a way to solve a node from nothing.
type access struct {
	name    string
	details string
	build   stepBuilder
	many    eval.Source // the same in chunks; nil when it cannot
	index   graph.IndexID
	scans   bool // it looks at all nodes with the labels
}

// fewRows are not worth a chunk.
const fewRows = 8

// accessOf makes the steps for the access that the planner chose.
func (pl *planner) accessOf(n *Node, chosen plan.Access) access {
	seeks := n.conditions()
	first := func() seek { return seeks[chosen.Conditions[0]] }
	equalities := func() (keys []string, values []eval.Expr) {
		for _, k := range chosen.Conditions {
			keys, values = append(keys, seeks[k].key), append(values, seeks[k].value)
		}
		return keys, values
	}
	scan := n.scan()
	find := func() stepBuilder {
		keys, values := equalities()
		return n.find(keys, values, n.settledBy(chosen.Conditions))
	}
	switch chosen.Kind {
	case plan.SeekID:
		s := first()
		name := "NodeByIdSeek"
		if s.key == keyElementID {
			name = "NodeByElementIdSeek"
		}
		return access{name: name, details: n.title(), build: n.findID(s)}
	case plan.Find: // in chunks, the scan's own check and WHERE compare a column
		found := find()
		scan.build = func(r *eval.Run, next eval.Push) eval.Push { return charging(r, n.Must, found(r, next)) }
		if pl.r.Writes { // a scan would conflict with a change of any node of the label
			rows := scan.build
			scan.many = func(r *eval.Run, next eval.Take) eval.Push {
				return rows(r, func(f eval.Frame) error { return r.Chunks([]graph.NodeID{f[n.Slot].NodeID()}, n.Slot, f, next) })
			}
		}
	case plan.Table:
		s := first()
		details := n.title()
		if s.kind == seekEqual {
			details += "." + s.key
		}
		for k, other := range seeks { // equalities with the input tell the candidates apart too
			if k != chosen.Conditions[0] && other.hashes() && pl.free(other.deps) {
				s = s.and(other, n.Slot)
			}
		}
		return access{name: "ValueHashJoin", details: details, build: n.hashJoin(s, pl.accessOf(n.anyRow(), *chosen.Source).build)}
	case plan.IndexSeek:
		a := access{name: "NodeIndexSeek", details: indexDetails(n.title(), chosen.Index, "="), build: find()}
		if chosen.Index.Constraint != "" {
			a.name = "NodeUniqueIndexSeek"
		}
		if chosen.Rows > fewRows {
			a.many = n.checked(n.findChunks(equalities()))
		}
		return a
	case plan.IndexIn:
		return access{name: "NodeIndexSeek", details: indexDetails(n.title(), chosen.Index, "IN"), build: n.findIn(first())}
	case plan.SemiJoin:
		many := n.findRelated(first().semi)
		rows := func(r *eval.Run, next eval.Push) eval.Push { return many(r, r.ByRow(next)) }
		return access{name: "NodeSemiJoin", details: n.title(), build: rows, many: many}
	case plan.Union:
		return access{name: "Union", details: n.title(), build: pl.findEither(n, chosen)}
	case plan.IndexRange:
		u := newIndexUse(chosen, seeks)
		return access{name: "Node" + u.name, index: chosen.Index.ID, details: indexDetails(n.title(), chosen.Index, u.how), build: n.seekRange(u), many: n.checked(n.seekChunks(u))}
	}
	return scan
}

// anyRow returns n for a table that serves all rows: its properties, which may depend on the row, are not checked,
// but keep their places among the conditions.
func (n *Node) anyRow() *Node {
	out := *n
	out.Props, out.seeks = nil, n.conditions()
	return &out
}

// scan looks at all nodes that have the labels of n.
func (n *Node) scan() access {
	a := access{name: "AllNodesScan", scans: true, details: n.title(), build: n.scanRow, many: n.scanChunks}
	switch {
	case len(n.Must) == 1 || (len(n.Must) == 0 && len(n.anyOf) == 1):
		a.name = "NodeByLabelScan"
	case len(n.Must) > 1:
		a.name = "IntersectionNodeByLabelsScan"
	case len(n.anyOf) > 1:
		a.name = "UnionNodeByLabelsScan"
	}
	return a
}

func (n *Node) title() string {
	name := n.Name
	if name == "" {
		name = fmt.Sprintf("anon_%d", n.Slot)
	}
	switch {
	case len(n.Must) > 0:
		return name + ":" + strings.Join(n.Must, "&")
	case len(n.anyOf) > 0:
		return name + ":" + strings.Join(n.anyOf, "|")
	}
	return name
}

// orScan makes a step that uses seeks give way to a scan, for a row on which a tentative one fails.
func (b *builder) orScan(step Op, seeks []seek, scan stepBuilder) Op {
	seeks = slices.DeleteFunc(seeks, func(s seek) bool { return !s.tentative || !b.ready(b.have, s.deps) })
	if len(seeks) == 0 {
		return step
	}
	choose := func(r *eval.Run, usual, scan eval.Push) eval.Push {
		return func(f eval.Frame) error {
			if slices.ContainsFunc(seeks, func(s seek) bool { return s.fails(r, f) }) {
				return scan(f)
			}
			return usual(f)
		}
	}
	out := step
	out.build = func(r *eval.Run, next eval.Push) eval.Push { return choose(r, step.build(r, next), scan(r, next)) }
	if step.many != nil {
		out.many = func(r *eval.Run, next eval.Take) eval.Push {
			return choose(r, step.many(r, next), scan(r, r.AsChunk(next)))
		}
	}
	return out
}

// fails tells whether a value of the seek cannot be computed for a row.
func (s seek) fails(r *eval.Run, f eval.Frame) bool {
	for _, value := range []eval.Expr{s.value, s.more} {
		if value != nil {
			if _, err := value(r, f); err != nil {
				return true
			}
		}
	}
	return slices.ContainsFunc(s.either, func(branch seek) bool { return branch.fails(r, f) })
}
