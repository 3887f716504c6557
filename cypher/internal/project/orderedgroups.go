package project

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
)

// When rows come in the order of a grouping key, or of a property of a node that is one, all groups so far are complete
// as soon as that value changes. They are handed on then, so that a LIMIT behind them can stop the scan.

// groupOrder is the grouping key by which the rows of a projection may come sorted.
type groupOrder struct {
	item     int
	property string      // of the key; "" for the key itself
	sorted   *Projection // that sorts by it: the grouping one or a later one
}

// orderBy returns the key of a grouping projection that has the order of a property; nil if there is none.
func (c *Compiler) orderBy(p *Projection, from match.Origin) *groupOrder {
	for _, k := range p.keys {
		if o, ok := c.origins[p.Slots[k]]; ok && o == from {
			return &groupOrder{item: k}
		}
	}
	if at := slices.IndexFunc(p.keys, func(k int) bool { return p.Slots[k] == from.Slot }); at >= 0 {
		return &groupOrder{item: p.keys[at], property: from.Key}
	}
	return nil
}

// GroupsInOrder tells whether the rows of a grouping projection come in the order of a key.
func (p *Projection) GroupsInOrder(r *eval.Run) bool {
	return p.inOrder != nil && p.inOrder.sorted.ArrivesSorted(r)
}

// groupBatchMax bounds how many complete groups wait to be handed on together.
const groupBatchMax = 256

// orderedGroupSink groups rows that come sorted.
type orderedGroupSink struct {
	groups *GroupSink
	value  graph.Value // of the rows before
	batch  int
}

func newOrderedGroupSink(r *eval.Run, p *Projection, next eval.Sink, enough *eval.Enough) *orderedGroupSink {
	wanted := p.inOrder.sorted.sorted.Wish.Wanted(r)
	return &orderedGroupSink{groups: NewGroupSink(r, p, next, enough), batch: int(max(1, min(wanted, groupBatchMax)))}
}

func (s *orderedGroupSink) Push(f eval.Frame) error {
	r, p := s.groups.r, s.groups.P
	v, err := p.values[p.inOrder.item](r, f)
	if err == nil && p.inOrder.property != "" {
		v, err = r.Property(v, p.inOrder.property)
	}
	if err != nil {
		return err
	}
	if len(s.groups.Order) >= s.batch && graph.Compare(v, s.value) != 0 {
		if err := s.flush(); err != nil {
			return err
		}
	}
	s.value = v
	return s.groups.Push(f)
}

func (s *orderedGroupSink) flush() error {
	complete := s.groups
	r := complete.r
	s.groups, s.batch = NewGroupSink(r, complete.P, complete.next, complete.enough), min(2*s.batch, groupBatchMax)
	weight := r.Weight // of the row that waits
	r.Weight = 1
	err := complete.finish(func(_ int64, f eval.Frame) error { return complete.next.Push(f) })
	r.Weight = weight
	r.Shrink(complete.held) // which is left if the consumer has had enough
	return err
}

func (s *orderedGroupSink) Done() error { return s.groups.Done() }

// OrderedFrom notes, while clauses are compiled, the pattern whose rows are still in
// the order in which it made them.
type OrderedFrom struct {
	First    *match.Pattern
	between  []*match.Pattern
	merged   bool        // the rows have passed DISTINCT
	grouping *Projection // that the rows have passed; its groups keep the order of their first rows
}

// Pass follows the rows through an operator behind the first pattern. p is the pattern of a Match.
func (o *OrderedFrom) Pass(op logical.Operator, p *match.Pattern) {
	switch op := op.(type) {
	case *logical.Match:
		if !op.Optional {
			o.between = append(o.between, p)
		}
	case *logical.Project, *logical.Eager:
	default:
		if !logical.KeepsOrder(op) {
			o.First = nil
		}
	}
}

// Projection tells the pattern how a projection sorts its rows.
func (o *OrderedFrom) Projection(c *Compiler, p *Projection) {
	first := o.First
	if first == nil {
		return
	}
	groups := p.Groups && len(p.keys) > 0 && !p.Distinct && !c.Writes && o.grouping == nil
	if groups {
		o.grouping = p
	}
	o.merged = o.merged || p.Distinct // which keeps the first of equal rows, in their order
	if p.Groups && !groups || len(p.Order) > 0 || p.Skip != nil || p.Limit != nil {
		o.First = nil
	}
	w := p.wish
	switch {
	case o.grouping != nil:
		if w == nil || p.Limit == nil || p.Groups && !groups || first.NameOf(w.Slot) == "" {
			return
		}
		if o.grouping.inOrder = c.orderBy(o.grouping, w.Origin); o.grouping.inOrder == nil {
			return
		}
		o.grouping.inOrder.sorted, w.Grouped = p, true
	case p.Groups:
		w = c.extreme(p)
	case p.Limit == nil && (len(p.Order) > 1 || o.merged || c.Writes):
		w = nil
	}
	if w == nil {
		return
	}
	if name := first.NameOf(w.Slot); name != "" {
		w.Property = match.Directed(name+"."+w.Key, w.Descending)
		w.Skip, w.Limit, w.Between = p.Skip, p.Limit, o.between
		first.Wish, p.sorted = w, first
		for _, later := range o.between {
			later.Ordered = true
		}
		first.Ordered = true
	}
}

// extreme gives what p wishes for when all it does is to look for the least or the
// greatest value of a property; else nil.
func (c *Compiler) extreme(p *Projection) *match.OrderWish {
	if len(p.keys) > 0 || len(p.Aggs) != 1 || p.Aggs[0].Name != "min" && p.Aggs[0].Name != "max" {
		return nil
	}
	after := c.Scope
	c.Scope = p.before
	from, ok := c.originOf(p.Aggs[0].Call.Args[0])
	if c.Scope = after; !ok {
		return nil
	}
	return &match.OrderWish{Origin: from, Descending: p.Aggs[0].Name == "max", Extreme: true}
}

// ArrivesSorted tells whether the rows come in the order of the first key of ORDER BY.
func (p *Projection) ArrivesSorted(r *eval.Run) bool {
	if p.sorted == nil {
		return false
	}
	s := p.sorted.Plan(r).Ordered
	return s != nil && s.Holds(r) && !slices.ContainsFunc(s.Wish.Between, func(later *match.Pattern) bool { return match.Joins(later.Plan(r).Ops) })
}

// originOf tells of which property e gives the value, in the scope at hand.
func (c *Compiler) originOf(e ast.Expr) (o match.Origin, ok bool) {
	switch e := e.(type) {
	case *ast.Variable:
		if slot, known := c.Scope.Slots[e.Name]; known {
			o, ok = c.origins[slot]
		}
	case *ast.Property:
		if v, of := e.Subject.(*ast.Variable); of {
			o.Key = e.Key.Value
			o.Slot, ok = c.Scope.Slots[v.Name]
		}
	}
	return o, ok
}
