package exec

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
)

// Linking operators takes a good part of a short read. So a plan that only seeks, expands, filters and projects keeps the
// executions that have ended well, with their operators, and later runs take them over.

// linked are the operators that an execution keeps for its plan.
type linked struct {
	standing
	matches []*matchSink
}

// keepsNothing tells whether the stages of a query hold no rows, and their patterns may be reusable.
func (q *queryPlan) keepsNothing() bool {
	return q.next == nil && len(q.chains) == 1 && !slices.ContainsFunc(q.chains[0].stages, func(st operator) bool {
		return !st.rowWise && (st.pattern == nil || st.pattern.Counting || len(st.pattern.Lists) > 0)
	})
}

// relink returns the first sink of the chain. It links that again only if a pattern has another plan now.
func (e *execution) relink(ch *chain, last eval.Sink, enough *eval.Enough) eval.Sink {
	if e.linked == nil || slices.ContainsFunc(e.linked.matches, func(s *matchSink) bool { return &s.p.Plan(s.r).Ops[0] != &s.ops[0] }) {
		e.linked = &linked{}
		e.linked.first = ch.build(&e.run, e.linked, enough)
	}
	e.linked.to = last
	return e.linked.first
}

// recycle keeps an execution that has given all its rows for a later run, if its operators allow. It tells whether it did.
func (p *Plan) recycle(e *execution) bool {
	if e.linked == nil || slices.ContainsFunc(e.linked.matches, func(s *matchSink) bool { return !match.Reusable(s.ops) }) {
		return false
	}
	e.linked.to = nil
	*e = execution{linked: e.linked, run: eval.Run{Number: e.run.Number + 1}}
	p.idle.Put(e)
	return true
}
