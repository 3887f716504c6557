package eval

// OpProfile is what a profiled run counted at one step.
type OpProfile struct {
	Rows, Calls int64
	visited     int64 // entities that it looked at, where it tells
	Nested      int64 // hits of the patterns and subqueries in its expressions
}

func (p OpProfile) Hits() int64 { return p.Calls + max(p.Rows, p.visited) + p.Nested }

func (r *Run) Profiled(key any) *OpProfile {
	p := r.Profile[key]
	if p == nil {
		p = &OpProfile{}
		r.Profile[key] = p
	}
	return p
}

// Charge counts entities that the operator at work has looked at.
func (r *Run) Charge(n int) {
	switch {
	case r.working == nil:
	case r.Within > 0:
		r.working.Nested += int64(n)
	default:
		r.working.visited += int64(n)
	}
}

// Work calls do with p as the operator at work. Within an expression, that stays the one that has the expression.
func (r *Run) Work(p *OpProfile, do func() error) error {
	if r.Within > 0 {
		r.Charge(1)
		return do()
	}
	defer func(outer *OpProfile) { r.working = outer }(r.working)
	r.working = p
	return do()
}
