package exec

import (
	"context"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// Constant evaluates an expression that names no variable: of a command's options.
func Constant(e ast.Expr, source string, lib Library, params *graph.Map) (graph.Value, error) {
	return ConstantIn(e, source, lib, &Environment{Params: params})
}

// ConstantIn is Constant with the parameters, clocks and time zone of an environment.
func ConstantIn(e ast.Expr, source string, lib Library, env *Environment) (v graph.Value, err error) {
	defer func() {
		if x := recover(); x != nil {
			f, ok := x.(eval.Failure)
			if !ok {
				panic(x)
			}
			v, err = graph.Null, f.Err
		}
	}()
	c := newCompiler(lib.build(nil, source), 0, lib)
	c.withoutGraph(e)
	x := c.Expr(e)
	r := newRun(context.Background(), env)
	for name := range c.Params {
		if _, ok := r.Params.Get(name); !ok {
			return graph.Null, MissingParameters([]string{name}, r.Params.Keys())
		}
	}
	return x(r, make(eval.Frame, c.Width+1))
}
