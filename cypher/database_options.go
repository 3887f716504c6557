package cypher

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/exec"
	"graticule/graph"
)

// withOptionValues returns a command in which the computed options of a database, such as datetime(…), are literals.
// It leaves the cached statement as it is.
func (p *Prepared) withOptionValues(cmd ast.Command, env *exec.Environment) (_ ast.Command, err error) {
	evaluate := func(e ast.Expr) ast.Expr {
		switch e.(type) {
		case nil, *ast.Literal, *ast.Parameter, *ast.Map, *ast.List, *ast.Variable:
			return e
		}
		var v graph.Value
		if err == nil {
			err = exec.CheckFunctions(e, p.engine.lib, env.Host)
		}
		if err == nil {
			v, err = exec.ConstantIn(e, p.stmt.Source, p.engine.lib, env)
		}
		return &ast.Literal{Value: v}
	}
	switch c := cmd.(type) {
	case *ast.CreateDatabase:
		if given, ok := c.Options.(*ast.Map); ok {
			create, options := *c, *given
			create.Options, options.Values = &options, slices.Clone(given.Values)
			for i, e := range options.Values {
				options.Values[i] = evaluate(e)
			}
			return &create, err
		}
	case *ast.AlterDatabase:
		alter := *c
		alter.Options = slices.Clone(c.Options)
		for i, o := range alter.Options {
			alter.Options[i].Value = evaluate(o.Value)
		}
		return &alter, err
	}
	return cmd, nil
}
