package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

func (c *compiler) callSubquery(cl *logical.Apply) (*queryPlan, stage) {
	outer, inner := c.scope, newScope()
	for name, slot := range outer.slots {
		if slices.ContainsFunc(cl.Body.Branches, func(p *logical.Pipeline) bool { return p.Scope.Has(name) }) {
			inner.slots[name], inner.kinds[name] = slot, outer.kinds[name]
		}
	}
	for i := range cl.Imports {
		c.lookup(&cl.Imports[i])
	}
	if cl.Scoped {
		inner.enclose()
	}
	c.scope = inner
	plan := c.subquery(cl, outer)
	c.scope = outer
	results := make([]int, len(plan.columns))
	for i, name := range plan.columns {
		if _, ok := outer.slots[name]; ok {
			c.fail(cl, "VariableAlreadyBound", "Variable `%s` already declared in outer scope", name)
		}
		results[i] = c.bind(name, anyVar)
	}
	if cl.Transactions != nil {
		return plan, c.inTransactions(cl.Transactions, plan, results, cl.Optional)
	}
	optional := cl.Optional
	return plan, plan.batching(flat(func(r *run, f frame, emit func() error) error {
		if !plan.returns {
			if err := plan.run(r, f, func(frame) error { return nil }); err != nil {
				return err
			}
			return emit()
		}
		found := false
		err := plan.run(r, f, func(out frame) error {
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

func (c *compiler) subqueryExpr(e *ast.Subquery) eval {
	saved, savedAggs := c.scope, c.aggs
	c.scope, c.aggs = saved.clone(), nil
	body := c.plan.Subquery(e, logical.Scope{})
	if body.Writes() {
		c.fail(e, "InvalidClauseComposition", "An %s Expression cannot contain any updating clauses", e.Kind)
	}
	wrote := c.writes
	c.scope.enclose()
	c.scope.listed, c.writes = true, false
	plan := c.query(body, false)
	c.scope, c.aggs, c.writes = saved, savedAggs, wrote
	kind := e.Kind
	counted := plan.countedPattern()
	if counted != nil && kind == "EXISTS" {
		counted.once = true
	}
	return func(r *run, f frame) (graph.Value, error) {
		if counted != nil {
			n, err := counted.count(r, f, kind == "EXISTS")
			if kind == "EXISTS" {
				return graph.Bool(n > 0), err
			}
			return graph.Int(n), err
		}
		r.within++
		defer func() { r.within-- }()
		items := building{r: r}
		n := int64(0)
		stop := &errEnough{}
		err := plan.run(r, f, func(out frame) error {
			n += r.weight
			switch kind {
			case "EXISTS":
				return stop
			case "COLLECT":
				return items.add(out[plan.resultSlots()[0]])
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
		return items.list(), nil
	}
}

// countedPattern gives the pattern whose solutions are the rows of q, nil when q
// is more than one MATCH.
func (q *queryPlan) countedPattern() *pattern {
	if q.next != nil || len(q.chains) != 1 || len(q.chains[0].stages) != 2 || !slices.Equal(q.columns, []string{logical.CountedRow}) {
		return nil
	}
	if match := q.chains[0].stages[0]; match.name == "" {
		return match.pattern
	}
	return nil
}

// patternPredicate is a pattern as a predicate: true when there is a match.
// Inside it, shortestPath gives the path itself.
func (c *compiler) patternPredicate(e *ast.PatternExpr) eval {
	saved := c.scope
	defer func() { c.scope = saved }()
	c.scope = saved.clone()
	for _, el := range e.Pattern.Elements {
		var v *ast.Name
		switch el := el.(type) {
		case *ast.NodePattern:
			v = el.Variable
		case *ast.RelPattern:
			v = el.Variable
		}
		if v != nil && e.Pattern.Shortest == "" {
			if _, ok := saved.slots[v.Value]; !ok {
				c.fail(v, "UndefinedVariable", "PatternExpressions are not allowed to introduce new variables: '%s'.", v.Value)
			}
		}
	}
	part := *e.Pattern
	path := -1
	if part.Shortest != "" {
		part.Variable = &ast.Name{Span: part.Span, Value: " path"}
	}
	p := c.onePath(&part, nil)
	if part.Shortest != "" {
		path = c.scope.slots[" path"]
	} else {
		p.needed, p.counting, p.once = map[int]bool{}, true, true
	}
	all := part.Shortest == "allShortestPaths"
	return func(r *run, f frame) (graph.Value, error) {
		if path < 0 {
			n, err := p.count(r, f, true)
			return graph.Bool(n > 0), err
		}
		stop := &errEnough{}
		row := f
		found := false
		paths := building{r: r}
		err := p.on(r, row, func(frame) error {
			found = true
			if err := paths.add(row[path]); err != nil {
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
			return paths.list(), nil
		case found:
			return paths.list().AsList()[0], nil
		}
		return graph.Null, nil
	}
}

func (c *compiler) patternComprehension(e *ast.PatternComprehension) eval {
	saved := c.scope
	defer func() { c.scope = saved }()
	c.scope = saved.clone()
	part := *e.Pattern
	part.Variable = e.Variable
	p := c.onePath(&part, e.Where)
	value := c.expr(e.Projection)
	return func(r *run, f frame) (graph.Value, error) {
		row := f
		out := building{r: r}
		err := p.on(r, row, func(frame) error {
			v, err := value(r, row)
			if err != nil {
				return err
			}
			return out.add(v)
		})
		return out.list(), err
	}
}
