package exec

import (
	"slices"

	"graticule/graph"
)

// When rows come in the order of a grouping key, or of a property of a node that is one, all groups so far are complete
// as soon as that value changes. They are handed on then, so that a LIMIT behind them can stop the scan.

// groupOrder is the grouping key by which the rows of a projection may come sorted.
type groupOrder struct {
	item     int
	property string      // of the key; "" for the key itself
	sorted   *projection // that sorts by it: the grouping one or a later one
}

// orderBy returns the key of a grouping projection that has the order of a property; nil if there is none.
func (c *compiler) orderBy(p *projection, from origin) *groupOrder {
	for _, k := range p.keys {
		if o, ok := c.origins[p.slots[k]]; ok && o == from {
			return &groupOrder{item: k}
		}
	}
	if at := slices.IndexFunc(p.keys, func(k int) bool { return p.slots[k] == from.slot }); at >= 0 {
		return &groupOrder{item: p.keys[at], property: from.key}
	}
	return nil
}

// groupsInOrder tells whether the rows of a grouping projection come in the order of a key.
func (p *projection) groupsInOrder(r *run) bool {
	return p.inOrder != nil && p.inOrder.sorted.arrivesSorted(r)
}

// groupBatchMax bounds how many complete groups wait to be handed on together.
const groupBatchMax = 256

// orderedGroupSink groups rows that come sorted.
type orderedGroupSink struct {
	groups *groupSink
	value  graph.Value // of the rows before
	batch  int
}

func newOrderedGroupSink(r *run, p *projection, next sink, enough *errEnough) *orderedGroupSink {
	wanted := p.inOrder.sorted.sorted.wish.wanted(r)
	return &orderedGroupSink{groups: newGroupSink(r, p, next, enough), batch: int(max(1, min(wanted, groupBatchMax)))}
}

func (s *orderedGroupSink) push(f frame) error {
	r, p := s.groups.r, s.groups.p
	v, err := p.values[p.inOrder.item](r, f)
	if err == nil && p.inOrder.property != "" {
		v, err = r.property(v, p.inOrder.property)
	}
	if err != nil {
		return err
	}
	if len(s.groups.order) >= s.batch && graph.Compare(v, s.value) != 0 {
		if err := s.flush(); err != nil {
			return err
		}
	}
	s.value = v
	return s.groups.push(f)
}

func (s *orderedGroupSink) flush() error {
	complete := s.groups
	r := complete.r
	s.groups, s.batch = newGroupSink(r, complete.p, complete.next, complete.enough), min(2*s.batch, groupBatchMax)
	weight := r.weight // of the row that waits
	r.weight = 1
	err := complete.finish(func(_ int64, f frame) error { return complete.next.push(f) })
	r.weight = weight
	r.shrink(complete.held) // which is left if the consumer has had enough
	return err
}

func (s *orderedGroupSink) done() error { return s.groups.done() }

// share gives the part of a plan's work that is done when its rows come in the order of an index.
func (w *orderWish) share(r *run, index graph.IndexID, rows float64) float64 {
	part := w.part(r, rows)
	if !w.grouped {
		return part
	}
	entries, _ := r.graph.IndexOrder(index)
	return max(part, w.part(r, float64(entries)/r.graph.EstimatePerValue(index))) // a group may take all of a value
}
