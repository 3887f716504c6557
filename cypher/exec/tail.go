package exec

import "graticule/cypher/internal/eval"

// TailRetrier is implemented by a Host that can retry a tail: the updating clauses after the last clause that commits
// transactions of its own. The whole statement cannot run again, because those commits stay.
type TailRetrier interface {
	// BeginTail returns what to call after each attempt, with its error and before any of its rows is sent. If the
	// attempt cannot commit, retry discards its writes and returns true; Renew then begins the next one.
	BeginTail() (retry func(err error) bool)
}

// heldRows keeps the output of an attempt.
type heldRows struct{ eval.RowBuffer }

func (h *heldRows) Push(f eval.Frame) error { return h.Add(f) }
func (h *heldRows) Done() error             { return nil }

// runTail runs what follows until the host accepts an attempt, and passes on only that attempt's rows.
func (s *renewed) runTail(host TailRetrier) error {
	r := s.rows.R
	out := &heldRows{eval.RowBuffer{R: r}}
	defer out.Close()
	defer s.rows.Close()
	counters, warnings, retry := executionOf(r).counters, executionOf(r).warnings, host.BeginTail()
	err := s.attemptTail(out)
	for retry(err) {
		out.Close()
		executionOf(r).counters, executionOf(r).warnings = counters, warnings
		err = s.attemptTail(out)
	}
	if sent := out.Each(s.last.Push); err == nil && sent != error(s.enough) {
		err = sent
	}
	if err != nil {
		return err
	}
	return s.last.Done()
}

func (s *renewed) attemptTail(out eval.Sink) error {
	if err := s.renew(out); err != nil {
		return err
	}
	var row eval.Frame // operators write into their input, which the next attempt needs unchanged
	err := s.rows.Each(func(f eval.Frame) error {
		row = append(row[:0], f...)
		return s.next.Push(row)
	})
	if err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}

// runAfterBatches is runFrom for a query with IN TRANSACTIONS before NEXT: what follows sees their commits.
func (q *queryPlan) runAfterBatches(r *eval.Run, feed func(push func(eval.Frame) error) error, emit func(eval.Frame) error) error {
	s := &renewed{
		eagerSink: eagerSink{rows: eval.RowBuffer{R: r}, enough: &eval.Enough{}}, last: callbackSink(emit), tail: q.nextUpdates,
		rest: func(last eval.Sink) eval.Sink { return &querySink{heldRows{eval.RowBuffer{R: r}}, q.next, last} },
	}
	if err := q.feedNext(r, feed, s.Push); err != nil {
		return err
	}
	return s.Done()
}

// querySink runs a query over all of its input.
type querySink struct {
	heldRows
	query *queryPlan
	next  eval.Sink
}

func (s *querySink) Done() error {
	defer s.Close()
	if err := s.query.runFrom(s.R, s.Each, s.next.Push); err != nil {
		return err
	}
	return s.next.Done()
}
