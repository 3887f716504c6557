package exec

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
	"graticule/status"
)

// Within calls a function that reads the graph: it may use what a procedure may, but
// not change anything.
func Within(c *fn.Context, call func(c *ProcedureContext) (graph.Value, error)) (graph.Value, error) {
	r := c.Entities.(*eval.Run)
	p, kept := newProcedureContext(r), r.Kept
	p.reads = true
	defer func() { r.Shrink(r.Kept - kept) }()
	return call(p)
}

func newProcedureContext(r *eval.Run) *ProcedureContext {
	return &ProcedureContext{Context: r.Ctx, Graph: r.Graph, Server: executionOf(r).env.Server, run: r}
}

// reach tells how much of the graph a function reads.
func (c *compiler) reach(e *ast.Call) fn.Reach {
	if f := c.Functions[logical.FunctionName(e)]; f != nil {
		return f.Reach
	}
	return fn.Given
}

// withoutGraph refuses functions that need one.
func (c *compiler) withoutGraph(e ast.Expr) {
	ast.Any(e, func(x ast.Expr) bool {
		if call, ok := x.(*ast.Call); ok && c.reach(call) > fn.Given {
			c.FailWith(call, "", status.New(status.SyntaxError, "50N42", "The function %s reads the graph, which it cannot do here.", call.Name.Value))
		}
		return false
	})
}
