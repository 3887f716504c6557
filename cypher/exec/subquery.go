package exec

import (
	"cmp"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
)

func (c *compiler) callSubquery(cl *logical.Apply) (*queryPlan, stage) {
	outer, inner := c.Scope, eval.NewScope()
	for name, slot := range outer.Slots {
		if slices.ContainsFunc(cl.Body.Branches, func(p *logical.Pipeline) bool { return p.Scope.Has(name) }) {
			inner.Slots[name], inner.Kinds[name] = slot, outer.Kinds[name]
		}
	}
	for i := range cl.Imports {
		c.Lookup(&cl.Imports[i])
	}
	if cl.Scoped {
		inner.Enclose()
	}
	c.Scope = inner
	plan := c.subquery(cl, outer)
	c.Scope = outer
	results := make([]int, len(plan.columns))
	for i, name := range plan.columns {
		if _, ok := outer.Slots[name]; ok {
			c.Fail(cl, "VariableAlreadyBound", "Variable `%s` already declared in outer scope", name)
		}
		results[i] = c.Bind(name, eval.AnyVar)
	}
	if cl.Transactions != nil {
		return plan, c.inTransactions(cl.Transactions, plan, results, cl.Optional)
	}
	optional, run := cl.Optional, plan.run
	if len(inner.Slots) == 0 && c.unvarying(&ast.Subquery{Query: cl.Query}, cl.Body) {
		run = plan.runOnce
	}
	return plan, plan.batching(flat(func(r *eval.Run, f eval.Frame, emit func() error) error {
		if !plan.returns {
			if err := plan.run(r, f, func(eval.Frame) error { return nil }); err != nil {
				return err
			}
			return emit()
		}
		found := false
		err := run(r, f, func(out eval.Frame) error {
			found = true
			for i, s := range plan.resultSlots() {
				f[results[i]] = out[s]
			}
			return emit()
		})
		if err != nil || found || !optional {
			return err
		}
		for _, s := range results {
			f[s] = graph.Null
		}
		return emit()
	}))
}

// unvarying tells whether a subquery that names no variable of the row gives the same result each time.
func (c *compiler) unvarying(e *ast.Subquery, body *logical.Query) bool {
	returnsAll := func(op logical.Operator) bool { p, ok := op.(*logical.Project); return ok && p.Star && p.Returns }
	return !c.stepwise && c.cutting == nil && (c.Constant || c.written.Empty()) && !body.Writes() && body.Next == nil &&
		len(c.Projected) == 0 && !c.Plan.Volatile(e) && !slices.ContainsFunc(body.Branches, func(p *logical.Pipeline) bool {
		return len(p.Syntax.Clauses) == 0 || slices.ContainsFunc(p.Operators, returnsAll)
	})
}

// keepResult keeps what a subquery has given, if there is memory for it.
func keepResult(r *eval.Run, subquery any, values []graph.Value) {
	if size := eval.FrameSize(values, nil); !r.Outgrown(r.Kept+size) && r.Grow(size) == nil {
		put(&executionOf(r).kept.results, subquery, values)
	}
}

// keptResultBytes bounds the rows of a CALL that are kept for the next row.
const keptResultBytes = 1 << 20

// runOnce is run for a query with columns that gives the same rows each time.
func (q *queryPlan) runOnce(r *eval.Run, f eval.Frame, emit func(eval.Frame) error) error {
	slots := q.resultSlots()
	values, known := executionOf(r).kept.results[q]
	if known {
		for row := range slices.Chunk(values, len(slots)) {
			for i, s := range slots {
				f[s] = row[i]
			}
			if err := cmp.Or(emit(f), r.Alive()); err != nil {
				return err
			}
		}
		return nil
	}
	size := int64(0)
	err := q.run(r, f, func(out eval.Frame) error {
		for i := 0; i < len(slots) && size <= keptResultBytes; i++ {
			values, size = append(values, out[slots[i]]), size+eval.ValueSize(out[slots[i]])
		}
		return emit(out)
	})
	if err == nil && size <= keptResultBytes && len(slots) > 0 {
		keepResult(r, q, values)
	}
	return err
}

// subqueryExpr compiles EXISTS, COUNT or COLLECT. One that is the same for every row is computed once.
func (c *compiler) subqueryExpr(e *ast.Subquery) eval.Expr {
	value := c.subqueryValue(e)
	if len(c.Deps(e)) > 0 || !c.unvarying(e, c.Plan.Subqueries[e]) {
		return value
	}
	return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		if kept := executionOf(r).kept.results[e]; kept != nil {
			return kept[0], nil
		}
		v, err := value(r, f)
		if err == nil {
			keepResult(r, e, []graph.Value{v})
		}
		return v, err
	}
}

func (c *compiler) subqueryValue(e *ast.Subquery) eval.Expr {
	saved, savedAggs := c.Scope, c.Aggs
	c.Scope, c.Aggs = saved.Clone(), nil
	body := c.Plan.Subquery(e, logical.Scope{})
	if body.Writes() {
		c.Fail(e, "InvalidClauseComposition", "An %s Expression cannot contain any updating clauses", e.Kind)
	}
	wrote := c.Writes
	c.Scope.Enclose()
	c.Scope.Listed, c.Writes = true, false
	plan := c.query(body, false)
	c.Scope, c.Aggs, c.Writes = saved, savedAggs, wrote
	kind := e.Kind
	counted := plan.countedPattern()
	if counted != nil && kind == "EXISTS" {
		counted.Once = true
	}
	return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		if counted != nil {
			n, err := counted.Count(r, f, kind == "EXISTS")
			if kind == "EXISTS" {
				return graph.Bool(n > 0), err
			}
			return graph.Int(n), err
		}
		r.Within++
		defer func() { r.Within-- }()
		items := eval.Building{R: r}
		n := int64(0)
		stop := &eval.Enough{}
		err := plan.run(r, f, func(out eval.Frame) error {
			n += r.Weight
			switch kind {
			case "EXISTS":
				return stop
			case "COLLECT":
				return items.Add(out[plan.resultSlots()[0]])
			}
			return nil
		})
		if err != nil && err != error(stop) {
			return graph.Null, err
		}
		switch kind {
		case "EXISTS":
			return graph.Bool(n > 0), nil
		case "COUNT":
			return graph.Int(n), nil
		}
		return items.List(), nil
	}
}

// countedPattern gives the pattern whose solutions are the rows of q, nil when q
// is more than one MATCH.
func (q *queryPlan) countedPattern() *match.Pattern {
	if q.next != nil || len(q.chains) != 1 || len(q.chains[0].stages) != 2 || !slices.Equal(q.columns, []string{logical.CountedRow}) {
		return nil
	}
	if first := q.chains[0].stages[0]; first.name == "" {
		return first.pattern
	}
	return nil
}

// patternPredicate is a pattern as a predicate: true when there is a match.
// Inside it, shortestPath gives the path itself.
func (c *compiler) patternPredicate(e *ast.PatternExpr) eval.Expr {
	saved := c.Scope
	defer func() { c.Scope = saved }()
	c.Scope = saved.Clone()
	for _, el := range e.Pattern.Elements {
		var v *ast.Name
		switch el := el.(type) {
		case *ast.NodePattern:
			v = el.Variable
		case *ast.RelPattern:
			v = el.Variable
		}
		if v != nil && e.Pattern.Shortest == "" {
			if _, ok := saved.Slots[v.Value]; !ok {
				c.Fail(v, "UndefinedVariable", "PatternExpressions are not allowed to introduce new variables: '%s'.", v.Value)
			}
		}
	}
	part := *e.Pattern
	path := -1
	if part.Shortest != "" {
		part.Variable = &ast.Name{Span: part.Span, Value: " path"}
	}
	p := c.OnePath(&part, nil)
	if part.Shortest != "" {
		path = c.Scope.Slots[" path"]
	} else {
		p.Needed, p.Counting, p.Once = map[int]bool{}, true, true
	}
	all := part.Shortest == "allShortestPaths"
	return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		if path < 0 {
			n, err := p.Count(r, f, true)
			return graph.Bool(n > 0), err
		}
		stop := &eval.Enough{}
		row := f
		found := false
		paths := eval.Building{R: r}
		err := p.On(r, row, func(eval.Frame) error {
			found = true
			if err := paths.Add(row[path]); err != nil {
				return err
			}
			if all {
				return nil
			}
			return stop
		})
		if err != nil && err != error(stop) {
			return graph.Null, err
		}
		switch {
		case all:
			return paths.List(), nil
		case found:
			return paths.List().AsList()[0], nil
		}
		return graph.Null, nil
	}
}

func (c *compiler) patternComprehension(e *ast.PatternComprehension) eval.Expr {
	saved := c.Scope
	defer func() { c.Scope = saved }()
	c.Scope = saved.Clone()
	part := *e.Pattern
	part.Variable = e.Variable
	p := c.OnePath(&part, e.Where)
	value := c.Expr(e.Projection)
	return func(r *eval.Run, f eval.Frame) (graph.Value, error) {
		row := f
		out := eval.Building{R: r}
		err := p.On(r, row, func(eval.Frame) error {
			v, err := value(r, row)
			if err != nil {
				return err
			}
			return out.Add(v)
		})
		return out.List(), err
	}
}

// patternOrSubquery compiles an expression that searches the graph.
func (c *compiler) patternOrSubquery(e ast.Expr) eval.Expr {
	switch e := e.(type) {
	case *ast.PatternExpr:
		return c.patternPredicate(e)
	case *ast.PatternComprehension:
		return c.patternComprehension(e)
	}
	return c.subqueryExpr(e.(*ast.Subquery))
}
