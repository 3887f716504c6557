package exec

import (
	"context"
	"slices"
	"strings"
)

// Operator is one operator of a plan, by Neo4j's names, with its children.
type Operator struct {
	Name      string
	Details   string
	Order     string // of its rows, "" when they come in none
	Estimated float64
	Rows      int64 // of a profiled run
	Hits      int64 // of a profiled run: records asked of the store, about
	Children  []*Operator
}

// opProfile is what a profiled run counted at one step.
type opProfile struct {
	rows, calls int64
	visited     int64 // entities that it looked at, where it tells
	nested      int64 // hits of the patterns and subqueries in its expressions
}

func (p opProfile) hits() int64 { return p.calls + max(p.rows, p.visited) + p.nested }

// charge counts entities that the operator at work has looked at.
func (r *run) charge(n int) {
	switch {
	case r.working == nil:
	case r.within > 0:
		r.working.nested += int64(n)
	default:
		r.working.visited += int64(n)
	}
}

// charging counts all nodes with the labels for each row of a step that the store answers by a scan.
func (r *run) charging(labels []string, step push) push {
	if r.profile == nil {
		return step
	}
	return func(f frame) error {
		if label, ok := r.rarest(labels); ok {
			r.charge(int(r.graph.EstimateNodes(label)))
		}
		return step(f)
	}
}

// work calls do with p as the operator at work. Within an expression, that stays the one that has the expression.
func (r *run) work(p *opProfile, do func() error) error {
	if r.within > 0 {
		r.charge(1)
		return do()
	}
	defer func(outer *opProfile) { r.working = outer }(r.working)
	r.working = p
	return do()
}

func (r *run) profiled(key any) *opProfile {
	p := r.profile[key]
	if p == nil {
		p = &opProfile{}
		r.profile[key] = p
	}
	return p
}

// produced counts the rows that o makes, when the run is profiled.
func (r *run) produced(o *op, next push) push {
	if r.profile == nil {
		return next
	}
	p := r.profiled(o)
	return func(f frame) error {
		p.rows += r.weight
		return next(f)
	}
}

// counted counts how often o is asked, when the run is profiled.
func (r *run) counted(o *op, step push) push {
	if r.profile == nil {
		return step
	}
	p := r.profiled(o)
	return func(f frame) error {
		p.calls++
		return r.work(p, func() error { return step(f) })
	}
}

// watched counts the rows of a stage, when the run is profiled.
func (r *run) watched(o *operator, next sink) sink {
	if r.profile == nil {
		return next
	}
	return &watchSink{r: r, p: r.profiled(o), next: next}
}

// entered makes a stage the operator at work while it takes rows, when the run is profiled.
func (r *run) entered(o *operator, stage sink) sink {
	if r.profile == nil {
		return stage
	}
	return &enteredSink{r: r, p: r.profiled(o), next: stage}
}

type enteredSink watchSink

func (s *enteredSink) push(f frame) error {
	return s.r.work(s.p, func() error { return s.next.push(f) })
}
func (s *enteredSink) done() error { return s.r.work(s.p, s.next.done) }

type watchSink struct {
	r    *run
	p    *opProfile
	next sink
}

func (s *watchSink) push(f frame) error {
	s.p.rows += s.r.weight
	return s.next.push(f)
}

func (s *watchSink) done() error { return s.next.done() }

// Explain gives the plan for the graph of env without running it.
func (p *Plan) Explain(ctx context.Context, env Environment) *Operator {
	r := newRun(ctx, &env)
	r.writes, r.width = p.Writes, p.width
	return p.operators(r)
}

// Profile gives the plan with what the run has counted so far. The run must
// have been started with Profiled.
func (res *Result) Profile() *Operator { return res.plan.operators(res.run) }

// Profiled makes a run that has not begun count what its operators do.
func (res *Result) Profiled() { res.run.profile = map[any]*opProfile{} }

func (p *Plan) operators(r *run) *Operator {
	root := p.query.operators(r)
	if !p.query.returns {
		root = &Operator{Name: "EmptyResult", Children: children(root)}
	}
	return &Operator{Name: "ProduceResults", Details: strings.Join(p.Columns, ", "), Order: root.Order, Estimated: root.Estimated, Rows: root.Rows, Children: []*Operator{root}}
}

func children(o *Operator) []*Operator {
	if o == nil {
		return nil
	}
	return []*Operator{o}
}

func (q *queryPlan) operators(r *run) *Operator {
	var root *Operator
	for i, ch := range q.chains {
		o := ch.operators(r)
		if i == 0 {
			root = o
			continue
		}
		root = &Operator{Name: "Union", Estimated: root.Estimated + o.Estimated, Rows: root.Rows + o.Rows, Children: []*Operator{root, o}}
	}
	if q.distinct {
		root = &Operator{Name: "Distinct", Details: strings.Join(q.columns, ", "), Estimated: root.Estimated, Rows: root.Rows, Children: children(root)}
	}
	if q.next != nil {
		next := q.next.operators(r)
		root = &Operator{Name: "Apply", Details: "NEXT", Estimated: next.Estimated, Rows: next.Rows, Children: []*Operator{root, next}}
	}
	return root
}

func (ch *chain) operators(r *run) *Operator {
	at := &Operator{Name: "Argument", Estimated: 1, Rows: 1}
	leaf, order := true, ""
	on := func(name, details string, estimated float64, p opProfile) {
		o := &Operator{Name: name, Details: details, Order: order, Estimated: estimated, Rows: p.rows, Hits: p.hits()}
		if !leaf {
			o.Children = children(at)
		}
		at, leaf = o, false
	}
	counted := func(key any) opProfile { return r.profileOf(key) }
	for i := range ch.stages {
		st := &ch.stages[i]
		p := counted(st)
		switch {
		case st.pattern != nil:
			pl := st.pattern.plan(r)
			if s := pl.ordered; s != nil && s.holds(r) {
				order = s.wish.property
			} else if joins(pl.ops) {
				order = ""
			}
			r.solving(pl.ops, func(o *op, side *Operator) {
				on(o.name, o.details, o.rows, counted(o))
				if side != nil {
					at.Children = append(at.Children, side)
				}
			})
			if st.name != "" {
				on(st.name, st.details, at.Estimated, p)
			}
		case st.proj != nil:
			inOrder := st.proj.groupsInOrder(r)
			if st.proj.groups && !inOrder {
				order = ""
			}
			st.proj.operators(st.proj.arrivesSorted(r), func(name, details string, estimated float64) {
				if name == "EagerAggregation" && inOrder {
					name = "OrderedAggregation"
				}
				if sorting[name] {
					order = st.proj.orderText
				}
				on(name, details, estimated, p)
				p.nested = 0
			}, &at)
		case st.remote != nil:
			on(st.name, st.remote.describe(r), at.Estimated, p)
		case st.sub != nil:
			o := &Operator{Name: st.name, Order: order, Estimated: at.Estimated, Rows: p.rows, Children: []*Operator{at, st.sub.operators(r)}}
			at, leaf = o, false
		default:
			on(st.name, st.details, at.Estimated, p)
		}
	}
	return at
}

func (r *run) profileOf(key any) (out opProfile) {
	if p := r.profile[key]; p != nil {
		out = *p
	}
	if o, ok := key.(*op); ok && o.reversal != nil {
		for i := range o.reversal.ops {
			out.nested += r.profileOf(&o.reversal.ops[i]).hits()
		}
	}
	return out
}

// solving hands on the steps of a pattern, each with the side of a join.
func (r *run) solving(ops []op, on func(o *op, side *Operator)) {
	for i := range ops {
		var side *Operator
		if j := ops[i].side; j != nil {
			r.solving(j.side, func(o *op, other *Operator) {
				p := r.profileOf(o)
				next := &Operator{Name: o.name, Details: o.details, Estimated: o.rows, Rows: p.rows, Hits: p.hits(), Children: children(side)}
				if side = next; other != nil {
					next.Children = append(next.Children, other)
				}
			})
		}
		if ops[i].name != "Argument" {
			on(&ops[i], side)
		}
	}
}

// computes tells whether a projection does more than to pass variables on under
// their names.
func (p *projection) computes() bool {
	for i, name := range p.names {
		if !p.passes[i] || p.before.slots[name] != p.slots[i] {
			return true
		}
	}
	return slices.ContainsFunc(p.order, func(k sortKey) bool { return k.item < 0 })
}

// sorting are the operators that give rows an order.
var sorting = map[string]bool{"Sort": true, "Top": true, "PartialTop": true}

// operators names the parts of a projection, first to last.
func (p *projection) operators(sorted bool, on func(name, details string, estimated float64), at **Operator) {
	rows := (*at).Estimated
	names := strings.Join(p.names, ", ")
	switch {
	case p.groups && len(p.keys) > 0:
		rows = max(1, rows/4)
		on("EagerAggregation", names, rows)
	case p.groups:
		rows = 1
		on("EagerAggregation", names, rows)
	case p.distinct:
		on("Distinct", names, rows)
	case p.computes():
		on("Projection", names, rows)
	}
	if p.groups && p.distinct {
		on("Distinct", names, rows)
	}
	switch {
	case sorted && len(p.order) > 1:
		on("PartialTop", names, min(rows, 10))
	case sorted:
	case len(p.order) > 0 && p.limit != nil:
		on("Top", names, min(rows, 10))
	case len(p.order) > 0:
		on("Sort", names, rows)
	}
	if p.skip != nil {
		on("Skip", "", rows)
	}
	if p.limit != nil && (sorted && len(p.order) == 1 || len(p.order) == 0) {
		on("Limit", "", min(rows, 10))
	}
	if p.where != nil {
		on("Filter", "", rows/2)
	}
}
