package match

import (
	"cmp"
	"math/bits"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// An intersection finds a node as the neighbour of several solved ones: it walks
// the shortest of their lists of relationships and looks each neighbour up in
// the others. A list is put into a table once for all rows in a row that have
// the same node.
type intersection struct {
	node  *Node
	legs  []leg
	apart bool // legs of one clause must be different relationships
}

// leg is one of the relationships that meet.
type leg struct {
	x        *Rel
	haveFrom bool // it leads from its solved From
	near     int  // slot of its solved end
	dir      graph.Direction
	earlier  []*Rel // from which it must differ
}

func newLeg(x *Rel, to *Node, earlier []*Rel) leg {
	l := leg{x: x, haveFrom: x.To == to, earlier: x.sameClause(earlier)}
	l.near, _, l.dir = x.sides(l.haveFrom)
	return l
}

const (
	tablePays  = 8  // times the walked list: as long a list is put into a table at once
	tableStart = 16 // entries more
)

// meeting is the state of an intersection in a run.
type meeting struct {
	*intersection
	holding // of the tables
	r       *eval.Run
	types   []func() ([]graph.TypeID, bool)
	tables  []neighbours
	last    []graph.NodeID // near ends of the row before, one more than the id
	plain   []bool         // legs without conditions of their own
	busy    bool

	ids    [][]graph.TypeID
	first  []int32 // for each leg, the first entry of the neighbour at hand
	chosen []graph.RelID
	cand   []graph.NodeID // neighbours that all tables have
	candAt []int32        // their entries in the walked list
	pairs  []graph.Adjacency
	source []graph.NodeID // one node many times

	// The rows that are ready.
	nodes  []graph.NodeID
	rels   [][]graph.RelID
	lanes  []eval.Lane
	chunk  eval.Chunk
	degree [1]int64
}

// chunks hands on the rows in chunks; the consumer checks the node.
func (x *intersection) chunks(r *eval.Run, next eval.Take) eval.Push {
	m := x.meeting(r)
	return func(f eval.Frame) error {
		if m.busy { // a nested use takes its own
			own := x.meeting(r)
			own.holder = nil
			err := own.row(f, next)
			r.Shrink(own.held)
			return err
		}
		m.busy = true
		err := m.row(f, next)
		m.busy = false
		return err
	}
}

// rows is chunks for who takes rows.
func (x *intersection) rows(r *eval.Run, next eval.Push) eval.Push { return x.chunks(r, r.ByRow(next)) }

// narrowDegree is the mean degree up to which walking a leg is quicker than choosing one for each row.
const narrowDegree = 3

// byNarrowLeg returns the intersection for chunks if one of its legs has few relationships at most nodes, and else nil.
// It expands that leg for a whole chunk, and finds the others between their two ends.
func (b *builder) byNarrowLeg(x *intersection) func(r *eval.Run, next eval.Take) eval.Take {
	legs := slices.SortedStableFunc(slices.Values(x.legs), func(l, m leg) int {
		return cmp.Compare(b.meanDegree(l.x, l.haveFrom), b.meanDegree(m.x, m.haveFrom))
	})
	first := legs[0]
	if !b.p.whole || b.meanDegree(first.x, first.haveFrom) > narrowDegree {
		return nil
	}
	var steps []func(r *eval.Run, next eval.Take) eval.Take
	var solved []*Rel
	for i, l := range legs {
		a := action{haveFrom: l.haveFrom || i > 0, haveTo: !l.haveFrom || i > 0}
		if steps = append(steps, l.x.through(a, slices.Concat(l.earlier, l.x.sameClause(solved)))); steps[i] == nil {
			return nil
		}
		if x.apart {
			solved = append(solved, l.x)
		}
	}
	return func(r *eval.Run, next eval.Take) eval.Take {
		narrow, byRow, typeSet := next, r.ByRow(x.chunks(r, next)), first.x.typeSet(r)
		for _, step := range slices.Backward(steps) {
			narrow = step(r, narrow)
		}
		var nodes []graph.NodeID
		var probe graph.Adjacency
		return func(c *eval.Chunk) error {
			types, ok := typeSet()
			if ok {
				nodes, ok = nodesIn(nodes, c, first.near)
			}
			if !ok {
				return nil
			}
			request := graph.ExpandRequest{Sources: nodes, Direction: first.dir, Types: types, Limit: 2 * narrowDegree * c.N}
			if err := r.Graph.Expand(&request, &probe); err != nil {
				return err
			}
			if !request.Done() { // some of these nodes are dense
				return byRow(c)
			}
			return narrow(c)
		}
	}
}

func (x *intersection) meeting(r *eval.Run) *meeting {
	n := len(x.legs)
	m := &meeting{intersection: x, r: r, holding: holding{holder: r.Holder}, tables: make([]neighbours, n), last: make([]graph.NodeID, n), ids: make([][]graph.TypeID, n), first: make([]int32, n), chosen: make([]graph.RelID, n), pairs: make([]graph.Adjacency, n), rels: make([][]graph.RelID, n)}
	for _, l := range x.legs {
		m.types = append(m.types, l.x.typeSet(r))
		m.plain = append(m.plain, l.x.test == nil && len(l.x.Props) == 0)
	}
	return m
}

// row solves one row.
func (m *meeting) row(f eval.Frame, next eval.Take) error {
	walked, least := -1, int64(0)
	sizes := make([]int64, 0, 4)
	for i, l := range m.legs {
		if f[l.near].Kind() != graph.KindNode {
			return nil
		}
		ids, ok := m.types[i]()
		if !ok {
			return nil
		}
		m.ids[i] = ids
		size, err := m.size(i, f[l.near].NodeID())
		if err != nil || size == 0 {
			return err
		}
		if sizes = append(sizes, size); walked < 0 || size < least {
			walked, least = i, size
		}
	}
	for i, l := range m.legs {
		near := f[l.near].NodeID()
		again := m.last[i] == near+1
		m.last[i] = near + 1
		if i == walked || m.tables[i].of(near) || !again && sizes[i] > tablePays*least+tableStart {
			continue
		}
		if err := m.fill(i, near); err != nil {
			return err
		}
	}
	m.nodes = m.nodes[:0]
	for i := range m.rels {
		m.rels[i] = m.rels[i][:0]
	}
	near := f[m.legs[walked].near].NodeID()
	err := m.r.ExpandAll(near, m.legs[walked].dir, m.ids[walked], func(a *graph.Adjacency) error {
		return m.meet(f, walked, a, next)
	})
	if err != nil {
		return err
	}
	return m.flush(f, next)
}

// size gives the number of relationships of a leg, about.
func (m *meeting) size(i int, near graph.NodeID) (int64, error) {
	if m.tables[i].of(near) {
		return int64(len(m.tables[i].rels)), nil
	}
	m.r.NodeArg[0] = near
	err := m.r.Graph.Degree(m.r.NodeArg[:], m.legs[i].dir, m.ids[i], m.degree[:])
	return m.degree[0], err
}

// fill puts the list of a leg into its table.
func (m *meeting) fill(i int, near graph.NodeID) error {
	t := &m.tables[i]
	had := t.bytes()
	t.start(near)
	err := m.r.ExpandAll(near, m.legs[i].dir, m.ids[i], func(a *graph.Adjacency) error {
		for k, rel := range a.Rel {
			t.add(a.Neighbour[k], rel)
		}
		return nil
	})
	if err != nil {
		t.near = 0
		return err
	}
	more := t.bytes() - had
	m.hold(more)
	return m.r.Grow(more)
}

// meet looks the neighbours of a batch of the walked list up in the other lists.
func (m *meeting) meet(f eval.Frame, walked int, a *graph.Adjacency, next eval.Take) error {
	m.cand, m.candAt = m.cand[:0], m.candAt[:0]
	asked := false // some lists are in no table
	for i := range m.legs {
		asked = asked || i != walked && !m.tables[i].of(f[m.legs[i].near].NodeID())
	}
	if !asked && len(m.legs) == 2 {
		t := &m.tables[1-walked]
		for k, c := range a.Neighbour {
			if t.get(c) >= 0 {
				m.cand, m.candAt = append(m.cand, c), append(m.candAt, int32(k))
			}
		}
	} else {
		for k, c := range a.Neighbour {
			in := true
			for i := range m.legs {
				if t := &m.tables[i]; i != walked && t.of(f[m.legs[i].near].NodeID()) && t.get(c) < 0 {
					in = false
					break
				}
			}
			if in {
				m.cand, m.candAt = append(m.cand, c), append(m.candAt, int32(k))
			}
		}
	}
	if len(m.cand) == 0 {
		return nil
	}
	for i, l := range m.legs {
		near := f[l.near].NodeID()
		if i == walked || m.tables[i].of(near) {
			continue
		}
		m.source = m.source[:0]
		for range m.cand {
			m.source = append(m.source, near)
		}
		from, to := m.source, m.cand
		if !l.haveFrom {
			from, to = to, from
		}
		if err := m.r.Graph.ExpandInto(from, to, l.x.Direction, m.ids[i], &m.pairs[i]); err != nil {
			return err
		}
	}
	for k, c := range m.cand {
		m.chosen[walked] = a.Rel[m.candAt[k]]
		if ok, err := m.usable(f, walked, c); err != nil {
			return err
		} else if !ok {
			continue
		}
		if err := m.combine(f, walked, 0, k, c, next); err != nil {
			return err
		}
	}
	return nil
}

// usable tells whether the chosen relationship of a leg may stand there.
func (m *meeting) usable(f eval.Frame, i int, c graph.NodeID) (bool, error) {
	rel := m.chosen[i]
	if usedBy(m.legs[i].earlier, f, rel) {
		return false, nil
	}
	if m.plain[i] {
		return true, nil
	}
	x := m.legs[i].x
	f[x.Slot], f[m.node.Slot] = graph.RelRef(rel), graph.NodeRef(c)
	return x.accepts(m.r, f, f[x.Slot])
}

// combine chooses relationships for the legs from the i-th on, for the k-th candidate c.
func (m *meeting) combine(f eval.Frame, walked, i, k int, c graph.NodeID, next eval.Take) error {
	if i == walked {
		i++
	}
	if i >= len(m.legs) {
		m.nodes = append(m.nodes, c)
		for l, rel := range m.chosen {
			m.rels[l] = append(m.rels[l], rel)
		}
		if len(m.nodes) < eval.ChunkRows {
			return nil
		}
		return m.flush(f, next)
	}
	choose := func(rel graph.RelID) error {
		for other, chosen := range m.chosen {
			if chosen == rel && (other < i || other == walked) && m.apart && m.legs[other].x.clause == m.legs[i].x.clause {
				return nil
			}
		}
		m.chosen[i] = rel
		if ok, err := m.usable(f, i, c); err != nil || !ok {
			return err
		}
		return m.combine(f, walked, i+1, k, c, next)
	}
	if t := &m.tables[i]; t.of(f[m.legs[i].near].NodeID()) {
		for at := t.get(c); at >= 0; at = t.next[at] {
			if err := choose(t.rels[at]); err != nil {
				return err
			}
		}
		return nil
	}
	p := &m.pairs[i]
	for _, rel := range p.Rel[p.Offset[k]:p.Offset[k+1]] {
		if err := choose(rel); err != nil {
			return err
		}
	}
	return nil
}

// flush hands on the rows that are ready.
func (m *meeting) flush(f eval.Frame, next eval.Take) error {
	if len(m.nodes) == 0 {
		return nil
	}
	m.lanes = append(m.lanes[:0], eval.Lane{Slot: m.node.Slot, Nodes: m.nodes})
	for i, l := range m.legs {
		m.lanes = append(m.lanes, eval.Lane{Slot: l.x.Slot, Rels: m.rels[i]})
	}
	m.chunk = eval.Chunk{F: f, N: len(m.nodes), Lanes: m.lanes}
	err := next(&m.chunk)
	m.nodes = m.nodes[:0]
	for i := range m.rels {
		m.rels[i] = m.rels[i][:0]
	}
	return err
}

// neighbours are the relationships of one node by the node at their other end:
// a hash table with chains, since there may be several to one node.
type neighbours struct {
	near  graph.NodeID // one more than the id; 0: none
	slots []int32      // entry + 1; 0: free
	ids   []graph.NodeID
	rels  []graph.RelID
	next  []int32 // entry of the same neighbour, -1: none
}

// of tells whether the table is that of a node.
func (t *neighbours) of(near graph.NodeID) bool { return t.near == near+1 }

func (t *neighbours) start(near graph.NodeID) {
	t.near = near + 1
	clear(t.slots)
	t.ids, t.rels, t.next = t.ids[:0], t.rels[:0], t.next[:0]
}

// startWith is start for a table that will have so many entries. It then takes no longer to clear than to fill.
func (t *neighbours) startWith(near graph.NodeID, entries int) {
	size := 4 << bits.Len(uint(entries))
	t.slots = slices.Grow(t.slots[:0], size)[:size]
	t.start(near)
}

func (t *neighbours) bytes() int64 { return int64(4*len(t.slots) + 20*cap(t.ids)) }

// place gives the slot of a neighbour, or the free one where it would be.
// D. E. Knuth, "The Art of Computer Programming" 3, 6.4: multiplicative hashing.
func (t *neighbours) place(c graph.NodeID) int {
	mask := len(t.slots) - 1
	at := int(uint64(c)*0x9E3779B97F4A7C15>>32) & mask
	for t.slots[at] != 0 && t.ids[t.slots[at]-1] != c {
		at = (at + 1) & mask
	}
	return at
}

// get gives the first entry of a neighbour, -1 when there is none.
func (t *neighbours) get(c graph.NodeID) int32 {
	if len(t.slots) == 0 {
		return -1
	}
	return t.slots[t.place(c)] - 1
}

func (t *neighbours) add(c graph.NodeID, rel graph.RelID) {
	if 2*(len(t.ids)+1) > len(t.slots) {
		t.slots = make([]int32, max(16, 2*len(t.slots)))
		for i := len(t.ids) - 1; i >= 0; i-- {
			at := t.place(t.ids[i])
			t.next[i] = t.slots[at] - 1
			t.slots[at] = int32(i + 1)
		}
	}
	at := t.place(c)
	t.ids, t.rels, t.next = append(t.ids, c), append(t.rels, rel), append(t.next, t.slots[at]-1)
	t.slots[at] = int32(len(t.ids))
}
