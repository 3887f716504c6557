package fn

import (
	"math"

	"graticule/graph"
)

// AddTimes adds a value n times to the accumulator of count, sum, avg, min or max. For numbers it takes one step.
func (c *Context) AddTimes(a Accumulator, v graph.Value, n int64) error {
	switch a := a.(type) {
	case Counter:
		a.AddCount(n)
		return nil
	case *sum:
		if a.part && (v.Kind() != graph.KindInt || !a.exact(math.Abs(v.Number())*float64(n-1))) {
			return ErrInexact
		}
		if err := a.Add(v); err != nil {
			return err
		}
		if v.IsNumber() {
			a.repeat(v, n-1)
			return nil
		}
		_, err := c.Interruptible(func() (_ graph.Value, err error) {
			for ; n > 1 && err == nil; n-- {
				c.Work(1)
				err = a.Add(v)
			}
			return graph.Null, err
		})
		return err
	}
	return a.Add(v)
}

// repeat adds the number that was added last n times more.
func (s *sum) repeat(v graph.Value, n int64) {
	x := v.Number()
	s.n += n
	s.float += x * float64(n)
	if s.floats && !math.IsInf(s.running, 0) {
		s.running += (x - s.running) * (float64(n) / float64(s.n))
	}
	total, err := Multiply(v, graph.Int(n))
	if err == nil {
		total, err = sumOf(s.total, total)
	}
	if err != nil { // an integer overflow goes on as a FLOAT, as in Add
		total = graph.Float(s.total.Number() + x*float64(n))
	}
	s.total = total
}
