package project

import "graticule/cypher/internal/eval"

type FilterSink struct {
	R      *eval.Run
	Test   eval.Expr
	Vector eval.Vector // test for chunks
	sift   eval.Take
	Next   eval.Sink
}

func (s *FilterSink) Push(f eval.Frame) error {
	v, err := s.Test(s.R, f)
	if err != nil || !v.IsTrue() {
		return err
	}
	return s.Next.Push(f)
}

func (s *FilterSink) Done() error { return s.Next.Done() }

type limitSink struct {
	r           *eval.Run
	skip, limit eval.Expr
	next        eval.Sink
	enough      *eval.Enough
	lazy        bool
	begun       bool
	toSkip      int64
	left        int64 // < 0: no limit
}

func (s *limitSink) begin(f eval.Frame) (err error) {
	s.begun, s.left = true, -1
	if s.skip != nil {
		if s.toSkip, err = s.r.Count("SKIP", s.skip, f); err != nil {
			return err
		}
	}
	if s.limit != nil {
		s.left, err = s.r.Count("LIMIT", s.limit, f)
	}
	return err
}

func (s *limitSink) Push(f eval.Frame) error {
	if !s.begun {
		if err := s.begin(f); err != nil {
			return err
		}
	}
	if s.toSkip > 0 {
		s.toSkip--
		return nil
	}
	if s.left == 0 {
		if s.lazy {
			return s.enough
		}
		return nil
	}
	if s.left > 0 {
		s.left--
	}
	if err := s.next.Push(f); err != nil {
		return err
	}
	if s.left == 0 && s.lazy {
		return s.enough
	}
	return nil
}

func (s *limitSink) Done() error {
	if !s.begun { // wrong values fail even without rows
		if err := s.begin(make(eval.Frame, s.r.Width)); err != nil {
			return err
		}
	}
	return s.next.Done()
}
