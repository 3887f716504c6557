package exec

import (
	"context"
	"strings"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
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

// watchedSink counts the rows of a stage, when the run is profiled.
func watchedSink(r *eval.Run, o *operator, next eval.Sink) eval.Sink {
	if r.Profile == nil {
		return next
	}
	return &watchSink{r: r, p: r.Profiled(o), next: next}
}

// enteredBy makes a stage the operator at work while it takes rows, when the run is profiled.
func enteredBy(r *eval.Run, o *operator, stage eval.Sink) eval.Sink {
	if r.Profile == nil {
		return stage
	}
	return &enteredSink{r: r, p: r.Profiled(o), next: stage}
}

type enteredSink watchSink

func (s *enteredSink) Push(f eval.Frame) error {
	return s.r.Work(s.p, func() error { return s.next.Push(f) })
}
func (s *enteredSink) Done() error { return s.r.Work(s.p, s.next.Done) }

type watchSink struct {
	r    *eval.Run
	p    *eval.OpProfile
	next eval.Sink
}

func (s *watchSink) Push(f eval.Frame) error {
	s.p.Rows += s.r.Weight
	return s.next.Push(f)
}

func (s *watchSink) Done() error { return s.next.Done() }

// Explain gives the plan for the graph of env without running it.
func (p *Plan) Explain(ctx context.Context, env Environment) *Operator {
	r := newRun(ctx, &env)
	r.Writes, r.Width = p.Writes, p.width
	return p.operators(r)
}

// Profile gives the plan with what the run has counted so far. The run must
// have been started with Profiled.
func (res *Result) Profile() *Operator { return res.plan.operators(res.run) }

// Profiled makes a run that has not begun count what its operators do.
func (res *Result) Profiled() { res.run.Profile = map[any]*eval.OpProfile{} }

func (p *Plan) operators(r *eval.Run) *Operator {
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

func (q *queryPlan) operators(r *eval.Run) *Operator {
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

func (ch *chain) operators(r *eval.Run) *Operator {
	at := &Operator{Name: "Argument", Estimated: 1, Rows: 1}
	leaf, order := true, ""
	on := func(name, details string, estimated float64, p eval.OpProfile) {
		o := &Operator{Name: name, Details: details, Order: order, Estimated: estimated, Rows: p.Rows, Hits: p.Hits()}
		if !leaf {
			o.Children = children(at)
		}
		at, leaf = o, false
	}
	counted := func(key any) eval.OpProfile { return match.ProfileOf(r, key) }
	for i := range ch.stages {
		st := &ch.stages[i]
		p := counted(st)
		switch {
		case st.pattern != nil:
			pl := st.pattern.Plan(r)
			if s := pl.Ordered; s != nil && s.Holds(r) {
				order = s.Wish.Property
			} else if match.Joins(pl.Ops) {
				order = ""
			}
			solving(r, pl.Ops, func(o *match.Op, side *Operator) {
				on(o.Name, o.Details, o.Rows, counted(o))
				if side != nil {
					at.Children = append(at.Children, side)
				}
			})
			if st.name != "" {
				on(st.name, st.details, at.Estimated, p)
			}
		case st.proj != nil:
			inOrder := st.proj.GroupsInOrder(r)
			if st.proj.Groups && !inOrder {
				order = ""
			}
			st.proj.Operators(st.proj.ArrivesSorted(r), at.Estimated, func(name, details string, estimated float64) {
				if name == "EagerAggregation" && inOrder {
					name = "OrderedAggregation"
				}
				if sorting[name] {
					order = st.proj.OrderText
				}
				on(name, details, estimated, p)
				p.Nested = 0
			})
		case st.remote != nil:
			on(st.name, st.remote.describe(r), at.Estimated, p)
		case st.sub != nil:
			o := &Operator{Name: st.name, Order: order, Estimated: at.Estimated, Rows: p.Rows, Children: []*Operator{at, st.sub.operators(r)}}
			at, leaf = o, false
		default:
			on(st.name, st.details, at.Estimated, p)
		}
	}
	return at
}

// solving hands on the steps of a pattern, each with the side of a join.
func solving(r *eval.Run, ops []match.Op, on func(o *match.Op, side *Operator)) {
	for i := range ops {
		var side *Operator
		if j := ops[i].Side; j != nil {
			solving(r, j.Side, func(o *match.Op, other *Operator) {
				p := match.ProfileOf(r, o)
				next := &Operator{Name: o.Name, Details: o.Details, Estimated: o.Rows, Rows: p.Rows, Hits: p.Hits(), Children: children(side)}
				if side = next; other != nil {
					next.Children = append(next.Children, other)
				}
			})
		}
		if ops[i].Name != "Argument" {
			on(&ops[i], side)
		}
	}
}

// sorting are the operators that give rows an order.
var sorting = map[string]bool{"Sort": true, "Top": true, "PartialTop": true}
