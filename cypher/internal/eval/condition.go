package eval

import (
	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// Boolean compiles a predicate whose value must be a BOOLEAN or null.
func (c *Compiler) Boolean(e ast.Expr) Expr {
	x := c.Expr(e)
	switch e.(type) {
	case *ast.Comparison, *ast.IsNull: // which give nothing else
		return x
	}
	return func(r *Run, f Frame) (graph.Value, error) {
		v, err := x(r, f)
		if err != nil {
			return graph.Null, err
		}
		return Truth(v)
	}
}

// ConjunctTest compiles one conjunct. A tentative one lets a row pass on which it fails.
func (c *Compiler) ConjunctTest(condition logical.Condition) Expr {
	test := c.Boolean(condition.Expr)
	if !condition.Tentative {
		return test
	}
	return func(r *Run, f Frame) (graph.Value, error) {
		v, err := test(r, f)
		if err != nil {
			return graph.True, r.Check()
		}
		return v, nil
	}
}

// Deps gives the slots of the variables e reads.
func (c *Compiler) Deps(e ast.Expr) map[int]bool {
	names := logical.Mentions(e)
	out := map[int]bool{}
	for n := range names {
		if s, ok := c.Scope.Slots[n]; ok {
			out[s] = true
		}
	}
	return out
}
