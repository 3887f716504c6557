package exec

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
	"graticule/status"
)

// stage builds one operator of a chain for a run.
type stage func(r *run, next sink, enough *errEnough) sink

// chain is a compiled single query: stages in order, the last of which hands
// its rows to the consumer.
type chain struct {
	stages      []operator
	columns     []string
	slots       []int
	returns     bool
	conditional bool   // it is WHEN … THEN, which keeps rows that it returns nothing of
	limits      []eval // LIMITs that nothing before writes for: one of 0 spares all work
	stateful    bool   // a stage of it keeps rows, or anything else, until all have come
}

// standing is a chain without state that was built once for all its runs.
type standing struct {
	first sink
	to    sink // what takes the rows of the run at hand
}

func (s *standing) push(f frame) error { return s.to.push(f) }
func (s *standing) done() error        { return s.to.done() }

// begin gives the sinks of the chain for one more run: those of the run before it
// where they keep nothing, which subqueries of many rows would build for each.
func (ch *chain) begin(r *run, last sink, enough *errEnough) sink {
	if ch.stateful || r.profile != nil {
		return ch.build(r, last, enough)
	}
	s := r.standing[ch]
	if s == nil {
		s = &standing{}
		s.first = ch.build(r, s, enough)
		if r.standing == nil {
			r.standing = map[*chain]*standing{}
		}
		r.standing[ch] = s
	}
	s.to = last
	return s.first
}

func (ch *chain) build(r *run, last sink, enough *errEnough) sink {
	first := ch.buildFrom(0, r, last, enough)
	if len(ch.limits) > 0 {
		return &spareSink{sink: first, r: r, limits: ch.limits, enough: enough}
	}
	return first
}

// spareSink takes no row when a LIMIT behind it takes none.
type spareSink struct {
	sink
	r      *run
	limits []eval
	enough *errEnough
}

func (s *spareSink) push(f frame) error {
	for _, limit := range s.limits {
		if v, err := limit(s.r, f); err == nil && v.Kind() == graph.KindInt && v.AsInt() == 0 {
			return s.enough
		}
	}
	return s.sink.push(f)
}

func (ch *chain) buildFrom(i int, r *run, last sink, enough *errEnough) sink {
	if i == len(ch.stages) {
		return last
	}
	st := &ch.stages[i]
	if st.renews {
		rest := func(last sink) sink { return r.watched(st, ch.buildFrom(i+1, r, last, enough)) }
		r.waiting = &renewed{eagerSink: eagerSink{rows: rowBuffer{r: r}, enough: enough}, rest: rest, last: last, tail: st.tail}
		return r.waiting
	}
	return r.entered(st, st.build(r, r.watched(st, ch.buildFrom(i+1, r, last, enough)), enough))
}

// operator is one stage with what a plan says of it.
type operator struct {
	name    string // as Neo4j names it; "" for a projection, which names its parts itself
	details string
	build   stage
	pattern *pattern // of a MATCH
	proj    *projection
	sub     *queryPlan // of a subquery
	remote  *remote    // of a fragment
	renews  bool       // what follows sees another graph; build is not used
	tail    bool       // with renews: what follows can be retried
}

// add appends a stage made from a clause.
func (c *compiler) add(ch *chain, name string, cl ast.Node, st stage) *operator {
	ch.stateful = true
	ch.stages = append(ch.stages, operator{name: name, details: cl.At().Text(c.source), build: st})
	return &ch.stages[len(ch.stages)-1]
}

// project appends the stage of a projection.
func (c *compiler) project(ch *chain, p *projection, op *logical.Project) {
	lazy := !op.Drains
	if p.limit != nil && lazy {
		ch.limits = append(ch.limits, p.limit)
	}
	stateful := ch.stateful || p.groups || p.distinct || len(p.order) > 0 || p.skip != nil || p.limit != nil
	st := c.add(ch, "", op, func(r *run, next sink, enough *errEnough) sink { return p.stages(r, next, enough, lazy) })
	if st.proj, ch.stateful = p, stateful; op.Returns {
		ch.columns, ch.slots, ch.returns = p.names[:p.visible], p.slots[:p.visible], true
	}
}

// pipeline compiles the operators of a pipeline, one stage for each.
func (c *compiler) pipeline(p *logical.Pipeline) *chain {
	c.checkReturnIsLast(p.Syntax.Clauses)
	ch := &chain{}
	var patterns []*pattern
	var ordered orderedFrom
	single, everyRow := !p.Fed, !p.Fed // at most one row comes this far; each row that entered does
	var scopes []logical.Scope
	if c.writes { // which it is not within a subquery expression: that belongs to the operator around it
		scopes = c.plan.Scopes(p)
		defer func(outer bool) { c.constant = outer }(c.constant)
	}
	for i, op := range p.Operators {
		if c.writes {
			c.constant = !c.written.Changes(c.plan.EffectsOf(op, scopes[i], scopes[i+1]).Reads)
		}
		started := c.cutting.started()
		switch op := op.(type) {
		case *logical.Match:
			found := c.match(ch, op)
			if ordered.pass(op, found); single && !op.Optional && op.Search == nil && !c.stepwise {
				ordered = orderedFrom{first: found}
			}
			patterns = append(patterns, found)
		case *logical.Project:
			out := c.projection(&op.Projection, op, !op.Returns)
			if m, ok := p.Operators[max(0, i-1)].(*logical.Match); ok {
				c.inform(patterns[len(patterns)-1], m.Optional, &op.Projection, out)
			}
			ordered.projection(c, out)
			c.project(ch, out, op)
		default:
			c.operator(ch, op, p)
			ordered.pass(op, nil)
		}
		if !everyRow {
			c.cutting.guard(started)
		}
		_, filters := op.(*logical.Filter)
		single, everyRow = single && filters, everyRow && logical.KeepsRows(op)
	}
	for _, found := range patterns {
		if !found.repeatable && !c.stepwise {
			found.simplify()
		}
	}
	if !ch.returns {
		c.checkConclusion(p.Syntax.Clauses)
	}
	return ch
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
	case *logical.Update:
		c.update(ch, op.Clause)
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
		c.add(ch, "EmptyResult", op, func(_ *run, next sink, _ *errEnough) sink { return dropSink{next} })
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
		test, stateful := c.conjunctTest(condition), ch.stateful
		many := c.vector(condition.Expr, test)
		c.add(ch, "Filter", op, func(r *run, next sink, _ *errEnough) sink {
			return &filterSink{r: r, test: test, vector: many, next: next}
		}).details = text
		ch.stateful = stateful
	}
	var texts []string
	for _, condition := range op.Where {
		if text := condition.Expr.At().Text(c.source); condition.Tentative {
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
			c.failBecause(cl, "InvalidClauseComposition", cause, "RETURN can only be used at the end of the query.")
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
		c.failBecause(last, "InvalidClauseComposition", cause, "Query cannot conclude with %s (must be %s with no YIELD).",
			concluding(last, c.source, c.version), allowed)
	}
}

// concluding gives the word for a clause that cannot end a query.
func concluding(cl ast.Node, source string, version int) string {
	if _, order := cl.(*ast.OrderByClause); order && version < 25 { // it stands for a WITH
		return "WITH"
	}
	return strings.Fields(cl.At().Text(source))[0]
}

// match appends the stages of a Match.
func (c *compiler) match(ch *chain, m *logical.Match) *pattern {
	if m.Search != nil {
		c.add(ch, "NodeIndexSeek", m, c.search(m.Search))
	}
	c.reads = true
	before := c.scope.clone()
	c.repeatable = m.Repeatable
	p := c.pattern(m.Parts, m.Where)
	p.require(m.Demand, c.scope.slots)
	p.stable = p.stable || c.writes // Eager keeps conflicting writes apart, and each run of the pipeline has new steps
	c.hints(p, m.Hints)
	c.repeatable = false
	c.noteLabels(p)
	var fresh []int
	for name, slot := range c.scope.slots {
		if _, ok := before.slots[name]; !ok {
			fresh = append(fresh, slot)
		}
	}
	optional, name := m.Optional, ""
	if optional {
		name = "Optional"
	}
	c.add(ch, name, m, func(r *run, next sink, enough *errEnough) sink {
		s := &matchSink{r: r, p: p, next: next, enough: enough, optional: optional, fresh: fresh}
		if len(p.lists) == 0 {
			s.link()
		}
		return s
	}).pattern = p
	return p
}

// noteLabels keeps the labels of the pattern's nodes, for the estimates of later patterns.
func (c *compiler) noteLabels(p *pattern) {
	if c.labels == nil {
		c.labels = map[int][]string{}
	}
	for _, n := range p.nodes {
		if len(n.must) > 0 {
			c.labels[n.slot] = n.must
		}
	}
}

// link plans the pattern and builds its steps.
func (s *matchSink) link() {
	r, next := s.r, s.next
	defer func(outer *int64) { r.holder = outer }(r.holder)
	r.holder = &s.held
	if !s.optional {
		r.late = &s.late
	}
	var many take
	if to, ok := next.(chunkSink); ok {
		many = func(c *chunk) error { s.found = true; return to.pushChunk(c) }
	}
	ops := s.p.plan(r).ops
	s.run = r.solver(ops, func(f frame) error { s.found = true; return next.push(f) }, many)
	if groups, ok := next.(*groupSink); ok && !s.optional {
		s.several = severalCores(r, s.p, ops, groups)
	}
}

// matchSink solves a pattern for each row; an optional one gives the row with
// nulls when there is no solution.
type matchSink struct {
	r        *run
	p        *pattern
	run      push // nil until the pattern is planned
	next     sink
	fresh    []int
	optional bool
	found    bool
	held     int64 // bytes that steps of the pattern keep for all rows
	late     []*lateJoin
	several  *teamwork // nil: rows are made on one core
	enough   *errEnough
}

func (s *matchSink) push(f frame) error {
	if s.run == nil {
		s.p.measureLists(s.r, f)
		s.link()
	}
	if s.several != nil {
		if done, err := s.several.run(f); done || err != nil {
			return err
		}
	}
	s.found = false
	if err := s.run(f); err != nil || s.found || !s.optional {
		return err
	}
	for _, slot := range s.fresh {
		f[slot] = graph.Null
	}
	return s.next.push(f)
}

func (s *matchSink) done() error {
	for _, j := range s.late {
		if err := j.settle(); err == error(s.enough) {
			break
		} else if err != nil {
			return err
		}
	}
	for _, j := range s.late {
		j.close()
	}
	s.r.shrink(s.held)
	s.held = 0
	return s.next.done()
}

// --- subqueries ---

// callbackSink hands the rows of a subquery to a function.
type callbackSink func(f frame) error

func (s callbackSink) push(f frame) error { return s(f) }
func (s callbackSink) done() error        { return nil }
