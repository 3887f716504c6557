package project

import (
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// distinctSink hands on the first of the rows with equal values in its slots.
type distinctSink struct {
	slots  []int
	live   []int // slots that are read later
	seen   eval.Dedup
	place  int64
	next   eval.Sink
	enough *eval.Enough
}

func (s *distinctSink) Push(f eval.Frame) error {
	s.place++
	late := func() []graph.Value {
		record := make([]graph.Value, 0, 1+len(s.slots)+len(s.live))
		record = append(record, graph.Int(s.place))
		for _, slot := range s.slots {
			record = append(record, f[slot])
		}
		for _, slot := range s.live {
			record = append(record, f[slot])
		}
		return record
	}
	var fresh bool
	var err error
	if len(s.slots) == 1 {
		fresh, err = s.seen.Value(&s.seen.Set, f[s.slots[0]], nil, late)
	} else {
		key := s.seen.Key[:0]
		for _, slot := range s.slots {
			key = graph.AppendKey(key, f[slot])
		}
		s.seen.Key = key
		fresh, err = s.seen.Keyed(key, late)
	}
	if err != nil || !fresh {
		return err
	}
	return s.next.Push(f)
}

func (s *distinctSink) Done() error {
	f := make(eval.Frame, s.seen.R.Width)
	err := s.seen.Drain(func(dst []byte, record []graph.Value) []byte {
		for _, v := range record[1 : 1+len(s.slots)] {
			dst = graph.AppendKey(dst, v)
		}
		return dst
	}, func(record []graph.Value) error {
		return s.next.Push(restored(f, s.live, record[1+len(s.slots):]))
	})
	if err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}
