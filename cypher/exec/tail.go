package exec

import "graticule/graph"

// TailRetrier is implemented by a Host that can retry a tail: the updating clauses after the last clause that commits
// transactions of its own. The whole statement cannot run again, because those commits stay.
type TailRetrier interface {
	// BeginTail returns what to call after each attempt, with its error and before any of its rows is sent. If the
	// attempt cannot commit, retry discards its writes and returns true; Renew then begins the next one.
	BeginTail() (retry func(err error) bool)
}

// heldRows keeps the output of an attempt.
type heldRows struct{ rowBuffer }

func (h *heldRows) push(f frame) error { return h.add(f) }
func (h *heldRows) done() error        { return nil }

// runTail runs what follows until the host accepts an attempt, and passes on only that attempt's rows.
func (s *renewed) runTail(host TailRetrier) error {
	r := s.rows.r
	out := &heldRows{rowBuffer{r: r}}
	defer out.close()
	defer s.rows.close()
	counters, warnings, retry := r.counters, r.warnings, host.BeginTail()
	err := s.attemptTail(out)
	for retry(err) {
		out.close()
		r.counters, r.warnings = counters, warnings
		r.standing, r.arrivals, r.limits = nil, nil, nil
		r.labelWords, r.keyList = nil, graph.Null // new names may get other ids
		err = s.attemptTail(out)
	}
	if sent := out.each(s.last.push); err == nil && sent != error(s.enough) {
		err = sent
	}
	if err != nil {
		return err
	}
	return s.last.done()
}

func (s *renewed) attemptTail(out sink) error {
	if err := s.renew(out); err != nil {
		return err
	}
	var row frame // operators write into their input, which the next attempt needs unchanged
	err := s.rows.each(func(f frame) error {
		row = append(row[:0], f...)
		return s.next.push(row)
	})
	if err != nil && err != error(s.enough) {
		return err
	}
	return s.next.done()
}

// runAfterBatches is runFrom for a query with IN TRANSACTIONS before NEXT: what follows sees their commits.
func (q *queryPlan) runAfterBatches(r *run, feed func(push func(frame) error) error, emit func(frame) error) error {
	s := &renewed{
		eagerSink: eagerSink{rows: rowBuffer{r: r}, enough: &errEnough{}}, last: callbackSink(emit), tail: q.nextUpdates,
		rest: func(last sink) sink { return &querySink{heldRows{rowBuffer{r: r}}, q.next, last} },
	}
	if err := q.feedNext(r, feed, s.push); err != nil {
		return err
	}
	return s.done()
}

// querySink runs a query over all of its input.
type querySink struct {
	heldRows
	query *queryPlan
	next  sink
}

func (s *querySink) done() error {
	defer s.close()
	if err := s.query.runFrom(s.r, s.each, s.next.push); err != nil {
		return err
	}
	return s.next.done()
}
