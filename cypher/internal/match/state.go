package match

import "graticule/cypher/internal/eval"

// State is what the patterns of a statement keep for one run.
type State struct {
	compared  map[*inputJoin]*int
	instances []*instance
	plans     map[*Pattern]*planned // of patterns whose rows are to come in order
	listSizes map[int]int           // of the lists of IN that were measured, by their numbers
	arrivals  map[*OrderWish]*Arrival
	coverages map[any]*coverage
	joins     *[]*LateJoin // of the pattern being built
	Late      *[]*LateJoin // where the next pattern built leaves its joins, for whoever has it built; nil: it settles them itself
	limits    map[*selection]*lengthLimit
}

// StateOf returns the state of a run.
func StateOf(r *eval.Run) *State { return r.Patterns.(*State) }

// charging counts all nodes with the labels for each row of a step that the store answers by a scan.
func charging(r *eval.Run, labels []string, step eval.Push) eval.Push {
	if r.Profile == nil {
		return step
	}
	return func(f eval.Frame) error {
		if label, ok := r.Rarest(labels); ok {
			r.Charge(int(r.Graph.EstimateNodes(label)))
		}
		return step(f)
	}
}

// countingRows counts the rows that o makes, when the run is profiled.
func countingRows(r *eval.Run, o *Op, next eval.Push) eval.Push {
	if r.Profile == nil {
		return next
	}
	p := r.Profiled(o)
	return func(f eval.Frame) error {
		p.Rows += r.Weight
		return next(f)
	}
}

// countingCalls counts how often o is asked, when the run is profiled.
func countingCalls(r *eval.Run, o *Op, step eval.Push) eval.Push {
	if r.Profile == nil {
		return step
	}
	p := r.Profiled(o)
	return func(f eval.Frame) error {
		p.Calls++
		return r.Work(p, func() error { return step(f) })
	}
}

func ProfileOf(r *eval.Run, key any) (out eval.OpProfile) {
	if p := r.Profile[key]; p != nil {
		out = *p
	}
	if o, ok := key.(*Op); ok && o.reversal != nil {
		for i := range o.reversal.ops {
			out.Nested += ProfileOf(r, &o.reversal.ops[i]).Hits()
		}
	}
	return out
}

// ForgetPlans drops the steps and tables that were made for a graph that was replaced.
func ForgetPlans(r *eval.Run) {
	StateOf(r).instances, StateOf(r).plans, StateOf(r).arrivals, StateOf(r).limits = nil, nil, nil, nil
}
