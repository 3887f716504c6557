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
	if !b.whole || !p.Counting || p.Once || p.Needed == nil || p.dynamic || p.Repeatable || !p.batches(b.r) ||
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
	counter := &nodeCounter{from, func(r *eval.Run) countAt { return c.counting(r, root, cached) }}
	b.ops = append(b.ops, Op{
		Name: "CountPaths", Details: a.rel.title(), Rows: a.rows, counter: counter,
		absorb: func(r *eval.Run, next eval.Push) eval.Take { return counter.weighing(r, summed, next) },
		build:  func(r *eval.Run, next eval.Push) eval.Push { return r.AsChunk(counter.weighing(r, summed, next)) },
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

// countAt gives a number of matches for each node. It is valid until the next call.
type countAt func(f eval.Frame, nodes []graph.NodeID) ([]int64, error)

// nodeCounter counts matches that depend on nothing but the node in a slot.
type nodeCounter struct {
	slot int
	link func(r *eval.Run) countAt
}

// counting counts the matches of a tree.
func (c *countPlan) counting(r *eval.Run, tree *pathcount.Vertex, cached bool) countAt {
	counter, counted := c.counter(r, tree), 0
	return func(f eval.Frame, nodes []graph.NodeID) ([]int64, error) {
		if counted += len(nodes); counted <= uncachedCounts || !cached {
			return counter.count(f, nodes)
		}
		return counter.lookUp(f, nodes)
	}
}

// degrees counts the relationships of x at its solved end.
func (x *Rel) degrees(haveFrom bool) *nodeCounter {
	slot, _, dir := x.sides(haveFrom)
	return &nodeCounter{slot, func(r *eval.Run) countAt {
		typeSet := x.typeSet(r)
		var out []int64
		return func(_ eval.Frame, nodes []graph.NodeID) ([]int64, error) {
			out = zeroed(out, len(nodes))
			if types, ok := typeSet(); ok {
				return out, r.Graph.Degree(nodes, dir, types, out)
			}
			return out, nil
		}
	}}
}

// weighing multiplies the weight of each row by its matches. With summed, nothing tells the rows of a chunk apart, and
// one stands for all.
func (c *nodeCounter) weighing(r *eval.Run, summed bool, next eval.Push) eval.Take {
	count, slot := c.link(r), c.slot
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

// An optional pattern that is only counted from one node needs no rows of its own. Its input waits until there is enough
// of it to ask the store for many nodes at once.

// Bounds of the rows that wait. Their number doubles up to waitingRows, for the consumer may want only a few.
const (
	waitingRows  = 256
	waitingBytes = 256 << 10
)

// OptionalCounter is the outer join of rows with a pattern that is only counted.
type OptionalCounter struct {
	r     *eval.Run
	slot  int
	count countAt
	emit  func(f eval.Frame, matches bool) error

	frames  []graph.Value // of the rows that wait, one after the other
	weights []int64
	nodes   []graph.NodeID
	bytes   int64
	size    int
}

// CountOptional returns the counter for the steps of an optional pattern, or nil if they do more than count.
func (p *Pattern) CountOptional(r *eval.Run, ops []Op, emit func(f eval.Frame, matches bool) error) *OptionalCounter {
	if len(ops) != 2 || ops[1].counter == nil || r.Profile != nil || !p.batches(r) ||
		!slices.ContainsFunc(p.Nodes, func(n *Node) bool { return n.Bound && n.test == nil && len(n.Props) == 0 }) {
		return nil
	}
	return &OptionalCounter{r: r, slot: ops[1].counter.slot, count: ops[1].counter.link(r), emit: emit, size: 1}
}

// Push takes a row. If that has no node to count from, taken is false, and all earlier rows have been handed on.
func (c *OptionalCounter) Push(f eval.Frame) (taken bool, err error) {
	if f[c.slot].Kind() != graph.KindNode {
		return false, c.Flush()
	}
	c.frames, c.weights = append(c.frames, f...), append(c.weights, c.r.Weight)
	c.nodes, c.bytes = append(c.nodes, f[c.slot].NodeID()), c.bytes+eval.FrameSize(f, nil)
	if len(c.nodes) < c.size && c.bytes < waitingBytes {
		return true, nil
	}
	c.size = min(2*c.size, waitingRows)
	return true, c.Flush()
}

// Flush hands on the rows that wait.
func (c *OptionalCounter) Flush() error {
	if len(c.nodes) == 0 {
		return nil
	}
	width, outer := len(c.frames)/len(c.nodes), c.r.Weight
	counts, err := c.count(c.frames[:width], c.nodes)
	found := func(f eval.Frame) error { return c.emit(f, true) }
	for i := 0; i < len(counts) && err == nil; i++ {
		f := c.frames[i*width : (i+1)*width : (i+1)*width]
		if c.r.Weight = c.weights[i]; counts[i] == 0 {
			err = c.emit(f, false)
		} else {
			err = weigh(c.r, counts[i], f, found)
		}
	}
	c.frames, c.weights, c.nodes, c.bytes, c.r.Weight = c.frames[:0], c.weights[:0], c.nodes[:0], 0, outer
	return err
}
