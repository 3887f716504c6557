package exec

import (
	"io"
	"strings"

	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/status"
)

// Rows are what a statement of a procedure gave.
type Rows struct {
	Columns  []string
	Values   [][]graph.Value // entities by reference
	Counters Counters
}

// nestedMax is how deep procedures may run statements that call procedures.
const nestedMax = 20

// Query runs a statement in the transaction of the call. The calling statement must
// be one that writes if this one does, but does not count its changes.
func (c *ProcedureContext) Query(text string, params *graph.Map) (*Rows, error) {
	return c.nested(executionOf(c.run).env, c.run.Graph, c.run.Writes && !c.reads, text, params)
}

// Look is Query for a statement whose rows are dealt with in transactions of Begin:
// what those change of it does not stop the transaction of the call.
func (c *ProcedureContext) Look(text string, params *graph.Map) (*Rows, error) {
	if plan, err := executionOf(c.run).prepare(text); err == nil && !plan.Writes && executionOf(c.run).env.Host != nil {
		executionOf(c.run).env.Host.Heed(false)
		defer executionOf(c.run).env.Host.Heed(true)
	}
	return c.Query(text, params)
}

// Keep counts bytes that the procedure keeps, until its rows are dealt with, and
// fails when there is no room for them or the statement was ended.
func (c *ProcedureContext) Keep(bytes int64) error { return c.run.Grow(bytes) }

// Functions gives what functions are called with, which read entities too.
func (c *ProcedureContext) Functions() *fn.Context { return &c.run.Context }

// Begin starts a transaction beside that of the call, for QueryIn.
func (c *ProcedureContext) Begin() (InnerTransaction, error) {
	if executionOf(c.run).env.Host == nil {
		return nil, status.New(status.TransactionStartFailed, "50N42", "Transactions of their own cannot be started here. Call the procedure outside a transaction.")
	}
	return executionOf(c.run).env.Host.Begin(c.Context)
}

// QueryIn runs a statement in a transaction of Begin.
func (c *ProcedureContext) QueryIn(tx InnerTransaction, text string, params *graph.Map) (*Rows, error) {
	env := *executionOf(c.run).env
	env.Account = &Account{Pool: executionOf(c.run).account.Pool, Limit: executionOf(c.run).account.Limit} // what it writes ends with tx
	defer env.Account.Close()
	return c.nested(&env, tx.Graph(), true, text, params)
}

// Open opens a file of the import folder, or an address, as LOAD CSV does.
func (c *ProcedureContext) Open(address string) (io.ReadCloser, error) {
	return c.OpenWith(address, Request{})
}

// OpenWith is Open that sends an HTTP(S) address a request other than a plain GET.
func (c *ProcedureContext) OpenWith(address string, request Request) (io.ReadCloser, error) {
	if executionOf(c.run).env.Imports.NoProcedureFiles && strings.HasPrefix(strings.ToLower(address), "file:") {
		return nil, status.New(status.ProcedureCallFailed, "50N42", "Import from files is turned off by apoc.import.file.enabled=false.")
	}
	return openCSV(c.Context, executionOf(c.run).env.Imports, address, request)
}

// ImportDir returns the import folder, "" when there is none.
func (c *ProcedureContext) ImportDir() string { return executionOf(c.run).env.Imports.Dir }

// Host returns the transaction of the call; it may be nil.
func (c *ProcedureContext) Host() Host { return executionOf(c.run).env.Host }

// CheckUse refuses the USE clauses of a statement that the procedure is to run, unless they name the database of the call.
func (c *ProcedureContext) CheckUse(graphs []string) error {
	env := executionOf(c.run).env
	for _, name := range graphs {
		if env.Database != "" && !strings.EqualFold(name, env.Database) && (env.Alias == nil || !env.Alias(name)) {
			return status.New(status.ProcedureCallFailed, "42NA5", "A procedure runs its statements on the database of the "+
				"call, '%s', so it cannot follow USE %s. Put the USE before the CALL.", env.Database, name)
		}
	}
	return nil
}

// Prepare compiles a query without running it.
func (c *ProcedureContext) Prepare(text string) (*Plan, error) {
	return executionOf(c.run).prepare(text)
}

func (c *ProcedureContext) nested(env *Environment, g Graph, writes bool, text string, params *graph.Map) (*Rows, error) {
	return c.stream(env, g, writes, text, params, func(rows *Rows, row []graph.Value) error {
		rows.Values = append(rows.Values, row)
		return c.run.Grow(eval.FrameSize(row, nil))
	})
}

// Each is Query that keeps no rows: it gives them to each, with the Rows that name their columns.
func (c *ProcedureContext) Each(text string, params *graph.Map, each func(*Rows, []graph.Value) error) (*Rows, error) {
	return c.stream(executionOf(c.run).env, c.run.Graph, c.run.Writes && !c.reads, text, params, each)
}

func (c *ProcedureContext) stream(env *Environment, g Graph, writes bool, text string, params *graph.Map,
	each func(*Rows, []graph.Value) error) (*Rows, error) {
	if executionOf(c.run).depth >= nestedMax {
		return nil, status.New(status.ProcedureCallFailed, "50N42", "Procedures that run statements are nested deeper than %d.", nestedMax)
	}
	plan, err := executionOf(c.run).prepare(text)
	if err != nil {
		return nil, err
	}
	if err := c.CheckUse(plan.Uses); err != nil {
		return nil, err
	}
	if plan.Explained {
		return &Rows{Columns: plan.Columns}, nil
	}
	if plan.Alone && env.inBatch {
		return nil, nestedBatches("A statement with batches of its own")
	}
	if host, ok := env.Host.(interface{ MayRunBatches() error }); ok && plan.Alone {
		if err := host.MayRunBatches(); err != nil {
			return nil, err
		}
	}
	if plan.Writes && !writes {
		return nil, status.New(status.Forbidden, "50N42", "Writing in read access mode not allowed. Use the procedure's writing twin.")
	}
	inner := *env
	inner.Graph, inner.Params = g, params
	if inner.Params == nil {
		inner.Params = &graph.Map{}
	}
	res, err := plan.Start(c.Context, inner)
	if err != nil {
		return nil, err
	}
	defer res.Close()
	executionOf(res.run).depth, res.run.Writes = executionOf(c.run).depth+1, writes
	rows := &Rows{Columns: plan.Columns}
	_, err = res.Fetch(-1, func(row []graph.Value) error {
		out := make([]graph.Value, len(row))
		for i, v := range row {
			out[i] = eval.Reference(v)
		}
		return each(rows, out)
	})
	rows.Counters = *res.Counters()
	return rows, err
}
