package match

import (
	"cmp"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/pathcount"
	"graticule/graph"
)

// When two nodes of a counted pattern are read, the root and the far node, only the spine between them is walked, and
// without making rows. What hangs off the spine is counted, and the matches are summed for each pair of classes.

// pairScanRows is the size of a chunk of roots. Each chunk makes a row for each pair of classes.
const pairScanRows = 16 * eval.ChunkRows

// sumBytes is what a pairCounter keeps for each class.
const sumBytes = 40

// pairsFit tells whether an operator's share of memory suffices even if all far nodes differ.
func (c *countPlan) pairsFit(pl *planner) bool {
	keys := len(newClassifier(pl.r, c.reads, c.p.Nodes[c.far].Slot).keys)
	return float64(8+sumBytes+classBytes*keys)*pl.stats.Nodes("") <= float64(pl.r.Share)
}

// A spineEnd takes the far nodes that the terms reach from one class of roots, and then makes their rows.
type spineEnd interface {
	beginTerm(factor int64)
	add(f eval.Frame, nodes []graph.NodeID, ways []int64) error
	flush(f eval.Frame, next eval.Push) error
}

type termSum struct {
	factor int64 // of the current term
	bound  int64 // of all sums, here and in the aggregates
}

func (t *termSum) beginTerm(factor int64) { t.factor = factor }

// admit fails if a sum may have overflowed with so many more matches.
func (t *termSum) admit(matches int64) error {
	if t.bound = addCounts(t.bound, multiplyCounts(matches, max(t.factor, -t.factor))); t.bound == tooMany {
		return tooManyMatches()
	}
	return nil
}

// pairCounter sums the matches of some roots by the class of the far node.
type pairCounter struct {
	termSum
	r       *eval.Run
	slot    int
	classes *classifier
	places  countCache // of each far node in sums

	sums    []classSum
	touched []int64 // places
	fresh   []int64
}

type classSum struct {
	node    graph.NodeID
	matches int64
	touched bool
}

func (c *countPlan) spineEnd(r *eval.Run) spineEnd {
	far := c.p.Nodes[c.far].Slot
	if c.sieved {
		return &pairSieve{r: r, preds: c.across, lane: [1]eval.Lane{{Slot: far}}, failed: map[graph.NodeID]int64{}}
	}
	p := &pairCounter{r: r, slot: far, classes: newClassifier(r, c.reads, far)}
	p.places = countCache{r: r, holder: r.Holder, compute: p.place, required: true}
	return p
}

// pairs is the step CountPaths with a far node.
func (c *countPlan) pairs(r *eval.Run, next eval.Push) eval.Take {
	root, p := c.p.Nodes[c.root].Slot, c.spineEnd(r)
	var spines []*spineWalker
	for _, t := range c.terms {
		spines = append(spines, c.walker(r, t.Root, p))
	}
	groups := rootGroups{classes: newClassifier(r, c.reads, root)}
	var ones []int64
	return func(ch *eval.Chunk) error {
		return groups.each(ch.Lane(root).Nodes, func(nodes []graph.NodeID) error {
			for len(ones) < len(nodes) {
				ones = append(ones, 1)
			}
			ch.F[root] = graph.NodeRef(nodes[0])
			for t, spine := range spines {
				p.beginTerm(c.terms[t].Factor)
				if err := spine.walk(ch.F, nodes, ones[:len(nodes)]); err != nil {
					return err
				}
			}
			return p.flush(ch.F, next)
		})
	}
}

// place gives nodes that have none a place in sums. A representative comes no later than the others of its class.
func (p *pairCounter) place(_ eval.Frame, nodes []graph.NodeID) ([]int64, error) {
	before := p.bytes()
	classes, err := p.classes.representatives(nodes)
	if err != nil {
		return nil, err
	}
	p.fresh = p.fresh[:0]
	for _, class := range classes {
		page := p.places.page(class)
		if page == nil {
			return nil, p.places.refusal
		}
		if page[class%countPageSize] == 0 {
			page[class%countPageSize], p.sums = ^int64(len(p.sums)), append(p.sums, classSum{node: class})
		}
		p.fresh = append(p.fresh, ^page[class%countPageSize])
	}
	return p.fresh, p.places.hold(p.bytes() - before)
}

func (p *pairCounter) bytes() int64 {
	return int64(sumBytes*len(p.sums) + classBytes*len(p.classes.classes))
}

func (p *pairCounter) add(f eval.Frame, nodes []graph.NodeID, ways []int64) error {
	places, err := p.places.lookUp(f, nodes)
	total, sums, factor := int64(0), p.sums, p.factor
	for i, at := range places {
		s := &sums[at]
		if !s.touched {
			s.touched, p.touched = true, append(p.touched, at)
		}
		s.matches += factor * ways[i]
		total = addCounts(total, ways[i])
	}
	return cmp.Or(err, p.admit(total))
}

// flush makes a row for each class that has matches, and resets the sums.
func (p *pairCounter) flush(f eval.Frame, next eval.Push) (err error) {
	for _, at := range p.touched {
		s := p.sums[at]
		if p.sums[at] = (classSum{node: s.node}); err == nil {
			f[p.slot] = graph.NodeRef(s.node)
			err = weigh(p.r, s.matches, f, next)
		}
	}
	p.touched = p.touched[:0]
	return err
}

// spineWalker is one vertex of the spine.
type spineWalker struct {
	aside  *vertexCounter // its conditions and other branches; nil if it has none
	onward *branchCounter // nil at the far node
	next   func(f eval.Frame, nodes []graph.NodeID, ways []int64) error

	live           []graph.NodeID
	ways, nextWays []int64
}

func (c *countPlan) walker(r *eval.Run, v *pathcount.Vertex, p spineEnd) *spineWalker {
	aside, onward := v.Split(c.far)
	w := &spineWalker{next: p.add}
	if counter := c.counter(r, aside); len(counter.filters)+len(counter.branches) > 0 {
		w.aside = counter
	}
	if onward != nil {
		w.onward, w.next = c.branch(r, onward.Edges...), c.walker(r, onward.Child, p).walk
	}
	return w
}

// walk goes on from nodes, each of which was reached in so many ways.
func (w *spineWalker) walk(f eval.Frame, nodes []graph.NodeID, ways []int64) error {
	if w.aside != nil {
		counts, err := w.aside.lookUp(f, nodes)
		if err != nil {
			return err
		}
		w.live, w.ways = w.live[:0], w.ways[:0]
		for i, n := range counts {
			if n > 0 {
				w.live, w.ways = append(w.live, nodes[i]), append(w.ways, multiplyCounts(ways[i], n))
			}
		}
		nodes, ways = w.live, w.ways
	}
	b := w.onward
	switch {
	case b == nil:
		return w.next(f, nodes, ways)
	case b.impossible():
		return nil
	case len(b.edges) == 1:
		return b.edges[0].each(f, nodes, func(first int, a *graph.Adjacency) error {
			w.nextWays = slices.Grow(w.nextWays[:0], len(a.Neighbour))[:len(a.Neighbour)]
			for i, end := range a.Offset[1:] {
				n, reached := ways[first+i], w.nextWays[a.Offset[i]:end]
				for k := range reached {
					reached[k] = n
				}
			}
			return w.next(f, a.Neighbour, w.nextWays)
		})
	}
	for i := range nodes {
		if err := b.intersect(f, nodes[i:i+1]); err != nil {
			return err
		}
		for k := range b.shared {
			b.ways[k] = multiplyCounts(b.ways[k], ways[i])
		}
		if err := w.next(f, b.shared, b.ways); err != nil {
			return err
		}
	}
	return nil
}

// When only conditions read the far node, as in a.id < c.id, it needs no rows and no classes. The conditions are
// computed on columns at the end of the spine, and the matches that pass are summed for the root.

// pairSieve sums the matches of one class of roots that pass the conditions.
type pairSieve struct {
	termSum
	r       *eval.Run
	preds   []predicate
	matches int64
	// Terms also reach nodes that are in no match, and then cancel out. An error counts only at the others.
	failed map[graph.NodeID]int64

	lane     [1]eval.Lane
	chunk    eval.Chunk
	verdicts graph.Column
	ways     []int64
}

func (s *pairSieve) add(f eval.Frame, nodes []graph.NodeID, ways []int64) error {
	if len(nodes) == 0 {
		return nil
	}
	s.lane[0].Nodes, s.ways = nodes, append(s.ways[:0], ways[:len(nodes)]...)
	s.chunk = eval.Chunk{F: f, N: len(nodes), Lanes: s.lane[:]}
	if slices.ContainsFunc(s.preds, func(p predicate) bool { return !s.sift(p.vector) }) {
		for i, id := range nodes {
			ok, err := s.passes(f, id)
			if s.ways[i] = ways[i] * int64(eval.Bit(ok)); err != nil {
				s.failed[id] += s.factor * ways[i]
			}
		}
	}
	total := int64(0)
	for _, n := range s.ways {
		total = addCounts(total, n)
	}
	s.matches += s.factor * total
	return s.admit(total)
}

// sift clears the ways to the nodes that fail a condition. It returns false if that must be done row by row.
func (s *pairSieve) sift(condition eval.Vector) bool {
	v := &s.verdicts
	if condition == nil || condition(s.r, &s.chunk, v) != nil {
		return false
	}
	ways := s.ways
	if !v.Boxed && !v.Mixed && v.Kind == graph.KindBool {
		for i, b := range v.Bits {
			ways[i] *= int64(b)
		}
		return true
	}
	for i := range ways {
		x, err := eval.Truth(v.At(i))
		if err != nil {
			return false
		}
		ways[i] *= int64(eval.Bit(x.IsTrue()))
	}
	return true
}

func (s *pairSieve) passes(f eval.Frame, far graph.NodeID) (bool, error) {
	f[s.lane[0].Slot] = graph.NodeRef(far)
	for i := range s.preds {
		if v, err := s.preds[i].test(s.r, f); err != nil || !v.IsTrue() {
			return false, err
		}
	}
	return true, nil
}

func (s *pairSieve) flush(f eval.Frame, next eval.Push) error {
	matches := s.matches
	defer clear(s.failed)
	s.matches = 0
	for id, n := range s.failed {
		if n == 0 {
			continue
		}
		ok, err := s.passes(f, id)
		if err != nil {
			return err
		}
		matches += n * int64(eval.Bit(ok))
	}
	return weigh(s.r, matches, f, next)
}
