package exec

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
)

// foldCall compiles the call of an aggregating function of the library. The parser has made f(collect([a, b]), null)
// of f(a, b), so that all rules for aggregates apply; here the function's own accumulator replaces that of collect.
func (c *compiler) foldCall(e *ast.Call, f *fn.Function) eval {
	collect := e.Args[0].(*ast.Call)
	c.noteCall(f.Name, collect.Args[0].(*ast.List).Items)
	value := c.aggregateCall(collect, f.Name)
	(*c.aggs)[len(*c.aggs)-1].fold = f
	return value
}

// folding is a Folder as an accumulator. Its result, which may be an error, is taken by resultOf.
type folding struct{ folder fn.Folder }

func (f folding) Add(args graph.Value) error   { return f.folder.Add(args.AsList()) }
func (folding) Result(*fn.Context) graph.Value { return graph.Null }

func resultOf(a fn.Accumulator, c *fn.Context) (graph.Value, error) {
	if f, ok := a.(folding); ok {
		return f.folder.Finish()
	}
	return a.Result(c), nil
}
