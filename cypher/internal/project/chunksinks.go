package project

import (
	"slices"

	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// The sinks that compute on chunks: what they give is what they give row by row.

// sift drops the rows of a chunk that a sort with a limit would not keep.
func (s *projectSink) sift(c *eval.Chunk) error {
	top, ok := s.next.(*sortSink)
	if !ok || s.p.Order[0].many == nil {
		return nil
	}
	bar := top.bar()
	if bar == nil {
		return nil
	}
	keys := eval.GetColumn()
	defer eval.PutColumn(keys)
	if err := s.p.Order[0].many(s.r, c, keys); err != nil {
		return err
	}
	s.marked = s.marked[:0]
	for i := range c.N {
		head, _ := top.keys[0].head(keys.At(i))
		s.marked = append(s.marked, head <= bar.heads[0])
	}
	c.Keep(s.marked)
	return nil
}

// PushChunk projects the rows of a chunk.
func (s *projectSink) PushChunk(c *eval.Chunk) error {
	if s.sift(c) != nil || s.project(c) != nil {
		return c.Each(s.Push)
	}
	if to, ok := s.next.(eval.ChunkSink); ok {
		s.lanes = s.lanes[:0]
		for k, slot := range s.p.Slots {
			if !s.p.passes[k] {
				s.lanes = append(s.lanes, eval.Lane{Slot: slot, Values: s.columns[k]})
			}
		}
		s.lanes = append(s.lanes, c.Lanes...)
		s.chunk = eval.Chunk{F: c.F, N: c.N, Lanes: s.lanes}
		return to.PushChunk(&s.chunk)
	}
	top, keys := s.topKeys()
	sort, sorts := s.next.(*sortSink)
	if sorts {
		defer sort.computeKeys(c)()
	}
	for i := range c.N {
		if sorts {
			sort.givenAt = i
		}
		if top != nil {
			if bar := top.bar(); bar != nil { // which comes nearer on the way
				if head, _ := top.keys[0].head(keys.At(i)); head > bar.heads[0] {
					continue
				}
			}
		}
		f := c.Row(i)
		for k, slot := range s.p.Slots {
			if !s.p.passes[k] {
				f[slot] = s.columns[k].At(i)
			}
		}
		if err := s.next.Push(f); err != nil {
			return err
		}
	}
	return nil
}

// computeKeys computes the keys that are no items for all rows of a chunk, until forget is called.
func (s *sortSink) computeKeys(c *eval.Chunk) (forget func()) {
	for _, k := range s.keys {
		var column *graph.Column
		if k.item < 0 && k.many != nil {
			if column = eval.GetColumn(); k.many(s.r, c, column) != nil {
				column = nil // its row meets the error again
			}
		}
		s.given = append(s.given, column)
	}
	return func() {
		for _, column := range s.given {
			if column != nil {
				eval.PutColumn(column)
			}
		}
		s.given = s.given[:0]
	}
}

// topKeys gives a sort with a limit that follows, and the column of its first key
// among the items that were projected; nil where there is none.
func (s *projectSink) topKeys() (*sortSink, *graph.Column) {
	top, ok := s.next.(*sortSink)
	if !ok {
		return nil, nil
	}
	if i := s.p.Order[0].item; i >= 0 && !s.p.passes[i] {
		return top, s.columns[i]
	}
	return nil, nil
}

// project computes the items for the rows of a chunk.
func (s *projectSink) project(c *eval.Chunk) error {
	for len(s.columns) < len(s.p.values) {
		s.columns = append(s.columns, eval.GetColumn())
	}
	for i, v := range s.p.vectors {
		if s.p.passes[i] {
			continue
		}
		if err := v(s.r, c, s.columns[i]); err != nil {
			return err
		}
	}
	return nil
}

// PushChunk hands on the rows of a chunk that pass.
func (s *FilterSink) PushChunk(c *eval.Chunk) error {
	if s.sift == nil {
		s.sift = eval.SieveOf(s.Test, s.Vector)(s.R)
	}
	if s.sift(c) != nil {
		return c.Each(s.Push)
	}
	if to, ok := s.Next.(eval.ChunkSink); ok && c.N > 0 {
		return to.PushChunk(c)
	}
	return c.Each(s.Next.Push)
}

// groupColumns is what grouping a chunk needs between chunks.
type groupColumns struct {
	keys     []*graph.Column
	argument *graph.Column
	small    []*group // by the one key, when that is a small INTEGER
	groups   []*group // of each row
	values   []graph.Value
}

const smallKeys = 1 << 12

// PushChunk groups the rows of a chunk.
func (s *GroupSink) PushChunk(c *eval.Chunk) error {
	if s.r.Weight > 1 && slices.ContainsFunc(s.P.Aggs, func(a *eval.Aggregate) bool { return !a.Star }) {
		return c.Each(s.Push)
	}
	if err := s.groupsOf(c); err == eval.ErrByRow {
		return c.Each(s.Push)
	} else if err != nil {
		return err
	}
	groups := s.Cols.groups
	if s.Cols.argument == nil {
		s.Cols.argument = eval.GetColumn()
	}
	defer func() { s.Place += int64(c.N) }()
	if err := s.putChunkOff(c, groups); err != nil {
		return err
	}
	for i, a := range s.P.Aggs {
		if a.Star {
			s.countRows(groups, i)
			continue
		}
		err := a.Vector(s.r, c, s.Cols.argument)
		switch err {
		case nil:
			err = s.addColumn(groups, i, a)
		case eval.ErrByRow:
			err = s.addRows(c, groups, i, a)
		}
		if err != nil {
			return err
		}
	}
	return s.decided()
}

// addRows hands the i-th aggregate its argument row by row.
func (s *GroupSink) addRows(c *eval.Chunk, groups []*group, i int, a *eval.Aggregate) error {
	for k, g := range groups {
		if g == nil {
			continue
		}
		v, err := a.Arg(s.r, c.Row(k))
		if err != nil {
			return err
		}
		if err := s.addValue(g, i, a, s.Place+1+int64(k), v); err != nil {
			return err
		}
	}
	return nil
}

// putChunkOff puts the rows off whose groups have no memory.
func (s *GroupSink) putChunkOff(c *eval.Chunk, groups []*group) error {
	if s.Late == nil {
		return nil
	}
	values := make([]graph.Value, len(s.P.keys))
	for i, g := range groups {
		if g != nil {
			continue
		}
		for k := range values {
			values[k] = s.Cols.keys[k].At(i)
		}
		f := c.Row(i)
		if err := s.arguments(f); err != nil {
			return err
		}
		if err := s.putOff(s.Place+1+int64(i), s.r.Weight, values, s.args, f); err != nil {
			return err
		}
	}
	return nil
}

func (s *GroupSink) countRows(groups []*group, i int) {
	if len(s.P.keys) == 0 {
		groups[0].accs[i].(fn.Counter).AddCount(s.r.Weight * int64(len(groups)))
		return
	}
	for _, g := range groups {
		if g != nil {
			g.accs[i].(fn.Counter).AddCount(s.r.Weight)
		}
	}
}

// addColumn hands the argument's column to the i-th aggregate of the rows' groups.
func (s *GroupSink) addColumn(groups []*group, i int, a *eval.Aggregate) error {
	col := s.Cols.argument
	if len(s.P.keys) == 0 && !a.Distinct && !a.Keeps && !col.Boxed && !col.Mixed { // the one group is there
		if batch, ok := groups[0].accs[i].(fn.Batch); ok {
			if handled, err := batch.AddBits(col.Kind, col.Bits); handled || err != nil {
				return err
			}
		}
	}
	if len(s.P.keys) == 0 && !a.Distinct && a.Keeps && eval.BitsOf(col) != nil && groups[0] != nil {
		return s.keepNumbers(groups[0], i, col)
	}
	for k, g := range groups {
		if g == nil {
			continue
		}
		if err := s.addValue(g, i, a, s.Place+1+int64(k), col.At(k)); err != nil {
			return err
		}
	}
	return nil
}

// keepNumbers hands a column of numbers to an aggregate that keeps them, and counts
// them at once.
func (s *GroupSink) keepNumbers(g *group, i int, col *graph.Column) error {
	n := int64(col.Len()) * (eval.ValueBytes + eval.GrownBytes)
	if err := s.grow(n); err != nil {
		return err
	}
	s.held, s.kept.held, g.kept = s.held+n, s.kept.held+n, g.kept+n
	for k := range col.Len() {
		if err := g.accs[i].Add(col.At(k)); err != nil {
			return err
		}
	}
	return nil
}

// groupsOf finds the group of each row, opening those that are new.
func (s *GroupSink) groupsOf(c *eval.Chunk) error {
	cols := &s.Cols
	cols.groups = cols.groups[:0]
	for len(cols.keys) < len(s.P.keys) {
		cols.keys = append(cols.keys, eval.GetColumn())
	}
	for i, k := range s.P.keys {
		if err := s.P.vectors[k](s.r, c, cols.keys[i]); err != nil {
			return err
		}
	}
	if len(s.P.keys) == 0 {
		g, err := s.find(s.Place+1, nil, c.Row(0))
		for range c.N {
			cols.groups = append(cols.groups, g)
		}
		return err
	}
	byInt := len(s.P.keys) == 1 && !cols.keys[0].Boxed && !cols.keys[0].Mixed && cols.keys[0].Kind == graph.KindInt
	ints := cols.keys[0].Bits
	for i := range c.N {
		if byInt && ints[i] < uint64(len(cols.small)) && cols.small[ints[i]] != nil {
			cols.groups = append(cols.groups, cols.small[ints[i]])
			continue
		}
		cols.values = cols.values[:0]
		for _, key := range cols.keys {
			cols.values = append(cols.values, key.At(i))
		}
		g := s.known(cols.values)
		if g == nil {
			var err error
			if g, err = s.create(s.Place+1+int64(i), cols.values, c.Row(i)); err != nil {
				return err
			}
		}
		if byInt && ints[i] < smallKeys {
			cols.small = append(cols.small, make([]*group, max(0, int(ints[i])+1-len(cols.small)))...)
			cols.small[ints[i]] = g
		}
		cols.groups = append(cols.groups, g)
	}
	return nil
}

// Release gives the columns back.
func (g *groupColumns) Release() {
	for _, k := range g.keys {
		eval.PutColumn(k)
	}
	if g.argument != nil {
		eval.PutColumn(g.argument)
	}
	*g = groupColumns{}
}
