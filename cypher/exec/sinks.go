package exec

import "graticule/cypher/internal/eval"

type dropSink struct{ next eval.Sink }

func (dropSink) Push(eval.Frame) error { return nil }
func (s dropSink) Done() error         { return s.next.Done() }

// eager keeps all rows until the last one has come, so that what follows does
// not change what is still being read.
func eager(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
	return &eagerSink{rows: eval.RowBuffer{R: r}, next: next, enough: enough}
}

type eagerSink struct {
	rows   eval.RowBuffer
	next   eval.Sink
	enough *eval.Enough
}

func (s *eagerSink) Push(f eval.Frame) error { return s.rows.Add(f) }

func (s *eagerSink) Done() error {
	err := s.rows.Each(s.next.Push)
	s.rows.Close()
	if err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}

// rowwise makes a stage of an action on each row.
func rowwise(act func(r *eval.Run, f eval.Frame) error) stage {
	return func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink {
		return &rowSink{r: r, act: act, next: next}
	}
}

type rowSink struct {
	r    *eval.Run
	act  func(r *eval.Run, f eval.Frame) error
	next eval.Sink
}

func (s *rowSink) Push(f eval.Frame) error {
	if err := s.act(s.r, f); err != nil {
		return err
	}
	if err := s.r.Alive(); err != nil {
		return err
	}
	return s.next.Push(f)
}

func (s *rowSink) Done() error { return s.next.Done() }

// flat makes a stage of a function that calls emit for each row it makes of one.
func flat(f func(r *eval.Run, f eval.Frame, emit func() error) error) stage {
	return func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink { return &flatSink{r: r, f: f, next: next} }
}

type flatSink struct {
	r    *eval.Run
	f    func(r *eval.Run, f eval.Frame, emit func() error) error
	next eval.Sink
}

func (s *flatSink) Push(f eval.Frame) error {
	return s.f(s.r, f, func() error { return s.next.Push(f) })
}

func (s *flatSink) Done() error { return s.next.Done() }
