package cypher

import (
	"context"
	"maps"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/bind"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/cypher/fragment"
	"graticule/status"
)

// PrepareComposite is Prepare for a statement on the composite database with the given name. The Host that it runs with
// must implement exec.Constituents.
func (e *Engine) PrepareComposite(text string, version int, composite string) (*Prepared, error) {
	return e.prepare(text, version, composite)
}

// Cut returns the fragments of a statement of PrepareComposite, and nil for any other.
func (p *Prepared) Cut() *fragment.Statement { return p.cut }

// Constituent returns the graph on which a statement runs whose Cut is Whole. Such a statement is not executed here.
func (p *Prepared) Constituent(ctx context.Context, env exec.Environment) (name string, err error) {
	defer p.engine.faulted(&err)
	name, err = p.selector.Resolve(ctx, env)
	return name, status.InVersion(p.stmt.Version, err)
}

// library returns the rules and the library for a parse of the statement.
func (p *Prepared) library(stmt *ast.Statement) (bind.Config, exec.Library) {
	if p.composite == "" {
		return p.engine.composed(stmt)
	}
	e := &Engine{lib: p.engine.lib}
	e.lib.Functions = maps.Clone(e.lib.Functions)
	e.AddFunctions(exec.GraphFunctions())
	rules, lib := e.composed(stmt)
	rules.Composite = true
	return rules, lib
}

// compileComposite compiles the outer scope of a statement.
func (p *Prepared) compileComposite() (err error) {
	stmt := p.stmt
	rules, lib := p.library(stmt)
	if stmt.Query == nil && administers(stmt.Command) {
		p.cut = &fragment.Statement{}
		p.uses, err = commandUses(stmt)
		return err
	}
	if p.bound, err = bind.Bind(stmt, rules); err != nil {
		return err
	}
	p.bound.Mentions, p.bound.Hinted, p.bound.Dynamic = nil, nil, nil // they are about a graph
	p.cut, err = fragment.Cut(stmt, fragment.Config{
		Composite:           p.composite,
		ProcedureNeedsGraph: func(name string) bool { return needsGraph(lib.Procedures[name]) },
		FunctionNeedsGraph:  func(name string) bool { return lib.Functions[name] != nil && lib.Functions[name].Reach > fn.Given },
	})
	if err != nil {
		return err
	}
	if p.uses = p.cut.Names; p.cut.Whole != nil {
		if p.selector, err = exec.CompileUse(stmt, p.cut.Whole.Graph, lib); err != nil {
			return err
		}
	}
	if stmt.Query == nil {
		return checkSchema(stmt.Command, stmt.Source, stmt.Version)
	}
	p.plan, err = exec.CompileOuter(stmt, p.cut, lib)
	return err
}

// graphless are the prefixes of procedures that work on their arguments alone. Their modes do not tell.
var graphless = []string{
	"apoc.coll.", "apoc.convert.", "apoc.create.uuids", "apoc.create.v", "apoc.help", "apoc.load.", "apoc.periodic.cancel",
	"apoc.periodic.list", "apoc.text.", "apoc.util.", "dbms.", "tx.",
}

func needsGraph(p *exec.Procedure) bool {
	return p != nil && (!p.System || p.Mode != "DBMS") && p.Name != "db.info" && p.Name != "db.ping" &&
		!slices.ContainsFunc(graphless, func(prefix string) bool { return strings.HasPrefix(p.Name, prefix) })
}
