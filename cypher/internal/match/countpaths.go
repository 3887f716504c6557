package match

import (
	"math"
	"math/bits"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/pathcount"
	"graticule/graph"
	"graticule/status"
)

// tooMany is where counts saturate.
const tooMany = math.MaxInt64

func tooManyMatches() error {
	return status.New(status.ArithmeticError, "22003", "The pattern has too many matches to count in an INTEGER.")
}

func addCounts(a, b int64) int64 { return int64(min(uint64(a)+uint64(b), tooMany)) }

func multiplyCounts(a, b int64) int64 {
	if high, low := bits.Mul64(uint64(a), uint64(b)); high == 0 && low < tooMany {
		return int64(low)
	}
	return tooMany
}

// rows is the step CountPaths for one row at a time.
func (c *countPlan) rows(r *eval.Run, next eval.Push) eval.Push {
	count, slot := c.chunks(r, next), c.p.Nodes[c.root].Slot
	return func(f eval.Frame) error { return r.Chunks([]graph.NodeID{f[slot].NodeID()}, slot, f, count) }
}

// chunks is the step CountPaths.
func (c *countPlan) chunks(r *eval.Run, next eval.Push) eval.Take {
	if c.far != c.root {
		return c.pairs(r, next)
	}
	slot := c.p.Nodes[c.root].Slot
	groups := rootGroups{classes: newClassifier(r, c.reads, slot)}
	var terms []*vertexCounter
	for _, t := range c.terms {
		terms = append(terms, c.counter(r, t.Root))
	}
	var counts []int64
	var matched []graph.NodeID
	var bound int64 // of all sums, here and in the aggregates
	return func(ch *eval.Chunk) error {
		nodes := ch.Lane(slot).Nodes
		counts = zeroed(counts, len(nodes))
		for t, term := range terms {
			part, err := term.count(ch.F, nodes)
			if err != nil {
				return err
			}
			factor := c.terms[t].Factor
			for i, n := range part {
				counts[i] += factor * n
				bound = addCounts(bound, multiplyCounts(n, max(factor, -factor)))
			}
		}
		if bound == tooMany {
			return tooManyMatches()
		}
		kept := 0 // a class takes the place of its first node that has matches
		matched = matched[:0]
		for i, n := range counts {
			if n != 0 {
				matched, counts[kept] = append(matched, nodes[i]), n
				kept++
			}
		}
		firsts, err := groups.firstOfClass(matched)
		if err != nil {
			return err
		}
		for i, first := range firsts {
			if first != i {
				counts[first], counts[i] = counts[first]+counts[i], 0
			}
		}
		if len(groups.first) > eval.ChunkRows/2 { // too many classes to gain from them
			groups.classes.apart = true
		}
		for i, id := range matched {
			ch.F[slot] = graph.NodeRef(id)
			if err := weigh(r, counts[i], ch.F, next); err != nil {
				return err
			}
		}
		return nil
	}
}

func zeroed(counts []int64, n int) []int64 { return append(counts[:0], make([]int64, n)...) }

// slotFilter is a slotSieve in a run.
type slotFilter struct {
	slot int
	sift eval.Take
}

func filtersOf(r *eval.Run, sieves []slotSieve) (out []slotFilter) {
	for _, s := range sieves {
		out = append(out, slotFilter{s.slot, s.sieve(r)})
	}
	return out
}

// passing returns the entities of a lane that pass all filters, in their order and in the lane's memory.
func passing(filters []slotFilter, f eval.Frame, l eval.Lane) (eval.Lane, error) {
	c := eval.Chunk{F: f, N: len(l.Nodes) + len(l.Rels), Lanes: []eval.Lane{l}}
	for i := 0; i < len(filters) && c.N > 0; i++ {
		c.Lanes[0].Slot = filters[i].slot
		if err := filters[i].sift(&c); err != nil || c.N == 0 {
			return eval.Lane{}, err
		}
	}
	return c.Lanes[0], nil
}

// vertexCounter counts the matches of a vertex, and all below it, at nodes.
type vertexCounter struct {
	countCache
	filters  []slotFilter
	branches []*branchCounter

	live           []graph.NodeID
	places         []int
	counts, factor []int64
}

// countCache remembers a number that is not negative for each node.
type countCache struct {
	r        *eval.Run
	holder   *int64
	compute  func(f eval.Frame, nodes []graph.NodeID) ([]int64, error)
	required bool         // it may take more than an operator's share of memory
	known    []*countPage // by node id; nil where nothing is known
	refusal  error        // of memory for another page

	missing []graph.NodeID
	found   []int64
}

// countPage holds the complement of each count that is known, and else 0.
type countPage [countPageSize]int64

const countPageSize = 512

func (c *countPlan) counter(r *eval.Run, v *pathcount.Vertex) *vertexCounter {
	out := &vertexCounter{filters: filtersOf(r, c.nodeSieves(r, v))}
	out.countCache = countCache{r: r, holder: r.Holder, compute: out.count}
	for _, e := range v.Loops { // first, since they leave the fewest nodes
		loop := c.branch(r, e)
		loop.loop, out.branches = true, append(out.branches, loop)
	}
	for _, b := range v.Branches {
		branch := c.branch(r, b.Edges...)
		if !c.byDegree(r, b) {
			branch.child, branch.label = c.counter(r, b.Child), c.onlyLabel(r, b)
		}
		out.branches = append(out.branches, branch)
	}
	return out
}

func (c *countPlan) branch(r *eval.Run, edges ...pathcount.Edge) *branchCounter {
	b := &branchCounter{}
	for _, e := range edges {
		reader := &edgeReader{r: r, Edge: e, filters: filtersOf(r, c.relSieves(e))}
		reader.types, reader.exists = r.TypeIDs(slices.Compact(slices.Sorted(slices.Values(e.Types))))
		b.edges = append(b.edges, reader)
	}
	return b
}

// count returns the count at each node. It is valid until the next call.
func (v *vertexCounter) count(f eval.Frame, nodes []graph.NodeID) ([]int64, error) {
	v.live, v.counts, v.places = append(v.live[:0], nodes...), zeroed(v.counts, len(nodes)), v.places[:0]
	passed, err := passing(v.filters, f, eval.Lane{Nodes: v.live})
	if err != nil {
		return nil, err
	}
	live := passed.Nodes
	for i, id := range nodes {
		if k := len(v.places); k < len(live) && live[k] == id {
			v.counts[i], v.places = 1, append(v.places, i)
		}
	}
	for _, b := range v.branches {
		v.factor = zeroed(v.factor, len(live))
		if err := b.count(f, live, v.factor); err != nil {
			return nil, err
		}
		kept := 0
		for k, n := range v.factor {
			i := v.places[k]
			if v.counts[i] = multiplyCounts(v.counts[i], n); n > 0 {
				live[kept], v.places[kept] = live[k], i
				kept++
			}
		}
		live = live[:kept]
	}
	return v.counts, v.r.Check()
}

// lookUp returns the number of each node. It computes each once, as far as there is memory to remember it.
func (v *countCache) lookUp(f eval.Frame, nodes []graph.NodeID) ([]int64, error) {
	v.found, v.missing = slices.Grow(v.found[:0], len(nodes))[:len(nodes)], v.missing[:0]
	found, known := v.found, v.known
	for i, id := range nodes {
		n := int64(-1)
		if page := uint64(id / countPageSize); page < uint64(len(known)) && known[page] != nil {
			n = ^known[page][id%countPageSize]
		}
		if found[i] = n; n < 0 {
			v.missing = append(v.missing, id)
		}
	}
	if len(v.missing) == 0 {
		return found, nil
	}
	slices.Sort(v.missing)
	v.missing = slices.Compact(v.missing)
	counts, err := v.compute(f, v.missing)
	if err != nil {
		return nil, err
	}
	for k, id := range v.missing {
		if page := v.page(id); page != nil {
			page[id%countPageSize] = ^counts[k]
		}
	}
	for i, id := range nodes {
		if found[i] >= 0 {
			continue
		}
		if page := v.page(id); page != nil {
			found[i] = ^page[id%countPageSize]
		} else {
			k, _ := slices.BinarySearch(v.missing, id)
			found[i] = counts[k]
		}
	}
	return found, nil
}

// page returns the page of a node; nil if there is no memory for it.
func (v *countCache) page(id graph.NodeID) *countPage {
	at := int(id / countPageSize)
	if at < len(v.known) && v.known[at] != nil {
		return v.known[at]
	}
	more := max(at+1-len(v.known), 0)
	bytes := int64(8 * (countPageSize + more))
	if v.refusal != nil || !v.required && v.r.Outgrown(v.r.Kept+bytes) {
		return nil
	}
	if v.refusal = v.hold(bytes); v.refusal != nil {
		return nil
	}
	v.known = append(v.known, make([]*countPage, more)...)
	v.known[at] = new(countPage)
	return v.known[at]
}

func (v *countCache) hold(bytes int64) error {
	err := v.r.Grow(bytes)
	if err == nil && v.holder != nil {
		*v.holder += bytes
	}
	return err
}

// branchCounter counts the matches of a branch or a self-loop.
type branchCounter struct {
	edges []*edgeReader
	loop  bool
	child *vertexCounter // nil if each relationship is one match
	label *leafLabel     // nil unless the child may turn out to be needless

	shared, next []graph.NodeID
	ways         []int64
}

func (b *branchCounter) impossible() bool {
	return slices.ContainsFunc(b.edges, func(e *edgeReader) bool { return !e.exists })
}

// count sets out, which is zero, to the count at each node.
func (b *branchCounter) count(f eval.Frame, nodes []graph.NodeID, out []int64) error {
	if b.label != nil && b.label.due < 0 {
		implied, err := b.edges[0].alwaysReaches(b.label.id)
		if err != nil {
			return err
		}
		if b.label = nil; implied {
			b.child = nil
		}
	}
	switch e := b.edges[0]; {
	case len(nodes) == 0 || b.impossible():
		return nil
	case b.loop:
		return e.addLoops(f, nodes, 1, out)
	case b.child == nil:
		if err := e.r.Graph.Degree(nodes, e.Direction, e.types, out); err != nil || !e.NoLoop {
			return err
		}
		return e.addLoops(f, nodes, -1, out)
	case len(b.edges) == 1:
		return e.each(f, nodes, func(first int, a *graph.Adjacency) error {
			if b.label != nil {
				b.label.due -= int64(len(a.Neighbour))
			}
			counts, err := b.child.lookUp(f, a.Neighbour)
			for i := 0; err == nil && i < len(a.Offset)-1; i++ {
				sum := out[first+i]
				for _, n := range counts[a.Offset[i]:a.Offset[i+1]] {
					sum = addCounts(sum, n)
				}
				out[first+i] = sum
			}
			return err
		})
	}
	for i := range nodes {
		if err := b.intersect(f, nodes[i:i+1]); err != nil {
			return err
		}
		counts, err := b.child.lookUp(f, b.shared)
		if err != nil {
			return err
		}
		for k, n := range counts {
			out[i] = addCounts(out[i], multiplyCounts(n, b.ways[k]))
		}
	}
	return nil
}

// intersect sets shared to the ends of the first edge at a node, and ways to how often the other edges reach each.
// Those that they do not reach are left out.
func (b *branchCounter) intersect(f eval.Frame, node []graph.NodeID) error {
	var sketch [16]uint64 // of shared, which spares sorting most of the nodes that are not in it
	b.shared, b.ways = b.shared[:0], b.ways[:0]
	err := b.edges[0].each(f, node, func(_ int, a *graph.Adjacency) error {
		for _, id := range a.Neighbour {
			sketch[id/64%16] |= 1 << (id % 64)
			b.shared, b.ways = append(b.shared, id), append(b.ways, 1)
		}
		return nil
	})
	for i := 1; i < len(b.edges) && err == nil && len(b.shared) > 0; i++ {
		b.next = b.next[:0]
		err = b.edges[i].each(f, node, func(_ int, a *graph.Adjacency) error {
			for _, id := range a.Neighbour {
				if sketch[id/64%16]&(1<<(id%64)) != 0 {
					b.next = append(b.next, id)
				}
			}
			return nil
		})
		slices.Sort(b.next)
		kept := 0
		for k := 0; k < len(b.shared) && len(b.next) > 0; k++ {
			if from, found := slices.BinarySearch(b.next, b.shared[k]); found {
				n, _ := slices.BinarySearch(b.next[from:], b.shared[k]+1)
				b.shared[kept], b.ways[kept] = b.shared[k], multiplyCounts(b.ways[k], int64(n))
				kept++
			}
		}
		b.shared = b.shared[:kept]
	}
	return err
}

// edgeReader reads the relationships that match an edge.
type edgeReader struct {
	pathcount.Edge
	r       *eval.Run
	types   []graph.TypeID
	exists  bool // one of its types does
	filters []slotFilter

	request graph.ExpandRequest
	batch   graph.Adjacency
	rels    []graph.RelID
}

// each passes on the offsets and neighbours of nodes[first:], some at a time. A node may go on in the next call.
func (e *edgeReader) each(f eval.Frame, nodes []graph.NodeID, use func(first int, a *graph.Adjacency) error) error {
	e.request = graph.ExpandRequest{Sources: nodes, Direction: e.Direction, Types: e.types, Limit: eval.ExpandLimit}
	for !e.request.Done() {
		first := e.request.Source
		if err := e.r.Graph.Expand(&e.request, &e.batch); err != nil {
			return err
		}
		e.r.Charge(len(e.batch.Rel))
		if err := e.sift(f, nodes[first:], e.NoLoop); err != nil {
			return err
		}
		if err := use(first, &e.batch); err != nil {
			return err
		}
	}
	return nil
}

// addLoops adds sign for each self-loop of each node.
func (e *edgeReader) addLoops(f eval.Frame, nodes []graph.NodeID, sign int64, out []int64) error {
	if err := e.r.Graph.ExpandInto(nodes, nodes, graph.Outgoing, e.types, &e.batch); err != nil {
		return err
	}
	if err := e.sift(f, nodes, false); err != nil {
		return err
	}
	for i := range nodes {
		out[i] += sign * int64(e.batch.Offset[i+1]-e.batch.Offset[i])
	}
	return nil
}

// sift drops from the offsets and neighbours of the batch what fails the edge's conditions.
func (e *edgeReader) sift(f eval.Frame, sources []graph.NodeID, noLoop bool) error {
	if err := e.r.Alive(); err != nil || len(e.filters) == 0 && !noLoop {
		return err
	}
	a, passed := &e.batch, e.batch.Rel
	if len(e.filters) > 0 {
		e.rels = append(e.rels[:0], a.Rel...)
		l, err := passing(e.filters, f, eval.Lane{Rels: e.rels})
		if passed = l.Rels; err != nil {
			return err
		}
	}
	var at, kept int32
	for i, end := range a.Offset[1:] {
		for ; at < end; at++ {
			if len(passed) == 0 || passed[0] != a.Rel[at] {
				continue
			}
			if passed = passed[1:]; !noLoop || a.Neighbour[at] != sources[i] {
				a.Neighbour[kept] = a.Neighbour[at]
				kept++
			}
		}
		a.Offset[i+1] = kept
	}
	a.Neighbour = a.Neighbour[:kept]
	return nil
}
