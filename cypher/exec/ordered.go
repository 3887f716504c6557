package exec

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/cypher/plan"
	"graticule/graph"
)

// A range index keeps its entities in the order of their values. Where a query
// begins with a pattern that finds a node or a relationship, and sorts by a property
// of it, the plan of the pattern may begin with such an index and hand its rows on in
// that order: nothing is sorted then, or only what has the same first key, and a
// LIMIT reads no more than it takes.

// origin is where the value of a slot comes from: a property of what another holds.
type origin struct {
	slot int
	key  string
}

// originOf tells of which property e gives the value, in the scope at hand.
func (c *compiler) originOf(e ast.Expr) (o origin, ok bool) {
	switch e := e.(type) {
	case *ast.Variable:
		if slot, known := c.scope.slots[e.Name]; known {
			o, ok = c.origins[slot]
		}
	case *ast.Property:
		if v, of := e.Subject.(*ast.Variable); of {
			o.key = e.Key.Value
			o.slot, ok = c.scope.slots[v.Name]
		}
	}
	return o, ok
}

// orderWish is an ORDER BY whose first key is a property of what a pattern finds, or
// the min or the max of that property, which the first row has.
type orderWish struct {
	origin
	property    string // with the direction, for plans
	descending  bool
	extreme     bool
	grouped     bool // the rows are grouped before they are sorted
	skip, limit eval
	told        bool       // skip and limit are known before a row comes
	between     []*pattern // solved for the rows before they are sorted
}

// orderedFrom notes, while clauses are compiled, the pattern whose rows are still in
// the order in which it made them.
type orderedFrom struct {
	first    *pattern
	between  []*pattern
	merged   bool        // the rows have passed DISTINCT
	grouping *projection // that the rows have passed; its groups keep the order of their first rows
}

// pass follows the rows through an operator behind the first pattern. p is the pattern of a Match.
func (o *orderedFrom) pass(op logical.Operator, p *pattern) {
	switch op := op.(type) {
	case *logical.Match:
		if !op.Optional {
			o.between = append(o.between, p)
		}
	case *logical.Project, *logical.Eager:
	default:
		if !logical.KeepsOrder(op) {
			o.first = nil
		}
	}
}

// projection tells the pattern how a projection sorts its rows.
func (o *orderedFrom) projection(c *compiler, p *projection) {
	first := o.first
	if first == nil {
		return
	}
	groups := p.groups && len(p.keys) > 0 && !p.distinct && !c.writes && o.grouping == nil
	if groups {
		o.grouping = p
	}
	o.merged = o.merged || p.distinct // which keeps the first of equal rows, in their order
	if p.groups && !groups || len(p.order) > 0 || p.skip != nil || p.limit != nil {
		o.first = nil
	}
	w := p.wish
	switch {
	case o.grouping != nil:
		if w == nil || p.limit == nil || p.groups && !groups || first.nameOf(w.slot) == "" {
			return
		}
		if o.grouping.inOrder = c.orderBy(o.grouping, w.origin); o.grouping.inOrder == nil {
			return
		}
		o.grouping.inOrder.sorted, w.grouped = p, true
	case p.groups:
		w = c.extreme(p)
	case p.limit == nil && (len(p.order) > 1 || o.merged || c.writes):
		w = nil
	}
	if w == nil {
		return
	}
	if name := first.nameOf(w.slot); name != "" {
		w.property = directed(name+"."+w.key, w.descending)
		w.skip, w.limit, w.between = p.skip, p.limit, o.between
		first.wish, p.sorted = w, first
		for _, later := range o.between {
			later.ordered = true
		}
		first.ordered = true
	}
}

// extreme gives what p wishes for when all it does is to look for the least or the
// greatest value of a property; else nil.
func (c *compiler) extreme(p *projection) *orderWish {
	if len(p.keys) > 0 || len(p.aggs) != 1 || p.aggs[0].name != "min" && p.aggs[0].name != "max" {
		return nil
	}
	after := c.scope
	c.scope = p.before
	from, ok := c.originOf(p.aggs[0].call.Args[0])
	if c.scope = after; !ok {
		return nil
	}
	return &orderWish{origin: from, descending: p.aggs[0].name == "max", extreme: true}
}

// wantedRows is how many rows a LIMIT is taken to want that is not known yet.
const wantedRows = 10

// wanted gives how many rows are asked for; 0: all.
func (w *orderWish) wanted(r *run) float64 {
	switch {
	case w.extreme:
		return 1
	case w.limit == nil:
		return 0
	case !w.told:
		return wantedRows
	}
	n := 0.0
	for _, e := range []eval{w.skip, w.limit} {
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
func (w *orderWish) part(r *run, rows float64) float64 {
	n := w.wanted(r)
	if n == 0 {
		return 1
	}
	return min(1, orderedCaution*n/max(rows, 1))
}

// directed gives a key of ORDER BY as plans show it.
func directed(key string, descending bool) string {
	if descending {
		return key + " DESC"
	}
	return key + " ASC"
}

// nameOf gives the variable of a slot of p, "" when it is none of a node or a relationship.
func (p *pattern) nameOf(slot int) string {
	for _, n := range p.nodes {
		if n.slot == slot {
			return n.name
		}
	}
	for _, x := range p.rels {
		if x.slot == slot {
			return x.name
		}
	}
	return ""
}

// orderedScan is the first step of a plan that keeps the order of an index.
type orderedScan struct {
	wish    *orderWish
	node    *patternNode // nil for a relationship
	label   string       // of the index
	use     indexUse
	bounded bool // a condition leaves out what does not have the property
}

// holds tells whether the index has the order now. For one run the answer stays
// the same until the pattern is solved.
func (s *orderedScan) holds(r *run) bool {
	if _, sorted := r.graph.IndexOrder(s.use.index.ID); !sorted {
		return false
	}
	return s.bounded || s.wish.limit != nil || s.complete(r)
}

// complete tells whether the index is known to have all nodes with its label.
func (s *orderedScan) complete(r *run) bool {
	label, ok := r.graph.Label(s.label)
	if !ok {
		return false
	}
	entries, _ := r.graph.IndexOrder(s.use.index.ID)
	n, fixed := r.graph.FixedNodes(label)
	return fixed && entries == n
}

// arrival is what the scan and the consumer of its rows tell each other.
type arrival struct {
	loose bool // rows come in order block by block only
	full  bool // no further block is wanted
}

// arrival gives that of a wish in a run.
func (r *run) arrival(w *orderWish) *arrival {
	if r.arrivals == nil {
		r.arrivals = map[*orderWish]*arrival{}
	}
	if r.arrivals[w] == nil {
		r.arrivals[w] = &arrival{}
	}
	return r.arrivals[w]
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
func (s *orderedScan) indexed(r *run, next take) push {
	if s.wish.wanted(r) == 0 || s.wish.grouped { // groups need the exact order
		return s.node.seekChunks(s.use)(r, next)
	}
	a := r.arrival(s.wish)
	return func(f frame) error {
		*a = arrival{}
		q, ok, err := s.use.query(r, f)
		if err != nil || !ok {
			return err
		}
		c := r.graph.SeekNodes(s.use.index.ID, q)
		defer c.Close()
		first := &patient{c, patience}
		if err := r.eachChunk(first, s.node.slot, f, next); err != nil || first.left > 0 {
			return err
		}
		a.loose = true
		block := make([]graph.NodeID, blockSize)
		for !a.full {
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
			if err := r.chunks(block[:n], s.node.slot, f, next); err != nil {
				return err
			}
		}
		return nil
	}
}

// chunks hands on the nodes in order; the consumer checks them. Those without the
// property are the last, or the first when the order is a descending one.
func (s *orderedScan) chunks(r *run, next take) push {
	indexed := s.indexed(r, next)
	if s.bounded || s.complete(r) {
		return indexed
	}
	first, second := indexed, s.without(r, next)
	if s.wish.descending {
		first, second = second, first
	}
	return func(f frame) error {
		if err := first(f); err != nil {
			return err
		}
		return second(f)
	}
}

// without hands on the nodes that do not have the property.
func (s *orderedScan) without(r *run, next take) push {
	var values graph.Column
	var missing []bool
	return func(f frame) error {
		label, ok := r.graph.Label(s.label)
		if !ok {
			return nil
		}
		return r.eachChunk(r.graph.ScanLabel(label), s.node.slot, f, func(c *chunk) error {
			if err := r.nodeColumn(c.lanes[0].nodes, s.wish.key, &values); err != nil {
				return err
			}
			missing = missing[:0]
			for i := range c.n {
				missing = append(missing, values.At(i).IsNull())
			}
			if c.keep(missing); c.n == 0 {
				return nil
			}
			return next(c)
		})
	}
}

// inOrder makes the first step keep the order that is wished for, where an
// index can; all others hand rows on in the order they come.
func (pl *planner) inOrder(o *order, ops []op) *orderedScan {
	w := pl.p.wish
	if w == nil || len(o.actions) == 0 {
		return nil
	}
	a := o.actions[0]
	useless := func(x graph.Index) bool { return w.grouped && w.share(pl.r, x.ID, o.rows) == 1 }
	if a.index != nil && a.rel.slot == w.slot && sorts(a.index.index, w.key) && !useless(a.index.index) {
		a.index.descending = w.descending
		return &orderedScan{wish: w, use: *a.index, bounded: true}
	}
	n := a.node
	if n == nil || n.bound || n.slot != w.slot || ops[0].many == nil {
		return nil
	}
	for _, x := range pl.r.indexes() {
		if !n.sortedBy(x, w.key) || useless(x) {
			continue
		}
		switch a.access.name {
		case "NodeByLabelScan", "IntersectionNodeByLabelsScan":
			if w.wanted(pl.r) > 0 && (w.part(pl.r, o.rows) == 1 || pl.rare(n, x.Labels[0])) {
				return nil
			}
		case "NodeIndexSeekByRange", "NodeIndexScan":
			if a.access.index != x.ID {
				continue // another index finds fewer nodes
			}
		default:
			return nil
		}
		s := &orderedScan{wish: w, node: n, label: x.Labels[0]}
		var seeks bool
		s.use, seeks = useIndex(x, n.seeks, pl.free)
		s.bounded = seeks || w.extreme
		s.use.descending = w.descending
		first := ops[0]
		if s.holds(pl.r) && !seeks {
			ops[0].name, ops[0].details = "NodeIndexScan", indexDetails(n.title(), x, "")
		}
		ops[0].build = func(r *run, next push) push {
			if !s.holds(r) {
				return first.build(r, next)
			}
			return s.chunks(r, r.byRow(n.check(false)(r, next)))
		}
		ops[0].many = func(r *run, next take) push {
			if !s.holds(r) {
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
func (pl *planner) rare(n *patternNode, label string) bool {
	return slices.ContainsFunc(n.conditions(), func(s seek) bool {
		if s.kind != seekEqual || s.known == knownLate {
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
func (n *patternNode) sortedBy(x graph.Index, key string) bool {
	return !x.Relationship && sorts(x, key) && slices.Contains(n.must, x.Labels[0])
}

// led gives the cheapest plan that begins with the node whose order is wished for;
// nil when no index has that, or the rows wanted are not worth it.
func (pl *planner) led(best *plan.Op) *order {
	w := pl.p.wish
	if w == nil || w.wanted(pl.r) == 0 || len(pl.p.hints) > 0 {
		return nil
	}
	for _, n := range pl.p.nodes { // a rare value anywhere may leave fewer rows than are wanted, whatever the estimate
		if slices.ContainsFunc(n.must, func(label string) bool { return pl.rare(n, label) }) {
			return nil
		}
	}
	for i, n := range pl.p.nodes {
		for _, x := range pl.r.indexes() {
			if n.slot != w.slot || n.bound || !n.sortedBy(x, w.key) {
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

// joins tells whether a plan has a join: when its tables go to files, only the rows of
// one run of the pattern are sure to come in order.
func joins(ops []op) bool {
	return slices.ContainsFunc(ops, func(o op) bool { return o.side != nil || strings.HasSuffix(o.name, "HashJoin") })
}

// arrivesSorted tells whether the rows come in the order of the first key of ORDER BY.
func (p *projection) arrivesSorted(r *run) bool {
	if p.sorted == nil {
		return false
	}
	s := p.sorted.plan(r).ordered
	return s != nil && s.holds(r) && !slices.ContainsFunc(s.wish.between, func(later *pattern) bool { return joins(later.plan(r).ops) })
}
