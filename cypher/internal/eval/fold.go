package eval

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
)

// foldCall compiles the call of an aggregating function of the library. The parser has made f(collect([a, b]), null)
// of f(a, b), so that all rules for aggregates apply; here the function's own accumulator replaces that of collect.
func (c *Compiler) foldCall(e *ast.Call, f *fn.Function) Expr {
	collect := e.Args[0].(*ast.Call)
	c.NoteCall(f.Name, collect.Args[0].(*ast.List).Items)
	value := c.aggregateCall(collect, f.Name)
	(*c.Aggs)[len(*c.Aggs)-1].Fold = f
	return value
}

// Folding is a Folder as an accumulator. Its result, which may be an error, is taken by resultOf.
type Folding struct{ Folder fn.Folder }

func (f Folding) Add(args graph.Value) error   { return f.Folder.Add(args.AsList()) }
func (Folding) Result(*fn.Context) graph.Value { return graph.Null }

func ResultOf(a fn.Accumulator, c *fn.Context) (graph.Value, error) {
	if f, ok := a.(Folding); ok {
		return f.Folder.Finish()
	}
	return a.Result(c), nil
}
