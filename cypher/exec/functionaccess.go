package exec

import (
	"slices"
	"strings"
	"sync"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
)

// FunctionGuard is implemented by a Host that restricts user-defined functions, such as those of APOC. As in Neo4j,
// built-in functions are always allowed.
type FunctionGuard interface {
	// MayExecute refuses a function that the user may not execute.
	MayExecute(function string) error
}

var builtinFunctions = sync.OnceValue(fn.Builtins)

// function finds a function by its lower-case name, and notes a user-defined one for checkFunctions.
func (c *compiler) function(name string) *fn.Function {
	f := c.functions[name]

	if f != nil && builtinFunctions()[name] == nil && !strings.HasPrefix(name, "graph.") && !slices.Contains(c.userFunctions, f.Name) {
		c.userFunctions = append(c.userFunctions, f.Name)
	}
	return f
}

// checkFunctions runs at each start of a plan, because users share plans.
func (p *Plan) checkFunctions(host Host) error {
	for _, name := range p.userFunctions {
		if guard, ok := host.(FunctionGuard); ok {
			if err := guard.MayExecute(name); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckFunctions refuses an expression for Constant that calls a function the host's user may not execute.
func CheckFunctions(e ast.Expr, lib Library, host Host) error {
	c := &compiler{functions: lib.Functions}
	ast.Any(e, func(e ast.Expr) bool {
		if call, ok := e.(*ast.Call); ok {
			c.function(strings.ToLower(call.Name.Value))
		}
		return false
	})
	return (&Plan{userFunctions: c.userFunctions}).checkFunctions(host)
}
