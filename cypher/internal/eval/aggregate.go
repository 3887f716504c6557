package eval

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// An Aggregate is one aggregating call of a projection.
type Aggregate struct {
	Name     string
	Distinct bool
	Star     bool
	Arg      Expr
	Vector   Vector // arg for chunks
	P        Expr   // percentile
	Slot     int    // where its result goes
	Keeps    bool   // its values are kept until the end
	Call     *ast.Call
	Variable *ast.Variable // when that is all of its argument
	Fold     *fn.Function  // when it is no built-in aggregate
}

// keeping are the aggregates that keep their values until the end.
var keeping = map[string]bool{"collect": true, "collect_list": true, "percentilecont": true, "percentiledisc": true, "percentile_cont": true, "percentile_disc": true}

func (c *Compiler) aggregateCall(e *ast.Call, name string) Expr {
	if c.Aggs == nil {
		c.Fail(e, "InvalidAggregation", "Invalid use of aggregating function %s(...) in this context", name)
	}
	a := &Aggregate{Name: name, Distinct: e.Distinct, Star: e.Star, Slot: c.Slot(), Call: e, Keeps: keeping[name]}
	if len(e.Args) == 1 {
		a.Variable, _ = e.Args[0].(*ast.Variable)
	}
	outer := c.Aggs
	c.Aggs = nil
	switch {
	case e.Star && name == "count":
	case len(e.Args) == 0 || len(e.Args) > 2:
		c.Fail(e, "InvalidNumberOfArguments", "Insufficient or too many parameters for function '%s'", name)
	default:
		if ast.Any(e.Args[0], logical.IsAggregate) {
			c.Fail(e, "NestedAggregation", "Can't use aggregate functions inside of aggregate functions.")
		}
		a.Arg = c.Expr(e.Args[0])
		a.Vector = c.Vector(e.Args[0], a.Arg)
		if len(e.Args) == 2 {
			a.P = c.Expr(e.Args[1])
		}
	}
	c.Aggs = outer
	*c.Aggs = append(*c.Aggs, a)
	return func(_ *Run, f Frame) (graph.Value, error) { return f[a.Slot], nil }
}
