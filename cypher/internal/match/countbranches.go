package match

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/pathcount"
	"graticule/graph"
)

// A pattern with a cycle, or with conditions on several nodes, has to be enumerated. But where its rows are counted, a
// tree that hangs off it and that nothing reads only multiplies them: it becomes the weight of the row.

const (
	uncachedCounts = 64 // nodes at which a branch is counted before it remembers its counts
	cachedDegree   = 2  // mean degree up to which a single relationship is quicker to count again
)

// countBranch adds a step that counts the branch which the i-th action begins, if it can be counted.
func (b *builder) countBranch(o *order, i int) bool {
	a, p := o.actions[i], b.p
	if !b.whole || !p.Counting || p.Once || p.Needed == nil || p.dynamic || p.Repeatable || b.r.Writes ||
		len(p.Paths)+len(p.lengths) > 0 || a.haveFrom == a.haveTo || i == len(o.actions)-1 && b.onlyCounted(a.rel, a) {
		return false
	}
	c := &countPlan{p: p, preds: map[int][]predicate{}, root: b.at[a.rel.end(!a.haveFrom).Slot]}
	var slots []int
	branch, ok := b.branch(c, o.actions[i:], a.rel, a.haveFrom, &slots)
	if !ok {
		return false
	}
	for k, pr := range p.preds {
		b.used[k] = b.used[k] || slices.ContainsFunc(slots, func(slot int) bool { return pr.deps[slot] })
	}
	for _, slot := range slots {
		b.have[slot] = true
	}
	root := &pathcount.Vertex{Branches: []pathcount.Branch{branch}}
	from, summed := p.Nodes[c.root].Slot, len(p.Needed) == 0 && i+len(slots)/2 == len(o.actions)
	cached := len(slots) > 2 || b.meanDegree(a.rel, a.haveFrom) > cachedDegree
	count := func(r *eval.Run, next eval.Push) eval.Take { return c.weighing(r, root, from, summed, cached, next) }
	b.ops = append(b.ops, Op{
		Name: "CountPaths", Details: a.rel.title(), Rows: a.rows, absorb: count,
		build: func(r *eval.Run, next eval.Push) eval.Push { return r.AsChunk(count(r, next)) },
	})
	return true
}

// branch describes x with all that lies behind it, and notes their slots. ok is false unless that is a tree which the
// actions expand, whose conditions each read one of its elements and nothing else, and which nothing else reads.
func (b *builder) branch(c *countPlan, actions []action, x *Rel, haveFrom bool, slots *[]int) (_ pathcount.Branch, ok bool) {
	far := x.end(haveFrom)
	expanded := slices.ContainsFunc(actions, func(a action) bool {
		return a.rel == x && a.haveFrom == haveFrom && a.haveTo != haveFrom
	})
	varies := func(e PropEquals) bool { return len(e.deps) > 0 }
	if !expanded || x.variable || x.bound || !x.plainWalk() || len(b.p.sharing(x)) > 0 || b.wanted(x.Slot) ||
		b.wanted(far.Slot) || slices.ContainsFunc(slices.Concat(x.Props, far.Props), varies) ||
		len(far.seeks)+len(far.Props)+len(x.seeks)+len(x.Props) > 0 && len(b.r.Indexes()) > 0 { // one may spare expanding
		return pathcount.Branch{}, false
	}
	for _, slot := range []int{x.Slot, far.Slot} {
		for _, pr := range b.p.preds {
			if pr.deps[slot] && (len(pr.deps) > 1 || pr.searches) {
				return pathcount.Branch{}, false
			} else if pr.deps[slot] {
				c.preds[slot] = append(c.preds[slot], pr)
			}
		}
	}
	*slots = append(*slots, x.Slot, far.Slot)
	child := &pathcount.Vertex{Nodes: []int{b.at[far.Slot]}}
	for _, other := range b.p.Rels {
		if other.reads[far.Slot] || other.reads[x.Slot] || !other.plainWalk() {
			return pathcount.Branch{}, false
		}
		if other != x && (other.From == far || other.To == far) {
			below, ok := b.branch(c, actions, other, other.From == far, slots)
			if !ok {
				return below, false
			}
			child.Branches = append(child.Branches, below)
		}
	}
	_, _, dir := x.sides(haveFrom)
	edge := pathcount.Edge{Rel: pathcount.Rel{Direction: dir, Types: x.Types}, Rels: []int{b.at[x.Slot] - len(b.p.Nodes)}}
	return pathcount.Branch{Edges: []pathcount.Edge{edge}, Child: child}, true
}

// weighing multiplies the weight of each row by the matches of a tree at the node in a slot. With summed, nothing tells
// the rows of a chunk apart, and one stands for all.
func (c *countPlan) weighing(r *eval.Run, tree *pathcount.Vertex, slot int, summed, cached bool, next eval.Push) eval.Take {
	counter, counted := c.counter(r, tree), 0
	var nodes []graph.NodeID
	return func(ch *eval.Chunk) error {
		if l := ch.Lane(slot); l != nil && l.Nodes != nil {
			nodes = append(nodes[:0], l.Nodes...)
		} else {
			nodes = nodes[:0]
			for i := range ch.N {
				nodes = append(nodes, ch.Row(i)[slot].NodeID())
			}
		}
		count := counter.lookUp
		if counted += ch.N; counted <= uncachedCounts || !cached {
			count = counter.count
		}
		counts, err := count(ch.F, nodes)
		total := int64(0)
		for i := 0; i < len(counts) && err == nil; i++ {
			if total = addCounts(total, counts[i]); !summed {
				err = weigh(r, counts[i], ch.Row(i), next)
			}
		}
		if err != nil || !summed {
			return err
		}
		return weigh(r, total, ch.F, next)
	}
}
