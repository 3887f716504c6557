package exec

import (
	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// unwind makes a row of each element of a list.
func (c *compiler) unwind(u *ast.Unwind) stage {
	elements := c.ElementsOf(u.List)
	if _, ok := c.Scope.Slots[u.Variable.Value]; ok {
		c.Fail(u.Variable, "VariableAlreadyBound", "Variable `%s` already declared", u.Variable.Value)
	}
	slot := c.Bind(u.Variable.Value, eval.AnyVar)
	return func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink {
		s := &unwindSink{r: r, elements: elements, slot: slot, next: next}
		if to, ok := next.(eval.ChunkSink); ok && !r.Writes && r.Profile == nil {
			s.many = to
		}
		return s
	}
}

// unwindSink hands the elements of lists on, those of long ones in chunks.
type unwindSink struct {
	r        *eval.Run
	elements func(r *eval.Run, f eval.Frame) (eval.Elements, error)
	slot     int
	next     eval.Sink
	many     eval.ChunkSink // next, where it takes chunks; nil where it does not
	lane     [1]eval.Lane
	chunk    eval.Chunk
}

func (s *unwindSink) Push(f eval.Frame) error {
	l, err := s.elements(s.r, f)
	if err != nil {
		return err
	}
	if s.many == nil || l.N < eval.ChunkWorthwhile {
		for i := range l.N {
			f[s.slot] = l.At(i)
			if err := s.r.Alive(); err != nil { // nothing else may look while all rows are filtered out
				return err
			}
			if err := s.next.Push(f); err != nil {
				return err
			}
		}
		return nil
	}
	return l.Chunks(s.r, func(_ int64, values *graph.Column) error {
		s.lane[0] = eval.Lane{Slot: s.slot, Values: values}
		s.chunk = eval.Chunk{F: f, N: values.Len(), Lanes: s.lane[:]}
		return s.many.PushChunk(&s.chunk)
	})
}

func (s *unwindSink) Done() error { return s.next.Done() }
