package match

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
	"graticule/graph"
)

// opaque is the share of rows that pass a condition of which nothing is known.
const opaque = 0.75

// query describes the pattern to the planner.
func (pl *planner) query() *plan.Query {
	p := pl.p
	fixed := pl.fixed()
	q := &plan.Query{Tables: fixed, Joins: fixed && p.whole && !p.dynamic, Intersects: fixed}
	pl.watched = nil
	for i, n := range p.Nodes {
		told := pl.told(n)
		q.Nodes = append(q.Nodes, pl.planNode(n, told))
		if !n.Bound && len(told) > 0 {
			pl.watched = append(pl.watched, watched{i, told, plan.Share(&q.Nodes[i], pl.stats)})
		}
	}
	for _, x := range p.Rels {
		q.Rels = append(q.Rels, pl.planRel(x))
	}
	for i := range p.preds {
		if pr, ok := pl.planPredicate(&p.preds[i]); ok {
			q.Predicates = append(q.Predicates, pr)
		}
	}
	return q
}

// fixed tells whether what the pattern reads stays as it is for as long as its steps exist.
func (pl *planner) fixed() bool { return !pl.r.Writes || pl.p.Stable }

// batches tells whether the pattern may read ahead of its consumer. Behind a limit, a statement that writes would
// conflict over entities that it did not need.
func (p *Pattern) batches(r *eval.Run) bool {
	return !r.Writes || p.Awaited && p.whole && p.Wish == nil
}

// planNode describes a node: the properties of the pattern and then the seeks
// are its conditions. The values of parameters are told for some keys.
func (pl *planner) planNode(n *Node, told []string) plan.Node {
	out := plan.Node{Bound: n.Bound, Must: n.Must, AnyOf: n.anyOf, Hint: pl.p.hints[n.Slot]}
	if n.Bound && len(n.Must) == 0 {
		out.Must = n.likely
	}
	for _, s := range n.conditions() {
		when := s.known
		if when == knownParameter && !slices.Contains(told, s.key) {
			when = KnownLate
		}
		out.Conditions = append(out.Conditions, pl.planCondition(s, when))
	}
	return out
}

// conditions gives the properties of the pattern as seeks, and the seeks.
func (n *Node) conditions() []seek { return allSeeks(n.Props, n.seeks) }

func (x *Rel) conditions() []seek { return allSeeks(x.Props, x.seeks) }

func allSeeks(props []PropEquals, seeks []seek) []seek {
	out := make([]seek, 0, len(props)+len(seeks))
	for _, e := range props {
		out = append(out, seek{kind: seekEqual, key: e.Key, value: e.Value, known: e.known, deps: e.deps})
	}
	return append(out, seeks...)
}

// manyPerValue is how many entities of an index have the same value, in the mean,
// where it matters which value.
const manyPerValue = 8

// told gives the keys of n whose conditions name parameters, where an index
// tells how many nodes their values have.
func (pl *planner) told(n *Node) []string {
	var out []string
	for _, s := range n.conditions() {
		if s.known != knownParameter || s.kind == seekIn || slices.Contains(out, s.key) {
			continue
		}
		if slices.ContainsFunc(pl.r.Indexes(), func(x graph.Index) bool {
			return !x.Relationship && x.Online && x.Type == graph.IndexRange && x.Constraint == "" && len(x.Labels) == 1 && slices.Contains(n.Must, x.Labels[0]) &&
				slices.Contains(x.Properties, s.key) && (s.kind != seekEqual || pl.stats.PerValue(x.ID) > manyPerValue)
		}) {
			out = append(out, s.key)
		}
	}
	return out
}

func (pl *planner) planCondition(s seek, when known) plan.Condition {
	c := plan.Condition{Kind: s.kind, Key: s.key, Deps: pl.elements(s.deps), Fixed: s.known != KnownLate}
	c.Length = StateOf(pl.r).listSizes[s.list]
	if when != KnownLate && s.value != nil {
		if v, err := s.value(pl.r, nil); err == nil {
			c.Value = &v
		}
	}
	if s.semi != nil {
		c.Rows, c.Cost = s.semi.estimate(pl)
	}
	if s.kind == seekEither {
		for _, e := range s.either {
			c.Either = append(c.Either, pl.planCondition(e, when))
		}
	}
	return c
}

// elements gives the elements of the pattern that slots belong to, without those
// that were solved before it and paths, which come last.
func (pl *planner) elements(slots map[int]bool) []int {
	var out []int
	for s := range slots {
		if e, ok := pl.at[s]; ok && pl.own[s] && !slices.Contains(out, e) {
			out = append(out, e)
		}
	}
	slices.Sort(out)
	return out
}

func (pl *planner) planRel(x *Rel) plan.Rel {
	out := plan.Rel{From: pl.at[x.From.Slot], To: pl.at[x.To.Slot], Direction: x.Direction, Types: x.Types, Variable: x.variable, Min: x.min, Max: x.max}
	switch {
	case x.shortest != "" || x.selection != nil:
		out.Kind = plan.Between
	case x.repeat != nil:
		out.Kind, out.Reversible = plan.Repeated, x.reversible(pl.own)
		out.Single, out.Direction, out.Types = x.repeatsOne(), x.step().Direction, x.step().Types
	case x.bound && x.variable:
		out.Kind = plan.BoundList
	case x.bound:
		out.Kind = plan.Bound
	}
	if out.Needs = pl.elements(x.reads); x.repeat != nil {
		out.Needs = pl.elements(x.repeat.outside)
	}
	out.Needs = slices.DeleteFunc(out.Needs, func(e int) bool { return e == pl.at[x.Slot] })
	for _, s := range x.conditions() {
		when := s.known
		if when == knownParameter {
			when = KnownLate
		}
		out.Conditions = append(out.Conditions, pl.planCondition(s, when))
	}
	out.Pruned = pl.prunable(x, func(i int) bool { return pl.p.preds[i].walk != nil }) && len(pl.p.sharing(x)) == 0
	out.Read = x.name != "" && (pl.wanted(x.Slot) || pl.readsRel(x.Slot))
	if !pl.p.Computes {
		out.Counted = [2]bool{pl.onlyCounted(x, action{haveFrom: true}), pl.onlyCounted(x, action{haveTo: true})}
	}
	return out
}

// planPredicate describes a predicate; ok=false for one that cannot be checked
// before the end.
func (pl *planner) planPredicate(pr *predicate) (plan.Predicate, bool) {
	out := plan.Predicate{Deps: pl.elements(pr.deps), Selectivity: opaque}
	for d := range pr.deps {
		if _, ok := pl.at[d]; pl.own[d] && !ok {
			return out, false
		}
	}
	switch {
	case pr.semi != nil:
		rows, _ := pr.semi.estimate(pl)
		out.Selectivity = min(opaque, max(rows, leastRows)/pr.semi.among(pl))
	case pr.labels && len(out.Deps) == 1, len(pr.notes) > 0 && len(out.Deps) <= 1:
		out.Selectivity = 1 // the node knows
	case len(pr.notes) > 0:
		out.Selectivity = pr.notes[0].seek.kind.Selectivity()
		for _, n := range pr.notes {
			if e, ok := pl.at[n.slot]; ok && e < len(pl.p.Nodes) && n.seek.kind == seekEqual {
				out.Equates = append(out.Equates, plan.Side{Node: e, Key: n.seek.key})
			}
		}
	}
	return out, true
}

// Hints notes what USING says of nodes. How a relationship or a join is to be
// found is left to the planner.
func (c *Compiler) Hints(p *Pattern, hints []ast.Hint) {
	for _, h := range hints {
		if h.Kind == "JOIN" || len(h.Variables) != 1 {
			continue
		}
		hint := &plan.Hint{Scan: h.Kind == "SCAN", Label: h.Label, Properties: h.Properties}
		if kind, of := strings.CutSuffix(h.Kind, " INDEX"); of {
			hint.Type = graph.IndexType(kind)
		}
		if p.hints == nil {
			p.hints = map[int]*plan.Hint{}
		}
		p.hints[c.Scope.Slots[h.Variables[0].Value]] = hint
	}
}
