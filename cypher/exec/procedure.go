package exec

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/status"
)

// --- procedures ---

// Procedure is one procedure: names of its inputs and outputs, and its rows.
type Procedure struct {
	Name, Signature, Description, Mode string
	System                             bool // works on the system database
	Admin                              bool // for administrators
	Hidden                             bool // not listed
	Inputs                             []string
	InputTypes                         []string // of Inputs, such as "INTEGER"; empty: any value
	Optional                           int      // how many trailing inputs may be left out
	Outputs                            []string
	Batches                            bool // commits transactions of its own
	Dynamic                            bool // runs updates given as text, which may have batches
	Call                               func(c *ProcedureContext, args []graph.Value) ([][]graph.Value, error)

	// Stream, if set, is used instead of Call. It passes rows to emit as it makes them, may reuse a row afterwards,
	// and must return an error of emit as it is.
	Stream func(c *ProcedureContext, args []graph.Value, emit func(row []graph.Value) error) error

	In25 *Procedure // takes its place in Cypher 25, where it has other columns
}

// In returns the procedure as a version of the language has it. p may be nil.
func (p *Procedure) In(version int) *Procedure {
	if p != nil && p.In25 != nil && version >= 25 {
		return p.In25
	}
	return p
}

// rows calls the procedure and passes its rows to emit.
func (p *Procedure) rows(r *eval.Run, yields *[]string, args []graph.Value, emit func(row []graph.Value) error) error {
	if executionOf(r).env.inBatch && p.Batches && strings.HasPrefix(p.Name, "apoc.periodic.") {
		return nestedBatches(p.Name)
	}
	if p.Stream != nil {
		c := newProcedureContext(r)
		c.yields = yields
		return p.Stream(c, args, emit)
	}
	kept := r.Kept
	rows, err := p.Call(newProcedureContext(r), args)
	defer r.Shrink(r.Kept - kept)
	if err != nil {
		return p.failure(err)
	}
	for _, row := range rows {
		if err := emit(row); err != nil {
			return err
		}
	}
	return nil
}

// ProcedureContext is what a procedure may need.
type ProcedureContext struct {
	Context context.Context
	Graph   Graph
	Server  any

	run    *eval.Run
	reads  bool      // and must not write
	yields *[]string // the outputs that the query takes; nil when not known
}

// Yields tells whether the query may read an output. A procedure need not compute the others.
func (c *ProcedureContext) Yields(output string) bool {
	return c.yields == nil || slices.Contains(*c.yields, output)
}

// Version is that of the language in which the procedure was called.
func (c *ProcedureContext) Version() int { return c.run.Context.Version }

// Notify adds notifications to the result of the statement.
func (c *ProcedureContext) Notify(notes ...status.Notification) {
	e := executionOf(c.run)
	e.warnings = append(e.warnings, notes...)
}

// Show runs a SHOW or TERMINATE command that stands within a query.
func (c *ProcedureContext) Show(cmd ast.Command) (columns []string, rows [][]graph.Value, err error) {
	return executionOf(c.run).env.Show(c.Context, cmd)
}

// writes tells whether a procedure changes the graph.
func (p *Procedure) writes() bool { return p != nil && (p.Mode == "WRITE" || p.Mode == "SCHEMA") }

// failure says which procedure an error comes from, unless it has a code of its own.
func (p *Procedure) failure(err error) error {
	if named, ok := err.(interface{ ClassName() string }); ok {
		return status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke procedure `%s`: Caused by: %s: %s", p.Name, named.ClassName(), err)
	}
	return err
}

// wrongArity is the error of a call with n arguments, which are too many or too few.
func (p *Procedure) wrongArity(n int) *status.Error {
	head, tail, _ := strings.Cut(p.Signature, ") ::")
	head = strings.TrimSuffix(head, ")") // it is there when there are no outputs
	_, inputs, _ := strings.Cut(head, "(")
	var types []string
	if inputs != "" {
		for in := range strings.SplitSeq(inputs, ", ") {
			_, t, _ := strings.Cut(in, " :: ")
			types = append(types, t)
		}
	}
	least := len(p.Inputs) - p.Optional
	head = strings.ReplaceAll(strings.ReplaceAll(head, " = ", "  =  "), "  =  {}", "  =  Map{}")
	signature := head + ")"
	if outputs := strings.Trim(strings.TrimSpace(tail), "()"); outputs != "" {
		signature += " :: " + outputs
	}
	expects := "no arguments"
	if least > 0 && least <= len(types) {
		s, of := "s", "types"
		if least == 1 {
			s, of = "", "type"
		}
		expects = fmt.Sprintf("at least %d argument%s of %s %s", least, s, of, strings.Join(types[:least], ", "))
	}
	what := fmt.Sprintf("does not provide the required number of arguments: got %d expected at least %d (total: %d, %d of which have default values).", n, least, len(p.Inputs), p.Optional)
	if n > len(p.Inputs) {
		most := fmt.Sprintf("no more than %d", len(p.Inputs))
		if len(p.Inputs) == 0 {
			most = "none"
		}
		what = fmt.Sprintf("provides too many arguments: got %d expected %s.", n, most)
	}
	e := status.New(status.SyntaxError, "50N42", "Procedure call %s\n\nProcedure %s has signature: %s\nmeaning that it expects %s\nDescription: %s", what, p.Name, signature, expects, strings.TrimRight(p.Description, "\n"))
	e.In25 = func() *status.Error {
		return e.With("42001", status.Because("42I13", "The procedure or function call does not provide the required number of arguments; expected %d but got %d. The procedure or function %s() has the signature: %s.", max(least, min(n, len(p.Inputs))), n, p.Name, signature))
	}
	return e
}

// Procedures finds procedures by lower-case name.
type Procedures map[string]*Procedure

func (c *compiler) callProcedure(cl *ast.CallProcedure, standalone bool) (stage, *chain) {
	c.Serial = true
	p := c.procs[strings.ToLower(cl.Name.Value)].In(c.Version)
	if p == nil || p.Name != cl.Name.Value && strings.EqualFold(p.Name, cl.Name.Value) {
		e := status.New(status.ProcedureNotFound, "50N42", "There is no procedure with the name `%s` registered for this database instance. Please ensure you've spelled the procedure name correctly and that the procedure is properly deployed.", cl.Name.Value)
		if strings.HasPrefix(cl.Name.Value, "gds.") && c.procs["gds.list"] != nil {
			e.Message += " Graticule has a part of GDS built in and loads no plugins: CALL gds.list() shows what it supports."
		}
		e.Detail = "ProcedureNotFound"
		panic(eval.Failure{Err: e}) // Neo4j names no place
	}
	c.batches, c.dynamic = c.batches || p.Batches, c.dynamic || p.Dynamic
	c.manages = c.manages || p.Mode == "DBMS"
	var args []eval.Expr
	if cl.HasArgs {
		if len(cl.Args) > len(p.Inputs) || len(cl.Args) < len(p.Inputs)-p.Optional {
			c.FailWith(cl, "InvalidNumberOfArguments", p.wrongArity(len(cl.Args)))
		}
		args = c.Exprs(cl.Args)
	} else {
		switch {
		case standalone:
		case len(p.Inputs) > 0:
			c.Fail(cl, "InvalidArgumentPassingMode", "Procedure call inside a query does not support passing arguments implicitly. Please pass arguments explicitly in parentheses after procedure name for %s", cl.Name.Value)
		default:
			c.Fail(cl, "InvalidArgumentPassingMode", "Procedure call is missing parentheses: %s", cl.Name.Value)
		}
		for _, in := range p.Inputs[:len(p.Inputs)-p.Optional] {
			args = append(args, c.Expr(&ast.Parameter{Span: cl.Span, Name: in}))
		}
	}
	if cl.HasArgs || len(p.Inputs) == 0 {
		c.NoteCall(p.Name, cl.Args)
	} else {
		c.NoteCall(p.Name, []ast.Expr{&ast.Parameter{Name: p.Inputs[0]}})
	}
	type output struct{ from, slot int }
	var outs []output
	var yields []string
	sub := &chain{}
	bind := func(column, name string, at ast.Node) {
		from := -1
		for i, o := range p.Outputs {
			if o == column {
				from = i
			}
		}
		if from < 0 {
			e := status.New(status.SyntaxError, "50N42", "Unknown procedure output: `%s`", column)
			e.In25 = func() *status.Error {
				return e.With("42001", status.Because("42N50", "The procedure return column '%s' is not defined for this procedure. Available output columns are: %s. Verify that the spelling is correct.", column, status.Listed(p.Outputs, "'", "'", "and")))
			}
			c.FailWith(at, "UndefinedVariable", e)
		}
		if _, ok := c.Scope.Slots[name]; ok {
			c.Fail(at, "VariableAlreadyBound", "Variable `%s` already declared", name)
		}
		slot := c.Bind(name, eval.AnyVar)
		outs, yields = append(outs, output{from, slot}), append(yields, column)
		sub.columns, sub.slots = append(sub.columns, name), append(sub.slots, slot)
	}
	switch {
	case cl.YieldStar || (standalone && !cl.HasYield):
		for _, o := range p.Outputs {
			bind(o, o, cl)
		}
	default:
		for _, y := range cl.Yield {
			name := y.Column.Value
			if y.Alias != nil {
				name = y.Alias.Value
			}
			bind(y.Column.Value, name, y)
		}
	}
	var where eval.Expr
	if cl.Where != nil {
		where = c.Boolean(cl.Where)
	}
	if !standalone || len(p.Outputs) == 0 {
		sub = nil
	}
	void, optional := len(p.Outputs) == 0, cl.Optional
	return flat(func(r *eval.Run, f eval.Frame, emit func() error) error {
		values := make([]graph.Value, len(args))
		for i, a := range args {
			v, err := a(r, f)
			if err != nil {
				return err
			}
			values[i] = v
		}
		if executionOf(r).env.Host != nil {
			if err := executionOf(r).env.Host.MayCall(p); err != nil {
				return err
			}
		}
		found := false
		err := p.rows(r, &yields, values, func(row []graph.Value) error {
			if void {
				return nil
			}
			for _, o := range outs {
				f[o.slot] = row[o.from]
			}
			if where != nil {
				if v, err := where(r, f); err != nil || !v.IsTrue() {
					return err
				}
			}
			found = true
			return emit()
		})
		if err != nil {
			return err
		}
		if void || optional && !found {
			for _, o := range outs {
				f[o.slot] = graph.Null
			}
			return emit()
		}
		return nil
	}), sub
}
