package exec

import (
	"strings"

	"graticule/cypher/ast"
)

// FunctionGuard is implemented by a Host that restricts user-defined functions, such as those of APOC. As in Neo4j,
// built-in functions are always allowed.
type FunctionGuard interface {
	// MayExecute refuses a function that the user may not execute.
	MayExecute(function string) error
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
	c := newCompiler(lib.build(nil, ""), 0, lib)
	ast.Any(e, func(e ast.Expr) bool {
		if call, ok := e.(*ast.Call); ok {
			c.Function(strings.ToLower(call.Name.Value))
		}
		return false
	})
	return (&Plan{userFunctions: c.UserFunctions}).checkFunctions(host)
}
