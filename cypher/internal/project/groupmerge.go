package project

import (
	"cmp"
	"slices"

	"graticule/cypher/fn"
	"graticule/graph"
)

// Absorb merges the groups of a part. It gives false when the outcome might differ
// from that of all rows in their order, or has no memory.
func (s *GroupSink) Absorb(part *GroupSink) (exact bool, err error) {
	values := make([]graph.Value, len(s.P.keys))
	for _, g := range part.Order {
		for i, k := range s.P.keys {
			values[i] = g.f[s.P.Slots[k]]
		}
		mine, err := s.find(g.place, values, g.f)
		if err != nil || mine == nil {
			return false, err
		}
		if g.place < mine.place { // the first row of all stands for the group
			mine.place = g.place
			copy(mine.f, g.f)
		}
		for i, a := range s.P.Aggs {
			if a.Distinct {
				fresh, bytes := mine.seen[i].Union(&g.seen[i])
				if err := s.r.Grow(bytes); err != nil {
					return false, err
				}
				s.held += bytes
				mine.accs[i].(fn.Counter).AddCount(fresh)
			} else if !mine.accs[i].(fn.Merger).Merge(g.accs[i]) {
				return false, nil
			}
		}
		if err := s.r.Alive(); err != nil {
			return false, err
		}
	}
	s.Place = max(s.Place, part.Place)
	return true, nil
}

// SettleOrder puts merged groups into the order of their first rows.
func (s *GroupSink) SettleOrder() {
	slices.SortFunc(s.Order, func(a, b *group) int { return cmp.Compare(a.place, b.place) })
	for i, g := range s.Order {
		g.number = int64(i)
	}
}

// Forget gives all groups up.
func (s *GroupSink) Forget() {
	s.r.Shrink(s.held)
	s.groups, s.Order, s.held, s.last, s.recent, s.Late, s.Place = groupTable{}, nil, 0, nil, nil, nil, 0
}
