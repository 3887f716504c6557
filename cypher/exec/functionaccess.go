package exec

import (
	"slices"
	"sync"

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
	if f != nil && builtinFunctions()[name] == nil && !slices.Contains(c.userFunctions, f.Name) {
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
