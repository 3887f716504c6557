package project

import (
	"encoding/binary"
	"slices"

	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
	"graticule/graph"
)

// GroupSink groups rows by their keys. When there is no memory left for more
// groups, rows of others are put off, and so are values of DISTINCT aggregates. What
// groups keep until the end is written down when there is no memory for it (kept.go).
type GroupSink struct {
	r          *eval.Run
	P          *Projection
	level      int // of partitions
	groups     groupTable
	memory     groupMemory
	Order      []*group
	held       int64
	key        []byte
	values     []graph.Value // of the keys of the row at hand
	args       []graph.Value // of the aggregates
	recent     *group        // the last one that was found
	recentKeys []graph.Value
	last       eval.Frame     // of the newest group
	Place      int64          // rows that came so far
	seen       eval.Dedup     // of DISTINCT aggregates: by group, aggregate and value
	Late       *eval.Overflow // rows of groups that have no memory
	kept       keptValues     // of aggregates that keep them
	next       eval.Sink
	enough     *eval.Enough
	Cols       groupColumns
	Parted     bool           // its groups are to be merged with others
	First      *match.Arrival // of rows the first of which decides; else nil
}

func NewGroupSink(r *eval.Run, p *Projection, next eval.Sink, enough *eval.Enough) *GroupSink {
	return &GroupSink{r: r, P: p, args: make([]graph.Value, len(p.Aggs)), seen: eval.Dedup{R: r}, next: next, enough: enough}
}

// groupMemory is where the parts of new groups are taken from.
type groupMemory struct {
	groups slab[group]
	keys   slab[byte]
	frames slab[graph.Value]
	accs   slab[fn.Accumulator]
}

type group struct {
	key    []byte
	number int64
	place  int64 // of its first row
	f      eval.Frame
	accs   []fn.Accumulator
	seen   []eval.DistinctSet // of DISTINCT aggregates
	kept   int64              // bytes of all values that were kept
}

func (s *GroupSink) Push(f eval.Frame) error {
	s.values = s.values[:0]
	for _, k := range s.P.keys {
		v, err := s.P.values[k](s.r, f)
		if err != nil {
			return err
		}
		s.values = append(s.values, v)
	}
	s.Place++
	g, err := s.find(s.Place, s.values, f)
	if err != nil {
		return err
	}
	if err := s.arguments(f); err != nil {
		return err
	}
	if err := s.take(g, s.Place, s.r.Weight, s.values, s.args, f); err != nil {
		return err
	}
	if err := s.decided(); err != nil {
		return err
	}
	return s.r.Alive()
}

// decided asks for no more rows when those at hand decide.
func (s *GroupSink) decided() error {
	if s.First == nil {
		return nil
	}
	if s.First.Full = true; s.First.Loose {
		return nil
	}
	return s.enough
}

// arguments computes the arguments of the aggregates.
func (s *GroupSink) arguments(f eval.Frame) error {
	for i, a := range s.P.Aggs {
		if a.Star {
			continue
		}
		v, err := a.Arg(s.r, f)
		if err != nil {
			return err
		}
		s.args[i] = v
	}
	return nil
}

// take counts a row in its group; without one it is put off.
func (s *GroupSink) take(g *group, place, weight int64, keys, args []graph.Value, f eval.Frame) error {
	if g == nil {
		return s.putOff(place, weight, keys, args, f)
	}
	for i, a := range s.P.Aggs {
		if a.Star {
			g.accs[i].(fn.Counter).AddCount(weight)
			continue
		}
		if weight > 1 && !a.Distinct && !args[i].IsNull() {
			if err := s.r.Context.AddTimes(g.accs[i], args[i], weight); err != nil {
				return err
			}
		} else if err := s.addValue(g, i, a, place, args[i]); err != nil {
			return err
		}
	}
	return nil
}

// putOff keeps a row for later: place, weight, keys, arguments, and what is read
// behind the projection.
func (s *GroupSink) putOff(place, weight int64, keys, args []graph.Value, f eval.Frame) error {
	record := make([]graph.Value, 0, 2+len(keys)+len(args)+len(s.P.live))
	record = append(append(append(record, graph.Int(place), graph.Int(weight)), keys...), args...)
	for _, slot := range s.P.live {
		record = append(record, f[slot])
	}
	s.key = s.key[:0]
	for _, v := range keys {
		s.key = graph.AppendKey(s.key, v)
	}
	return s.Late.Put(s.key, record)
}

// known gives the group of the keys' values, nil if there is none yet.
func (s *GroupSink) known(values []graph.Value) *group {
	if s.recent != nil && slices.Equal(values, s.recentKeys) { // identical, so a long list need not be read
		return s.recent
	}
	s.recent, s.recentKeys = s.groups.get(values), append(s.recentKeys[:0], values...)
	return s.recent
}

// find gives the group of the keys' values, a new one for the first row f; nil
// when there is no memory for it.
func (s *GroupSink) find(place int64, values []graph.Value, f eval.Frame) (*group, error) {
	if g := s.known(values); g != nil {
		return g, nil
	}
	return s.create(place, values, f)
}

// create makes the group that known has just missed; nil when there is no memory for it.
func (s *GroupSink) create(place int64, values []graph.Value, f eval.Frame) (*group, error) {
	if s.Late != nil {
		return nil, nil
	}
	n := int64(len(s.groups.key)) + eval.FrameSize(f, s.last) + 208 + int64(96*len(s.P.Aggs))
	err := s.grow(n)
	switch {
	case err == nil && s.r.Outgrown(s.held+n) && len(s.Order) > 0:
		s.r.Shrink(n)
		s.Late = eval.NewOverflow(s.r, s.level)
		return nil, nil
	case err != nil && s.r.Spills(err, s.held):
		s.Late = eval.NewOverflow(s.r, s.level)
		return nil, nil
	case err != nil:
		return nil, err
	}
	s.held += n
	g, err := s.open(append(s.memory.frames.take(len(f), len(s.Order))[:0], f...))
	if err != nil {
		return nil, err
	}
	g.number, g.place, s.last = int64(len(s.Order)), place, g.f
	for i, k := range s.P.keys {
		g.f[s.P.Slots[k]] = values[i]
	}
	g.key = append(s.memory.keys.take(len(s.groups.key), len(s.Order))[:0], s.groups.key...)
	s.groups.put(g)
	s.Order, s.recent = append(s.Order, g), g
	return g, nil
}

// addValue hands one argument to the i-th aggregate of a group.
func (s *GroupSink) addValue(g *group, i int, a *eval.Aggregate, place int64, v graph.Value) error {
	if v.IsNull() {
		return nil
	}
	if a.Distinct {
		fresh, err := s.seen.Value(&g.seen[i], v, func(dst []byte) []byte { return ofAggregate(dst, g.number, i) }, func() []graph.Value {
			return []graph.Value{graph.Int(place), graph.Int(g.number), graph.Int(int64(i)), v}
		})
		if err != nil || !fresh {
			return err
		}
	}
	return s.add(g, i, v)
}

// ofAggregate begins the key of a value of a DISTINCT aggregate.
func ofAggregate(dst []byte, group int64, aggregate int) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(dst, uint64(group)), uint64(aggregate))
}

func (s *GroupSink) add(g *group, i int, v graph.Value) error {
	if s.P.Aggs[i].Keeps {
		n := eval.ValueSize(v) + eval.GrownBytes
		if err := s.grow(n); err != nil {
			return err
		}
		s.held, s.kept.held, g.kept = s.held+n, s.kept.held+n, g.kept+n
	}
	return g.accs[i].Add(v)
}

func (s *GroupSink) open(f eval.Frame) (*group, error) {
	g := &s.memory.groups.take(1, len(s.Order))[0]
	g.f, g.accs = f, s.memory.accs.take(len(s.P.Aggs), len(s.Order))
	for i, a := range s.P.Aggs {
		if a.Distinct && g.seen == nil {
			g.seen = make([]eval.DistinctSet, len(s.P.Aggs))
		}
		if a.Fold != nil {
			g.accs[i] = eval.Folding{Folder: a.Fold.Fold(&s.r.Context)}
			continue
		}
		if s.Parted {
			g.accs[i] = fn.NewPart(a.Name)
			continue
		}
		var p graph.Value
		if a.P != nil {
			var err error
			if p, err = a.P(s.r, f); err != nil {
				return nil, err
			}
		}
		g.accs[i] = fn.NewAccumulator(a.Name, p, s.r.Context.Version)
	}
	return g, nil
}

func (s *GroupSink) Done() error {
	s.Cols.Release()
	if len(s.Order) == 0 && len(s.P.keys) == 0 {
		empty := make(eval.Frame, s.r.Width)
		copy(empty, s.r.Base) // what a subquery imports is there though no row is
		g, err := s.open(empty)
		if err != nil {
			return err
		}
		s.Order = append(s.Order, g)
	}
	err := s.finish(func(_ int64, f eval.Frame) error { return s.next.Push(f) })
	if err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}

// finish gives the row of each group, in the order of their first rows.
func (s *GroupSink) finish(give func(place int64, f eval.Frame) error) error {
	key := func(dst []byte, record []graph.Value) []byte {
		return graph.AppendKey(ofAggregate(dst, record[1].AsInt(), int(record[2].AsInt())), record[3])
	}
	err := s.seen.Drain(key, func(record []graph.Value) error {
		return s.add(s.Order[record[1].AsInt()], int(record[2].AsInt()), record[3])
	})
	if err != nil {
		return err
	}
	isKey := make([]bool, len(s.P.Slots))
	for _, k := range s.P.keys {
		isKey[k] = true
	}
	row := func(g *group) error {
		if err := s.result(g, isKey); err != nil {
			return err
		}
		return give(g.place, g.f)
	}
	if s.kept.file != nil {
		if err := s.finishKept(row); err != nil {
			return err
		}
	} else {
		for _, g := range s.Order {
			if err := row(g); err != nil {
				return err
			}
		}
	}
	s.groups, s.memory, s.Order, s.last, s.recent = groupTable{}, groupMemory{}, nil, nil, nil
	s.r.Shrink(s.held)
	s.held = 0
	if s.Late == nil {
		return nil
	}
	f := make(eval.Frame, s.r.Width)
	return s.Late.Drain(s.part, func(record []graph.Value) error {
		return give(record[0].AsInt(), restored(f, s.P.live, record[1:]))
	})
}

// part groups rows that were put off.
func (s *GroupSink) part(next func() ([]graph.Value, error), give func([]graph.Value) error) error {
	inner := NewGroupSink(s.r, s.P, nil, nil)
	inner.level = s.level + 1
	keys, args := len(s.P.keys), len(s.P.Aggs)
	f := make(eval.Frame, s.r.Width)
	for {
		record, err := next()
		if err != nil {
			return err
		}
		if record == nil {
			break
		}
		if err := s.r.Alive(); err != nil {
			return err
		}
		restored(f, s.P.live, record[2+keys+args:])
		place, values := record[0].AsInt(), record[2:2+keys]
		g, err := inner.find(place, values, f)
		if err != nil {
			return err
		}
		if err := inner.take(g, place, record[1].AsInt(), values, record[2+keys:2+keys+args], f); err != nil {
			return err
		}
	}
	record := make([]graph.Value, 0, 1+len(s.P.live))
	return inner.finish(func(place int64, f eval.Frame) error {
		record = append(record[:0], graph.Int(place))
		for _, slot := range s.P.live {
			record = append(record, f[slot])
		}
		return give(record)
	})
}

// result fills in what is made of the aggregates of a group.
func (s *GroupSink) result(g *group, isKey []bool) error {
	if err := s.r.Alive(); err != nil {
		return err
	}
	for i, a := range s.P.Aggs {
		c, err := &s.r.Context, error(nil)
		if g.f[a.Slot], err = c.Interruptible(func() (graph.Value, error) { return eval.ResultOf(g.accs[i], c) }); err != nil {
			return err
		}
	}
	for i, v := range s.P.values {
		if isKey[i] {
			continue
		}
		x, err := v(s.r, g.f)
		if err != nil {
			return err
		}
		g.f[s.P.Slots[i]] = x
	}
	return nil
}
