package exec

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/cypher/internal/project"
	"graticule/graph"
	"graticule/status"
)

// stage builds one operator of a chain for a run.
type stage func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink

// chain is a compiled single query: stages in order, the last of which hands
// its rows to the consumer.
type chain struct {
	stages      []operator
	columns     []string
	slots       []int
	returns     bool
	conditional bool        // it is WHEN … THEN, which keeps rows that it returns nothing of
	limits      []eval.Expr // LIMITs that nothing before writes for: one of 0 spares all work
	stateful    bool        // a stage of it keeps rows, or anything else, until all have come
	reusable    bool        // it is a whole statement whose operators may serve many runs
}

// standing is a chain without state that was built once for all its runs.
type standing struct {
	first eval.Sink
	to    eval.Sink // what takes the rows of the run at hand
}

func (s *standing) Push(f eval.Frame) error { return s.to.Push(f) }
func (s *standing) Done() error             { return s.to.Done() }

// begin gives the sinks of the chain for one more run: those of the run before it
// where they keep nothing, which subqueries of many rows would build for each.
func (ch *chain) begin(r *eval.Run, last eval.Sink, enough *eval.Enough) eval.Sink {
	if ch.reusable && r.Profile == nil && !r.Writes {
		return executionOf(r).relink(ch, last, enough)
	}
	if ch.stateful || r.Profile != nil {
		return ch.build(r, last, enough)
	}
	s := executionOf(r).kept.chains[ch]
	if s == nil {
		s = &standing{}
		s.first = ch.build(r, s, enough)
		put(&executionOf(r).kept.chains, ch, s)
	}
	s.to = last
	return s.first
}

func (ch *chain) build(r *eval.Run, last eval.Sink, enough *eval.Enough) eval.Sink {
	first := ch.buildFrom(0, r, last, enough)
	if len(ch.limits) > 0 {
		return &spareSink{Sink: first, r: r, limits: ch.limits, enough: enough}
	}
	return first
}

// spareSink takes no row when a LIMIT behind it takes none.
type spareSink struct {
	eval.Sink
	r      *eval.Run
	limits []eval.Expr
	enough *eval.Enough
}

func (s *spareSink) Push(f eval.Frame) error {
	for _, limit := range s.limits {
		if v, err := limit(s.r, f); err == nil && v.Kind() == graph.KindInt && v.AsInt() == 0 {
			return s.enough
		}
	}
	return s.Sink.Push(f)
}

func (ch *chain) buildFrom(i int, r *eval.Run, last eval.Sink, enough *eval.Enough) eval.Sink {
	if i == len(ch.stages) {
		return last
	}
	st := &ch.stages[i]
	if st.renews {
		rest := func(last eval.Sink) eval.Sink { return watchedSink(r, st, ch.buildFrom(i+1, r, last, enough)) }
		executionOf(r).waiting = &renewed{eagerSink: eagerSink{rows: eval.RowBuffer{R: r}, enough: enough}, rest: rest, last: last, tail: st.tail}
		return executionOf(r).waiting
	}
	return enteredBy(r, st, st.build(r, watchedSink(r, st, ch.buildFrom(i+1, r, last, enough)), enough))
}

// operator is one stage with what a plan says of it.
type operator struct {
	name    string // as Neo4j names it; "" for a projection, which names its parts itself
	details string
	build   stage
	pattern *match.Pattern // of a MATCH
	proj    *project.Projection
	sub     *queryPlan // of a subquery
	remote  *remote    // of a fragment
	rowWise bool       // it filters or projects, and keeps nothing
	renews  bool       // what follows sees another graph; build is not used
	tail    bool       // with renews: what follows can be retried
}

// add appends a stage made from a clause.
func (c *compiler) add(ch *chain, name string, cl ast.Node, st stage) *operator {
	ch.stateful = true
	ch.stages = append(ch.stages, operator{name: name, details: cl.At().Text(c.Source), build: st})
	return &ch.stages[len(ch.stages)-1]
}

// project appends the stage of a projection.
func (c *compiler) project(ch *chain, p *project.Projection, op *logical.Project) {
	lazy := !op.Drains
	if p.Limit != nil && lazy {
		ch.limits = append(ch.limits, p.Limit)
	}
	stateful := ch.stateful || !op.RowWise() || p.Groups
	st := c.add(ch, "", op, func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		return p.Stages(r, next, enough, lazy)
	})
	if st.proj, st.rowWise, ch.stateful = p, op.RowWise() && !p.Groups, stateful; op.Returns {
		ch.columns, ch.slots, ch.returns = p.Names[:p.Visible], p.Slots[:p.Visible], true
	}
}

// pipeline compiles the operators of a pipeline, one stage for each.
func (c *compiler) pipeline(p *logical.Pipeline) *chain {
	c.checkReturnIsLast(p.Syntax.Clauses)
	ch := &chain{}
	var patterns []*match.Pattern
	var ordered project.OrderedFrom
	single, everyRow := !p.Fed, !p.Fed // at most one row comes this far; each row that entered does
	var scopes []logical.Scope
	if c.Writes { // which it is not within a subquery expression: that belongs to the operator around it
		scopes = c.Plan.Scopes(p)
		defer func(outer bool) { c.Constant = outer }(c.Constant)
	}
	for i, op := range p.Operators {
		if c.Writes {
			c.Constant = !c.written.Changes(c.Plan.EffectsOf(op, scopes[i], scopes[i+1]).Reads)
		}
		started := c.cutting.started()
		switch op := op.(type) {
		case *logical.Match:
			found := c.match(ch, op, !p.Top)
			found.Awaited = c.Writes && awaited(p.Operators[i+1:])
			if ordered.Pass(op, found); single && !op.Optional && op.Search == nil && !c.stepwise {
				ordered = project.OrderedFrom{First: found}
			}
			patterns = append(patterns, found)
		case *logical.Project:
			out := c.Projection(&op.Projection, op, !op.Returns)
			if m, ok := p.Operators[max(0, i-1)].(*logical.Match); ok {
				c.Inform(patterns[len(patterns)-1], m.Optional, &op.Projection, out)
			}
			ordered.Projection(&c.Compiler, out)
			c.project(ch, out, op)
		case *logical.Update:
			c.appending(ch, op, scopes[i], scopes[i+1])
			ordered.Pass(op, nil)
		default:
			c.operator(ch, op, p)
			ordered.Pass(op, nil)
		}
		if !everyRow {
			c.cutting.guard(started)
		}
		_, filters := op.(*logical.Filter)
		single, everyRow = single && filters, everyRow && logical.KeepsRows(op)
	}
	for _, found := range patterns {
		if !found.Repeatable && !c.stepwise {
			found.Simplify()
		}
	}
	if !ch.returns {
		c.checkConclusion(p.Syntax.Clauses)
	}
	return ch
}

// awaitedWithin bounds the operators that awaited looks at, so that compiling stays linear in their number.
const awaitedWithin = 16

// awaited tells whether one of the operators takes all rows before any of them writes or commits.
func awaited(operators []logical.Operator) bool {
	for _, op := range operators[:min(len(operators), awaitedWithin)] {
		if blocks := logical.Blocks(op); blocks || !logical.KeepsOrder(op) {
			return blocks
		}
	}
	return false
}

// operator appends the stage of an operator that needs nothing of its neighbours.
func (c *compiler) operator(ch *chain, op logical.Operator, p *logical.Pipeline) {
	switch op := op.(type) {
	case *logical.Filter:
		c.filter(ch, op)
	case *logical.Unwind:
		c.add(ch, "Unwind", op, c.unwind(op.Unwind))
	case *logical.LoadCSV:
		c.add(ch, "LoadCSV", op, c.loadCSV(op.LoadCSV))
	case *logical.Foreach:
		c.add(ch, "Foreach", op, rowwise(c.foreach(op)))
	case *logical.Apply:
		sub, st := c.callSubquery(op)
		c.add(ch, "Apply", op, st).sub = sub
	case *logical.Block:
		c.block(ch, op, p.Fed)
	case *logical.Conditional:
		c.conditional(ch, op)
	case *logical.Call:
		st, alone := c.callProcedure(op.CallProcedure, p.Syntax.Alone())
		if c.add(ch, "ProcedureCall", op, st); alone != nil {
			ch.columns, ch.slots, ch.returns = alone.columns, alone.slots, true
		}
	case *logical.Eager:
		st := c.add(ch, "Eager", op, eager)
		st.renews, st.tail = op.Renews, op.Retries
	case *logical.Finish:
		c.add(ch, "EmptyResult", op, func(_ *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink { return dropSink{next} })
	}
}

func (c *compiler) update(ch *chain, cl ast.Clause) {
	switch cl := cl.(type) {
	case *ast.Create:
		c.add(ch, "Create", cl, c.create(cl))
	case *ast.Merge:
		c.add(ch, "Merge", cl, c.merge(cl))
	case *ast.Set:
		c.add(ch, "SetProperty", cl, rowwise(c.setItems(cl.Items)))
	case *ast.Remove:
		c.add(ch, "SetProperty", cl, rowwise(c.remove(cl)))
	case *ast.Delete:
		c.add(ch, "Delete", cl, rowwise(c.delete(cl)))
	}
}

// filter appends a stage for the tentative conditions of a filter, and one for the others.
func (c *compiler) filter(ch *chain, op *logical.Filter) {
	var strict []logical.Condition
	add := func(condition logical.Condition, text string) {
		test, stateful := c.ConjunctTest(condition), ch.stateful
		many := c.Vector(condition.Expr, test)
		st := c.add(ch, "Filter", op, func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink {
			return &project.FilterSink{R: r, Test: test, Vector: many, Next: next}
		})
		st.details, st.rowWise, ch.stateful = text, true, stateful
	}
	var texts []string
	for _, condition := range op.Where {
		if text := condition.Expr.At().Text(c.Source); condition.Tentative {
			add(condition, text)
		} else {
			strict, texts = append(strict, condition), append(texts, text)
		}
	}
	if strict != nil {
		add(logical.Condition{Expr: logical.Conjunction(strict)}, strings.Join(texts, " AND "))
	}
}

func (c *compiler) checkReturnIsLast(clauses []ast.Clause) {
	for i, cl := range clauses {
		if _, returns := cl.(*ast.Return); returns && i < len(clauses)-1 {
			cause := status.Because("42I38", "'RETURN ...' can only be used at the end of a query or subquery.")
			c.FailBecause(cl, "InvalidClauseComposition", cause, "RETURN can only be used at the end of the query.")
		}
	}
}

// checkConclusion checks the last clause of a query that returns nothing.
func (c *compiler) checkConclusion(clauses []ast.Clause) {
	if len(clauses) == 0 {
		return
	}
	const allowed = "a RETURN clause, a FINISH clause, an update clause, a unit subquery call, or a procedure call"
	switch last := clauses[len(clauses)-1].(type) {
	case *ast.Match, *ast.With, *ast.Unwind, *ast.Let, *ast.Filter, *ast.OrderByClause, *ast.LoadCSV:
		cause := status.Because("42N71", "A query must conclude with %s without a YIELD clause.", allowed)
		c.FailBecause(last, "InvalidClauseComposition", cause, "Query cannot conclude with %s (must be %s with no YIELD).",
			concluding(last, c.Source, c.Version), allowed)
	}
}

// concluding gives the word for a clause that cannot end a query.
func concluding(cl ast.Node, source string, version int) string {
	if _, order := cl.(*ast.OrderByClause); order && version < 25 { // it stands for a WITH
		return "WITH"
	}
	return strings.Fields(cl.At().Text(source))[0]
}

// match appends the stages of a Match. repeated tells that its pipeline may run many times.
func (c *compiler) match(ch *chain, m *logical.Match, repeated bool) *match.Pattern {
	before := c.Scope.Clone()
	var search vectorSearch
	if m.Search != nil && m.Optional { // it yields one row of nulls if no hit fits, so it sees all hits of a row
		search = c.search(m)
	} else if m.Search != nil {
		c.add(ch, "NodeIndexSeek", m, flat(c.search(m)))
	}
	c.reads = true
	c.Repeatable = m.Repeatable
	p := c.Pattern(m.Parts, m.Where)
	p.Require(m.Demand, c.Scope.Slots)
	p.Stable = p.Stable || c.Writes // Eager keeps conflicting writes apart, and each run of the pipeline has new steps
	c.Hints(p, m.Hints)
	c.Repeatable = false
	c.noteLabels(p)
	var fresh []int
	for name, slot := range c.Scope.Slots {
		if _, ok := before.Slots[name]; !ok {
			fresh = append(fresh, slot)
		}
	}
	optional, name, constant := m.Optional, "", c.Constant
	if optional {
		name = "Optional"
	}
	c.add(ch, name, m, func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		kept := &executionOf(r).kept
		if s := kept.matches[p]; s != nil {
			s.attach(next, enough)
			return s
		}
		s := &matchSink{r: r, p: p, next: next, enough: enough, optional: optional, fresh: fresh, search: search}
		if s.standing = repeated && (!r.Writes || constant); s.standing {
			put(&kept.matches, p, s)
		}
		if l := executionOf(r).linked; l != nil && ch.reusable && r.Profile == nil && !r.Writes {
			l.matches = append(l.matches, s)
		}
		if len(p.Lists) == 0 {
			s.link()
		}
		return s
	}).pattern = p
	return p
}

// noteLabels keeps the labels of the pattern's nodes, for the estimates of later patterns.
func (c *compiler) noteLabels(p *match.Pattern) {
	if c.Labels == nil {
		c.Labels = map[int][]string{}
	}
	for _, n := range p.Nodes {
		if len(n.Must) > 0 {
			c.Labels[n.Slot] = n.Must
		}
	}
}

// link plans the pattern and builds its steps.
func (s *matchSink) link() {
	r := s.r
	defer func(outer *int64) { r.Holder = outer }(r.Holder)
	if r.Holder = nil; !s.standing {
		r.Holder = &s.held
		if !s.optional {
			match.StateOf(r).Late = &s.late
		}
	}
	var many eval.Take
	if _, ok := s.next.(eval.ChunkSink); ok {
		many = func(c *eval.Chunk) error {
			s.found = true
			if to, ok := s.next.(eval.ChunkSink); ok {
				return to.PushChunk(c)
			}
			return c.Each(s.next.Push)
		}
	}
	s.ops = s.p.Plan(r).Ops
	s.run = match.Solver(r, s.ops, func(f eval.Frame) error { s.found = true; return s.next.Push(f) }, many)
	if s.optional && s.search == nil {
		s.counter = s.p.CountOptional(r, s.ops, s.emit)
	}
	s.attach(s.next, s.enough)
}

// attach gives the steps the consumer of one run of their pipeline.
func (s *matchSink) attach(next eval.Sink, enough *eval.Enough) {
	s.next, s.enough, s.several = next, enough, nil
	if groups, ok := next.(*project.GroupSink); ok && !s.optional {
		s.several = severalCores(s.r, s.p, s.ops, groups)
	}
}

// matchSink solves a pattern for each row; an optional one gives the row with
// nulls when there is no solution.
type matchSink struct {
	r        *eval.Run
	p        *match.Pattern
	ops      []match.Op
	counter  *match.OptionalCounter // that takes the place of run for most rows; may be nil
	run      eval.Push              // nil until the pattern is planned
	standing bool                   // its steps and their tables serve all runs of a subquery
	next     eval.Sink
	fresh    []int
	optional bool
	found    bool
	held     int64 // bytes that steps of the pattern keep for all rows
	late     []*match.LateJoin
	several  *teamwork // nil: rows are made on one core
	enough   *eval.Enough
	search   vectorSearch // of an OPTIONAL MATCH; else nil
}

func (s *matchSink) Push(f eval.Frame) error {
	if s.run == nil {
		s.p.MeasureLists(s.r, f)
		s.link()
	}
	if s.several != nil {
		if done, err := s.several.run(f); done || err != nil {
			return err
		}
	}
	if s.counter != nil {
		if taken, err := s.counter.Push(f); taken || err != nil {
			return err
		}
	}
	s.found = false
	if s.optional && s.p.Counting {
		s.fill(f, true)
	}
	var err error
	if s.search != nil {
		err = s.search(s.r, f, func() error { return s.run(f) })
	} else {
		err = s.run(f)
	}
	if err != nil || s.found || !s.optional {
		return err
	}
	return s.emit(f, false)
}

// fill sets the variables of an optional pattern to null, or to a value that count() takes for a match. A pattern that
// is counted may leave them as they are.
func (s *matchSink) fill(f eval.Frame, matches bool) {
	v := graph.Null
	if matches {
		v = graph.True
	}
	for _, slot := range s.fresh {
		f[slot] = v
	}
}

func (s *matchSink) emit(f eval.Frame, matches bool) error {
	s.fill(f, matches)
	return s.next.Push(f)
}

func (s *matchSink) Done() error {
	if s.counter != nil {
		if err := s.counter.Flush(); err != nil && err != error(s.enough) {
			return err
		}
	}
	for _, j := range s.late {
		if err := j.Settle(); err == error(s.enough) {
			break
		} else if err != nil {
			return err
		}
	}
	for _, j := range s.late {
		j.Close()
	}
	s.r.Shrink(s.held)
	s.held = 0
	return s.next.Done()
}

// --- subqueries ---

// callbackSink hands the rows of a subquery to a function.
type callbackSink func(f eval.Frame) error

func (s callbackSink) Push(f eval.Frame) error { return s(f) }
func (s callbackSink) Done() error             { return nil }
