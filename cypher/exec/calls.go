package exec

import (
	"graticule/cypher/ast"
	"graticule/graph"
)

// Call is a place where a query calls a procedure or function. A server looks at these to decide where the query runs.
type Call struct {
	Name string
	args []ast.Expr
}

// Argument returns argument i if it is a literal, a parameter or an entry of one, and otherwise null.
func (c Call) Argument(i int, params *graph.Map) graph.Value {
	if i >= len(c.args) {
		return graph.Null
	}
	return valueBeforeRun(c.args[i], params)
}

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
