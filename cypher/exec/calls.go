package exec

import (
	"graticule/cypher/ast"
	"graticule/graph"
)

// Call is a place where a query calls a procedure or function. A server looks at these to decide where the query runs.
type Call struct {
	Name  string
	first ast.Expr
}

// FirstArgument returns the first argument if it is a literal, a parameter or an entry of one, and otherwise null.
func (c Call) FirstArgument(params *graph.Map) graph.Value { return valueBeforeRun(c.first, params) }

func valueBeforeRun(e ast.Expr, params *graph.Map) (v graph.Value) {
	switch e := e.(type) {
	case *ast.Literal:
		v = e.Value
	case *ast.Parameter:
		v, _ = params.Get(e.Name)
	case *ast.Property:
		if m := valueBeforeRun(e.Subject, params); m.Kind() == graph.KindMap {
			v, _ = m.AsMap().Get(e.Key.Value)
		}
	}
	return v
}

func (c *compiler) noteCall(name string, args []ast.Expr) {
	call := Call{Name: name}
	if len(args) > 0 {
		call.first = args[0]
	}
	c.calls = append(c.calls, call)
}
