package match

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// --- from an order to steps ---

func (pl *planner) build(o *order) []Op {
	if ops := pl.counted(); ops != nil {
		return ops
	}
	b := &builder{planner: pl, used: make([]bool, len(pl.p.preds)), have: map[int]bool{}, outer: map[int]bool{}, whole: true}
	b.add(o)
	for _, path := range pl.p.Paths {
		b.ops = append(b.ops, Op{Name: "Projection", Details: "path", Rows: o.rows, build: path.Build()})
		b.have[path.Slot] = true
	}
	for _, path := range pl.p.lengths {
		b.ops = append(b.ops, Op{Name: "Projection", Details: "length", Rows: o.rows, build: path.buildLength})
	}
	b.filters(o.rows)
	return b.ops
}

// builder makes the steps of an order.
type builder struct {
	*planner
	ops     []Op
	used    []bool       // predicates that are checked
	have    map[int]bool // slots that are filled
	earlier []*Rel
	whole   bool         // the order is that of the whole pattern
	outer   map[int]bool // slots of earlier clauses that are read
}

// filters checks all predicates that can be, those that look for more in the graph
// behind the others, after which rows are left.
func (b *builder) filters(rows float64) {
	for _, searches := range []bool{false, true} {
		for i, pr := range b.p.preds {
			if b.used[i] || pr.searches != searches || !b.ready(b.have, pr.deps) {
				continue
			}
			filter := Op{Name: "Filter", Details: pr.text, Rows: rows, build: filterStep(pr.test), sift: pr.sift()}
			b.joinInput(&pr, &filter)
			b.used[i] = true
			b.reads(pr.deps)
			b.ops = append(b.ops, filter)
		}
	}
}

// filtered adds the filters behind the step at at, which makes all that a found
// when they leave fewer.
func (b *builder) filtered(a action, at int) {
	if b.filters(a.rows); len(b.ops) > at+1 {
		b.ops[at].Rows = a.found
	}
}

// reads notes those of the slots that are of an earlier clause.
func (b *builder) reads(slots map[int]bool) {
	for s := range slots {
		if !b.own[s] {
			b.outer[s] = true
		}
	}
}

// add makes the steps of o.
func (b *builder) add(o *order) {
	var hops []reachHop
	var from *Node
	at := 0
	if b.whole {
		hops, from, at = b.reachable(o, b.used)
	}
	var chain *reversal
	first, end := 0, 0 // of the chain: its first step, and the action behind its last
	for i, a := range o.actions {
		if chain == nil && hops == nil {
			chain, end = b.reversed(o.actions[i:])
			first, end = len(b.ops), i+end
		}
		switch {
		case a.rel != nil && b.have[a.rel.Slot] && !a.rel.bound: // counted with its branch
		case hops != nil && i == at:
			b.ops = append(b.ops, Op{Name: "PruningVarExpand", Details: b.chain(from, hops), Rows: a.rows, build: reach(from.Slot, hops), many: reachChunks(from.Slot, hops)})
			for _, h := range hops {
				b.have[h.node.Slot], b.have[h.x.Slot] = true, true
			}
			b.filters(a.rows)
			return
		case a.side != nil:
			b.join(a)
		case a.legs != nil:
			b.intersect(a)
		case a.node != nil:
			b.find(a)
		case b.countBranch(o, i):
		case b.solve(o, i):
			return
		}
		if chain != nil && i+1 == end {
			if b.ops[first].sift != nil { // it drops revisits, for either direction
				first++
			}
			chain.replaces = len(b.ops) - first
			b.ops[first].reversal, chain = chain, nil
		}
	}
}

// find solves a node from nothing, or checks one that is solved.
func (b *builder) find(a action) {
	n := a.node
	for _, s := range n.conditions() {
		b.reads(s.deps)
	}
	if n.Bound {
		b.have[n.Slot], b.outer[n.Slot] = true, true
		if b.whole {
			b.ops = append(b.ops, Op{Name: "Argument", Details: n.Name, Rows: 1, build: n.check(true)})
			b.filters(a.rows)
		}
		return
	}
	at := len(b.ops)
	step := Op{Name: a.access.name, Details: a.access.details, Rows: a.rows, build: a.access.build, many: a.access.many}
	step.fills = &entitySlots{nodes: []int{n.Slot}}
	step = b.orScan(step, n.conditions(), n.scan().build)
	if a.access.scans {
		step = b.lookingUp(step, n)
	}
	b.ops = append(b.ops, step)
	b.have[n.Slot] = true
	b.filtered(a, at)
}

// solve solves the relationship of the i-th action of o. It tells whether that
// stands for the rest of the order.
func (b *builder) solve(o *order, i int) bool {
	a := o.actions[i]
	b.dropRevisits(o.actions[i:])
	x := b.absorbing(a.rel)
	for _, s := range x.conditions() {
		b.reads(s.deps)
	}
	b.reads(x.reads)
	if x.bound {
		b.outer[x.Slot] = true
	}
	have := b.have
	var onPath []predicate // conditions on a shortest path belong to the search
	if x.shortest != "" {
		with := maps.Clone(have)
		for _, s := range append(x.moreSlots(), x.Slot) {
			with[s] = true
		}
		for j, pr := range b.p.preds {
			if !b.used[j] && (pr.deps[x.Slot] || x.pathSlot >= 0 && pr.deps[x.pathSlot]) && b.ready(with, pr.deps) {
				b.used[j] = true
				onPath = append(onPath, pr)
			}
		}
	}
	if b.whole && i == len(o.actions)-1 && b.onlyCounted(x, a) {
		b.ops = append(b.ops, Op{Name: "GetDegree", Details: x.title(), Rows: o.rows, build: x.degree(a.haveFrom, x.sameClause(b.earlier))})
		if len(b.earlier) == 0 {
			b.ops[len(b.ops)-1].counter = x.degrees(a.haveFrom)
		}
		return true
	}
	details := x.title()
	if a.index != nil && a.index.byID == nil {
		details = indexDetails(x.title(), a.index.index, a.index.how)
	}
	earlier := x.sameClause(b.earlier)
	at := len(b.ops)
	step, pruned := b.pruned(x, a)
	if !pruned {
		step = Op{Name: x.operator(a), Details: details, Rows: a.rows, build: b.expand(x, a, earlier, onPath), many: b.expandMany(x, a, earlier)}
		if b.p.whole { // else chunks begin small (collector)
			step.through = x.through(a, earlier)
		}
		if step = b.avoidingDense(step, x, a, earlier); a.index != nil {
			step = b.orScan(step, x.conditions(), x.eachRel(x.scans, earlier))
		} else if !a.haveFrom && !a.haveTo && !x.bound {
			step = b.lookingUpRels(step, x, earlier)
		}
	} else if at > 0 && b.startsForgotten(x, a, o.actions[i+1:]) {
		b.ops[0] = covering(b.ops[0], x)
	}
	listed := x.variable && (pruned && b.p.lengthMatters(x) || !pruned && b.keepsList(x))
	if x.plainWalk() && !x.bound && !listed && a.haveFrom != a.haveTo {
		if step.fills = (&entitySlots{nodes: []int{x.end(a.haveFrom).Slot}}); !x.variable {
			step.fills.rels = []int{x.Slot}
		}
	}
	b.ops = append(b.ops, step)
	// No later part can share a relationship with a pruned one, and any may with shortestPath.
	if !b.p.Repeatable && !pruned && x.shortest == "" && (listed || !x.Walks()) {
		b.earlier = append(b.earlier, x)
	}
	have[x.Slot] = true
	for _, s := range x.moreSlots() {
		have[s] = true
	}
	if !a.haveFrom {
		b.check(x.From, a.rows)
	}
	if !a.haveTo && x.To != x.From {
		b.check(x.To, a.rows)
	}
	b.filtered(a, at)
	return false
}

// check checks a node that was reached.
func (b *builder) check(n *Node, rows float64) {
	for _, s := range n.conditions() {
		b.reads(s.deps)
	}
	if n.test != nil || len(n.Props) > 0 {
		b.ops = append(b.ops, Op{Name: "Filter", Details: n.title(), Rows: rows, build: n.check(false), sift: n.sift()})
	}
	b.have[n.Slot] = true
}

// intersect solves a node in which several relationships meet.
func (b *builder) intersect(a action) {
	x, earlier := &intersection{node: a.node, apart: !b.p.Repeatable}, b.earlier
	var details []string
	fills := &entitySlots{nodes: []int{a.node.Slot}}
	for _, leg := range a.legs {
		fills.rels = append(fills.rels, leg.Slot)
		for _, s := range leg.conditions() {
			b.reads(s.deps)
		}
		x.legs = append(x.legs, newLeg(leg, a.node, earlier))
		details = append(details, leg.title())
		b.have[leg.Slot] = true
		if !b.p.Repeatable {
			b.earlier = append(b.earlier, leg)
		}
	}
	at := len(b.ops)
	b.ops = append(b.ops, Op{Name: "Expand(Intersect)", Details: strings.Join(details, ", "), Rows: a.rows, build: x.rows, many: x.chunks, fills: fills})
	b.ops[at].through = b.byNarrowLeg(x)
	b.check(a.node, a.rows)
	b.filtered(a, at)
}

// join solves a part of the pattern on its own, and joins its rows.
func (b *builder) join(a action) {
	side := &builder{planner: b.planner, used: make([]bool, len(b.used)), have: map[int]bool{}, outer: map[int]bool{}}
	for _, n := range b.p.Nodes {
		if n.Bound {
			side.have[n.Slot] = true
		}
	}
	side.add(a.side)
	j, name := &patternJoin{Side: side.ops}, "NodeHashJoin"
	var names []string
	if len(a.on) == 0 {
		name = "CartesianProduct"
		if text, ok := b.equate(j, side); ok {
			name, names = "ValueHashJoin", []string{text}
		}
	}
	j.outer = slices.Sorted(maps.Keys(side.outer))
	for _, n := range a.on {
		j.on = append(j.on, n.Slot)
		names = append(names, n.title())
	}
	for _, s := range slices.Sorted(maps.Keys(side.have)) {
		if b.own[s] && !b.have[s] {
			j.slots = append(j.slots, s)
		}
	}
	if !b.p.Repeatable {
		for _, x := range side.earlier {
			if left := x.sameClause(b.earlier); len(left) > 0 {
				j.left, j.right = append(j.left, left), append(j.right, x)
			}
		}
		b.earlier = append(b.earlier, side.earlier...)
	}
	at := len(b.ops)
	b.ops = append(b.ops, Op{Name: name, Details: strings.Join(names, ", "), Rows: a.rows, build: j.build, Side: j, fills: b.entities(j.slots)})
	for i := range b.used {
		b.used[i] = b.used[i] || side.used[i]
	}
	for s := range side.have {
		b.have[s] = true
	}
	maps.Copy(b.outer, side.outer)
	b.filtered(a, at)
}

// entities sorts slots into those of nodes and of single relationships; nil if there are others.
func (b *builder) entities(slots []int) *entitySlots {
	out := &entitySlots{}
	for _, slot := range slots {
		if e := b.at[slot] - len(b.p.Nodes); e < 0 {
			out.nodes = append(out.nodes, slot)
		} else if x := b.p.Rels[e]; !x.variable && x.plainWalk() {
			out.rels = append(out.rels, slot)
		} else {
			return nil
		}
	}
	return out
}

// equate gives a join the operands of an equality between its two parts, and returns the text of that condition.
func (b *builder) equate(j *patternJoin, side *builder) (text string, ok bool) {
	for i, pr := range b.p.preds {
		for k, here := range pr.operands {
			there := pr.operands[1-k]
			if !b.used[i] && !side.used[i] && b.ready(b.have, here.deps) && b.ready(side.have, there.deps) {
				j.probed, j.stored = here.value, there.value
				side.reads(there.deps)
				return pr.text, true
			}
		}
	}
	return "", false
}

// expand picks the step that solves x in the state the order gives.
func (pl *planner) expand(x *Rel, a action, earlier []*Rel, onPath []predicate) stepBuilder {
	into := a.haveFrom && a.haveTo
	switch {
	case x.shortest != "":
		return x.shortestBetween(x.shortest == "allShortestPaths", onPath)
	case x.selection != nil:
		return x.expandSelection(earlier)
	case into && x.within == nil && x.Walks():
		return x.fromSmallerEnd(func(haveFrom bool) stepBuilder { return x.expandVariable(haveFrom, true, pl.keepsList(x), earlier) })
	case into && x.repeatsOne() && x.reversible(pl.own) && x.step().From == x.repeat.first:
		return x.fromSmallerEnd(func(haveFrom bool) stepBuilder { return x.expandRepeat(haveFrom, true, earlier) })
	case x.repeat != nil:
		return x.expandRepeat(a.haveFrom, into, earlier)
	case x.bound && !x.variable && !a.haveFrom && !a.haveTo:
		return x.fromBound(earlier)
	case !a.haveFrom && !a.haveTo:
		return x.eachRel(a.cursors(), earlier)
	case x.variable:
		return x.expandVariable(a.haveFrom, into, pl.keepsList(x), earlier)
	case into:
		return x.expandInto(earlier)
	}
	return x.expandOne(a.haveFrom, earlier)
}

// expandMany is expand for what can be had in chunks; nil for anything else.
func (pl *planner) expandMany(x *Rel, a action, earlier []*Rel) eval.Source {
	switch {
	case x.shortest != "" || x.selection != nil || x.repeat != nil || x.bound || a.haveFrom && a.haveTo:
		return nil
	case !a.haveFrom && !a.haveTo:
		if x.Direction == graph.Both || x.From == x.To {
			return nil
		}
		return x.relChunks(a.cursors(), earlier)
	case x.variable:
		return nil
	}
	return x.expandChunks(a.haveFrom, earlier)
}

// cursors gives where the relationship is looked for.
func (a *action) cursors() relCursors {
	switch {
	case a.index == nil:
		return a.rel.scans
	case a.index.byID != nil:
		return a.rel.byID(*a.index.byID)
	}
	return a.index.found
}

func (x *Rel) operator(a action) string {
	switch {
	case a.index != nil:
		return a.index.operatorOf(x)
	case x.shortest != "":
		return "ShortestPath"
	case x.selection != nil:
		return "StatefulShortestPath(Into)"
	case x.repeat != nil:
		return "Repeat(Trail)"
	case x.bound && !a.haveFrom && !a.haveTo:
		return "ProjectEndpoints"
	case !a.haveFrom && !a.haveTo && x.Direction == graph.Both:
		return "UndirectedRelationshipTypeScan"
	case !a.haveFrom && !a.haveTo && len(x.Types) == 0:
		return "DirectedAllRelationshipsScan"
	case !a.haveFrom && !a.haveTo:
		return "DirectedRelationshipTypeScan"
	}
	name := "Expand"
	if x.variable {
		name = "VarLengthExpand"
	}
	if a.haveFrom && a.haveTo {
		return name + "(Into)"
	}
	return name + "(All)"
}

func (x *Rel) title() string {
	rel := "[" + x.name
	if len(x.Types) > 0 {
		rel += ":" + strings.Join(x.Types, "|")
	}
	if x.variable {
		rel += "*"
		if x.min != 1 || x.max >= 0 {
			rel += fmt.Sprint(x.min) + ".."
		}
		if x.max >= 0 {
			rel += fmt.Sprint(x.max)
		}
	}
	rel += "]"
	left, right := "-", "-"
	switch x.Direction {
	case graph.Incoming:
		left = "<-"
	case graph.Outgoing:
		right = "->"
	}
	title := "(" + x.From.title() + ")" + left + rel + right + "(" + x.To.title() + ")"
	if len(x.where) > 0 {
		title += " WHERE " + strings.Join(x.where, " AND ")
	}
	return title
}

func (pl *planner) chain(from *Node, hops []reachHop) string {
	s := "(" + from.title() + ")"
	for _, h := range hops {
		left, right := "-", "-"
		switch h.dir {
		case graph.Incoming:
			left = "<-"
		case graph.Outgoing:
			right = "->"
		}
		s += left + "[]" + right + "(" + h.node.title() + ")"
	}
	return s
}

// wanted tells whether anything but the pattern's own steps reads the slot.
// keepsList tells whether the relationships of the variable x are asked for: by
// what follows, by a path or a group, or by another relationship, which must be none of them.
func (pl *planner) keepsList(x *Rel) bool {
	return pl.wanted(x.Slot) || pl.readsRel(x.Slot) || x.relsTo >= 0 || x.nodesFrom >= 0 || x.nodesTo >= 0 || len(pl.p.Paths) > 0 ||
		len(pl.p.sharing(x)) > 0 || pl.p.lengthMatters(x) ||
		slices.ContainsFunc(pl.p.Rels, func(other *Rel) bool { return other.reads[x.Slot] || !other.plainWalk() })
}

func (pl *planner) wanted(slot int) bool { return pl.p.Needed == nil || pl.p.Needed[slot] }

// readBy tells whether a predicate other than those on the slot alone reads it.
func (pl *planner) readBy(slot int) bool {
	for _, pr := range pl.p.preds {
		if !pr.deps[slot] {
			continue
		}
		for d := range pr.deps {
			if d != slot && pl.own[d] {
				return true
			}
		}
	}
	return false
}

// reachable finds the chain of single relationships at the end of the order of
// which only the last node is wanted. It marks the predicates the chain takes over.
func (pl *planner) reachable(o *order, used []bool) (hops []reachHop, from *Node, at int) {
	p := pl.p
	if !p.Distinct || p.Needed == nil || len(p.Paths)+len(p.lengths) > 0 || p.mayRepeat() {
		return nil, nil, 0
	}
	for at = 0; at < len(o.actions) && o.actions[at].node != nil && o.actions[at].legs == nil; at++ {
	}
	chain := o.actions[at:]
	if len(chain) < 2 {
		return nil, nil, 0
	}
	var last *Node
	for i, a := range chain {
		x := a.rel
		if x == nil || x.variable || x.bound || x.shortest != "" || x.repeat != nil || x.selection != nil || a.haveFrom == a.haveTo || !x.isLocal(pl.own) {
			return nil, nil, 0
		}
		source, target, dir := x.From, x.To, x.Direction
		if !a.haveFrom {
			source, target, dir = target, source, dir.Reverse()
		}
		if (last != nil && source != last) || pl.wanted(x.Slot) || pl.readsRel(x.Slot) {
			return nil, nil, 0
		}
		if i == 0 {
			from = source
		}
		if i < len(chain)-1 && (pl.wanted(target.Slot) || pl.readBy(target.Slot)) {
			return nil, nil, 0
		}
		hops = append(hops, reachHop{x: x, dir: dir, node: target})
		last = target
	}
	for h := range hops {
		for i, pr := range p.preds {
			alone := pr.deps[hops[h].node.Slot]
			for d := range pr.deps {
				alone = alone && (d == hops[h].node.Slot || !pl.own[d])
			}
			if alone {
				used[i] = true
				hops[h].filters = append(hops[h].filters, pr)
			}
		}
	}
	return hops, from, at
}

func (pl *planner) readsRel(slot int) bool {
	for _, pr := range pl.p.preds {
		if pr.deps[slot] {
			return true
		}
	}
	return false
}

// mayShare tells whether a relationship could stand in both x and other.
func (x *Rel) mayShare(other *Rel) bool {
	return len(x.Types) == 0 || len(other.Types) == 0 || slices.ContainsFunc(x.Types, func(t string) bool { return slices.Contains(other.Types, t) })
}
