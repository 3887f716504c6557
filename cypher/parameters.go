package cypher

import (
	"sync"

	"graticule/cypher/bind"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/status"
)

// checkedMax bounds the combinations of kinds that a statement remembers.
const checkedMax = 64

// checkedKinds are the errors of a statement by the kinds of its parameters, a byte
// each in the order of their names. The zero value is ready.
type checkedKinds struct {
	mu     sync.Mutex
	errors map[string]error
}

// checkParameters tells whether the statement is right for parameters of the
// kinds that are given, as Neo4j tells it before a statement runs. A combination
// of kinds is checked once. The error is a *status.Error.
func (p *Prepared) checkParameters(params *graph.Map) error {
	if len(p.bound.Parameters) == 0 {
		return nil
	}
	kinds := make([]byte, 0, 16)
	for _, name := range p.bound.Parameters {
		v, _ := params.Get(name)
		kind := byte(v.Kind())
		if bind.OfTexts(v) {
			kind |= 1 << 7
		}
		kinds = append(kinds, kind)
	}
	c := &p.checked
	c.mu.Lock()
	err, known := c.errors[string(kinds)]
	c.mu.Unlock()
	if known {
		return err
	}
	stmt, err := parser.Parse(p.stmt.Source, parser.Config{Version: p.stmt.Version, Gathers: p.engine.gathers}) // the binder and a run may not share one
	if err != nil {
		return err
	}
	rules, _ := p.library(stmt)
	rules.Parameters = params
	_, err = bind.Bind(stmt, rules)
	err = status.InVersion(stmt.Version, err)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.errors == nil || len(c.errors) >= checkedMax {
		c.errors = map[string]error{}
	}
	c.errors[string(kinds)] = err
	return err
}

// checkNames tells whether a command has all its parameters, and texts where it takes names.
func (p *Prepared) checkNames(params *graph.Map) error {
	var missing []string
	for _, name := range p.stmt.Params {
		if _, ok := params.Get(name); !ok {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return status.InVersion(p.stmt.Version, exec.MissingParameters(missing, params.Keys()))
	}
	for _, name := range p.stmt.Named {
		if v, _ := params.Get(name); v.Kind() != graph.KindString {
			return status.New(status.TypeError, "22G03", "Expected parameter $%s to have type String but was %s", name, fn.Inspect(v))
		}
	}
	return nil
}
