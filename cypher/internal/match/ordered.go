package match

import (
	"slices"
	"strings"

	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
	"graticule/graph"
)

// A range index keeps its entities in the order of their values. Where a query
// begins with a pattern that finds a node or a relationship, and sorts by a property
// of it, the plan of the pattern may begin with such an index and hand its rows on in
// that order: nothing is sorted then, or only what has the same first key, and a
// LIMIT reads no more than it takes.

// Origin is where the value of a slot comes from: a property of what another holds.
type Origin struct {
	Slot int
	Key  string
}

// OrderWish is an ORDER BY whose first key is a property of what a pattern finds, or
// the min or the max of that property, which the first row has.
type OrderWish struct {
	Origin
	Property    string // with the direction, for plans
	Descending  bool
	Extreme     bool
	Grouped     bool // the rows are grouped before they are sorted
	Skip, Limit eval.Expr
	Told        bool       // skip and limit are known before a row comes
	Between     []*Pattern // solved for the rows before they are sorted
}

// wantedRows is how many rows a LIMIT is taken to want that is not known yet.
const wantedRows = 10

// Wanted gives how many rows are asked for; 0: all.
func (w *OrderWish) Wanted(r *eval.Run) float64 {
	switch {
	case w.Extreme:
		return 1
	case w.Limit == nil:
		return 0
	case !w.Told:
		return wantedRows
	}
	n := 0.0
	for _, e := range []eval.Expr{w.Skip, w.Limit} {
		if e == nil {
			continue
		}
		v, err := e(r, nil)
		if err != nil || v.Kind() != graph.KindInt {
			return wantedRows
		}
		n += float64(v.AsInt())
	}
	return n
}

// Rows that pass the conditions may all stand far behind in the order: more of it is
// taken to be read than if they were spread evenly.
const orderedCaution = 4

// part gives the share of a plan's work that is done when its rows come in order and
// their consumer takes no more than it wants.
func (w *OrderWish) part(r *eval.Run, rows float64) float64 {
	n := w.Wanted(r)
	if n == 0 {
		return 1
	}
	return min(1, orderedCaution*n/max(rows, 1))
}

// Directed gives a key of ORDER BY as plans show it.
func Directed(key string, descending bool) string {
	if descending {
		return key + " DESC"
	}
	return key + " ASC"
}

// NameOf gives the variable of a slot of p, "" when it is none of a node or a relationship.
func (p *Pattern) NameOf(slot int) string {
	for _, n := range p.Nodes {
		if n.Slot == slot {
			return n.Name
		}
	}
	for _, x := range p.Rels {
		if x.Slot == slot {
			return x.name
		}
	}
	return ""
}

// orderedScan is the first step of a plan that keeps the order of an index.
type orderedScan struct {
	Wish    *OrderWish
	node    *Node  // nil for a relationship
	label   string // of the index
	use     indexUse
	bounded bool // a condition leaves out what does not have the property
}

// Holds tells whether the index has the order now. For one run the answer stays
// the same until the pattern is solved.
func (s *orderedScan) Holds(r *eval.Run) bool {
	if _, sorted := r.Graph.IndexOrder(s.use.index.ID); !sorted {
		return false
	}
	return s.bounded || s.Wish.Limit != nil || s.complete(r)
}

// complete tells whether the index is known to have all nodes with its label.
func (s *orderedScan) complete(r *eval.Run) bool {
	label, ok := r.Graph.Label(s.label)
	if !ok {
		return false
	}
	entries, _ := r.Graph.IndexOrder(s.use.index.ID)
	n, fixed := r.Graph.FixedNodes(label)
	return fixed && entries == n
}

// Arrival is what the scan and the consumer of its rows tell each other.
type Arrival struct {
	Loose bool // rows come in order block by block only
	Full  bool // no further block is wanted
}

// ArrivalOf gives that of a wish in a run.
func ArrivalOf(r *eval.Run, w *OrderWish) *Arrival {
	if StateOf(r).arrivals == nil {
		StateOf(r).arrivals = map[*OrderWish]*Arrival{}
	}
	if StateOf(r).arrivals[w] == nil {
		StateOf(r).arrivals[w] = &Arrival{}
	}
	return StateOf(r).arrivals[w]
}

// To look at nodes in the order of an index takes many times as long as in their own.
// So when the first ones were not enough, because few pass the conditions, blocks of
// them are put into their own order, and the consumer sorts what is left of them.
const (
	patience  = 1 << 12
	blockSize = 1 << 16
)

// patient ends a cursor early.
type patient struct {
	graph.NodeCursor
	left int
}

func (p *patient) Next(buf []graph.NodeID) (int, error) {
	n, err := p.NodeCursor.Next(buf[:min(len(buf), p.left)])
	p.left -= n
	return n, err
}

// Close leaves the cursor to who goes on with it.
func (p *patient) Close() error { return nil }

// indexed hands on the nodes of the index.
func (s *orderedScan) indexed(r *eval.Run, next eval.Take) eval.Push {
	if s.Wish.Wanted(r) == 0 || s.Wish.Grouped { // groups need the exact order
		return s.node.seekChunks(s.use)(r, next)
	}
	a := ArrivalOf(r, s.Wish)
	return func(f eval.Frame) error {
		*a = Arrival{}
		q, ok, err := s.use.query(r, f)
		if err != nil || !ok {
			return err
		}
		c := r.Graph.SeekNodes(s.use.index.ID, q)
		defer c.Close()
		first := &patient{c, patience}
		if err := r.EachChunk(first, s.node.Slot, f, next); err != nil || first.left > 0 {
			return err
		}
		a.Loose = true
		block := make([]graph.NodeID, blockSize)
		for !a.Full {
			n := 0
			for n < len(block) {
				more, err := c.Next(block[n:])
				if err != nil {
					return err
				}
				if more == 0 {
					break
				}
				n += more
			}
			if n == 0 {
				return nil
			}
			slices.Sort(block[:n])
			if err := r.Chunks(block[:n], s.node.Slot, f, next); err != nil {
				return err
			}
		}
		return nil
	}
}

// chunks hands on the nodes in order; the consumer checks them. Those without the
// property are the last, or the first when the order is a descending one.
func (s *orderedScan) chunks(r *eval.Run, next eval.Take) eval.Push {
	indexed := s.indexed(r, next)
	if s.bounded || s.complete(r) {
		return indexed
	}
	first, second := indexed, s.without(r, next)
	if s.Wish.Descending {
		first, second = second, first
	}
	return func(f eval.Frame) error {
		if err := first(f); err != nil {
			return err
		}
		return second(f)
	}
}

// without hands on the nodes that do not have the property.
func (s *orderedScan) without(r *eval.Run, next eval.Take) eval.Push {
	var values graph.Column
	var missing []bool
	return func(f eval.Frame) error {
		label, ok := r.Graph.Label(s.label)
		if !ok {
			return nil
		}
		return r.EachChunk(r.Graph.ScanLabel(label), s.node.Slot, f, func(c *eval.Chunk) error {
			if err := r.NodeColumn(c.Lanes[0].Nodes, s.Wish.Key, &values); err != nil {
				return err
			}
			missing = missing[:0]
			for i := range c.N {
				missing = append(missing, values.At(i).IsNull())
			}
			if c.Keep(missing); c.N == 0 {
				return nil
			}
			return next(c)
		})
	}
}

// inOrder makes the first step keep the order that is wished for, where an
// index can; all others hand rows on in the order they come.
func (pl *planner) inOrder(o *order, ops []Op) *orderedScan {
	w := pl.p.Wish
	if w == nil || len(o.actions) == 0 {
		return nil
	}
	a := o.actions[0]
	useless := func(x graph.Index) bool { return w.Grouped && w.share(pl.r, x.ID, o.rows) == 1 }
	if a.index != nil && a.rel.Slot == w.Slot && sorts(a.index.index, w.Key) && !useless(a.index.index) {
		a.index.descending = w.Descending
		return &orderedScan{Wish: w, use: *a.index, bounded: true}
	}
	n := a.node
	if n == nil || n.Bound || n.Slot != w.Slot || ops[0].many == nil {
		return nil
	}
	for _, x := range pl.r.Indexes() {
		if !n.sortedBy(x, w.Key) || useless(x) {
			continue
		}
		switch a.access.name {
		case "NodeByLabelScan", "IntersectionNodeByLabelsScan":
			if w.Wanted(pl.r) > 0 && (w.part(pl.r, o.rows) == 1 || pl.rare(n, x.Labels[0])) {
				return nil
			}
		case "NodeIndexSeekByRange", "NodeIndexScan":
			if a.access.index != x.ID {
				continue // another index finds fewer nodes
			}
		default:
			return nil
		}
		s := &orderedScan{Wish: w, node: n, label: x.Labels[0]}
		var seeks bool
		s.use, seeks = useIndex(x, n.seeks, pl.free)
		s.bounded = seeks || w.Extreme
		s.use.descending = w.Descending
		first := ops[0]
		if s.Holds(pl.r) && !seeks {
			ops[0].Name, ops[0].Details = "NodeIndexScan", indexDetails(n.title(), x, "")
		}
		ops[0].build = func(r *eval.Run, next eval.Push) eval.Push {
			if !s.Holds(r) {
				return first.build(r, next)
			}
			return s.chunks(r, r.ByRow(n.check(false)(r, next)))
		}
		ops[0].many = func(r *eval.Run, next eval.Take) eval.Push {
			if !s.Holds(r) {
				return first.many(r, next)
			}
			return n.checked(s.chunks)(r, next)
		}
		return s
	}
	return nil
}

// rare tells whether a node has to have a value that no node of a sample has: those
// that have it may stand anywhere in an order.
func (pl *planner) rare(n *Node, label string) bool {
	return slices.ContainsFunc(n.conditions(), func(s seek) bool {
		if s.kind != seekEqual || s.known == KnownLate {
			return false
		}
		v, err := s.value(pl.r, nil)
		if err != nil {
			return false
		}
		share, ok := pl.stats.Share(label, s.key, graph.RangeQuery{Equal: []graph.Value{v}})
		return ok && share < rareShare
	})
}

// rareShare is less than one node of a sample.
const rareShare = 1.0 / 64

// free tells whether a condition needs nothing that the pattern finds.
func (pl *planner) free(deps map[int]bool) bool { return pl.ready(nil, deps) }

// sortedBy tells whether x may give n in the order of a property.
func (n *Node) sortedBy(x graph.Index, key string) bool {
	return !x.Relationship && sorts(x, key) && slices.Contains(n.Must, x.Labels[0])
}

// led gives the cheapest plan that begins with the node whose order is wished for;
// nil when no index has that, or the rows wanted are not worth it.
func (pl *planner) led(best *plan.Op) *order {
	w := pl.p.Wish
	if w == nil || w.Wanted(pl.r) == 0 || len(pl.p.hints) > 0 {
		return nil
	}
	for _, n := range pl.p.Nodes { // a rare value anywhere may leave fewer rows than are wanted, whatever the estimate
		if slices.ContainsFunc(n.Must, func(label string) bool { return pl.rare(n, label) }) {
			return nil
		}
	}
	for i, n := range pl.p.Nodes {
		for _, x := range pl.r.Indexes() {
			if n.Slot != w.Slot || n.Bound || !n.sortedBy(x, w.Key) {
				continue
			}
			q := pl.query()
			q.Joins = false
			q.Nodes[i].Hint = &plan.Hint{Scan: true}
			if _, bounded := useIndex(x, n.seeks, pl.free); bounded {
				q.Nodes[i].Hint = &plan.Hint{Type: x.Type, Label: x.Labels[0], Properties: x.Properties}
			}
			if other := plan.Best(q, pl.stats); other.Cost*w.share(pl.r, x.ID, other.Rows) < best.Cost {
				return pl.actions(other)
			}
			return nil
		}
	}
	return nil
}

// sorts tells whether x may have the order of one property.
func sorts(x graph.Index, key string) bool {
	return x.Online && x.Type == graph.IndexRange && len(x.Labels) == 1 && len(x.Properties) == 1 && x.Properties[0] == key
}

// Joins tells whether a plan has a join: when its tables go to files, only the rows of
// one run of the pattern are sure to come in order.
func Joins(ops []Op) bool {
	return slices.ContainsFunc(ops, func(o Op) bool { return o.Side != nil || strings.HasSuffix(o.Name, "HashJoin") })
}

// share gives the part of a plan's work that is done when its rows come in the order of an index.
func (w *OrderWish) share(r *eval.Run, index graph.IndexID, rows float64) float64 {
	part := w.part(r, rows)
	if !w.Grouped {
		return part
	}
	entries, _ := r.Graph.IndexOrder(index)
	return max(part, w.part(r, float64(entries)/r.Graph.EstimatePerValue(index))) // a group may take all of a value
}
