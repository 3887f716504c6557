package exec

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/fragment"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/project"
	"graticule/cypher/internal/rewrite"
	"graticule/graph"
	"graticule/status"
)

// Plan is a compiled query, safe to run many times and at once.
type Plan struct {
	version int // of the language
	query   *queryPlan
	width   int
	Columns []string
	Reads   bool
	Writes  bool
	Params  []string // parameters the query names
	serial  bool     // it has parts that go by the order of rows
	Batches bool     // it commits transactions of its own: it runs once
	Dynamic bool     // it calls a Procedure that is Dynamic
	Alone   bool     // it has CALL … IN TRANSACTIONS: it runs outside any transaction of the client
	Manages bool     // it calls a procedure of mode DBMS
	Calls   []Call   // of procedures, and of functions that may read the whole graph
	prepare func(text string) (*Plan, error)

	// What a procedure must heed when it runs the plan.
	Uses      []string // graphs that USE names
	Explained bool     // it begins with EXPLAIN

	userFunctions []string   // that it calls
	independent   []*remote  // fragments that start with it
	idle          *sync.Pool // of executions with linked operators; nil if it keeps none
}

// Library is what queries may call.
type Library struct {
	Functions  map[string]*fn.Function
	Procedures Procedures
	Prepare    func(text string) (*Plan, error) // compiles the statements that procedures run
	// Stepwise has each clause wait for all rows of the one before, as the language
	// defines it. It is slow, and for tests: the answers must be the same.
	Stepwise bool
	// Without names optional passes of the planner that are left out, for tests.
	Without []string
}

// build returns the logical plan of a query, which may be nil.
func (lib Library) build(q *ast.Query, source string) *logical.Statement {
	return logical.Build(q, source, logical.Library{Functions: lib.Functions, Procedure: func(name string) logical.Procedure {
		p := lib.Procedures[name]
		return logical.Procedure{Writes: p.writes(), Commits: p != nil && p.Batches}
	}})
}

// Compile compiles the query of a statement. Errors are *status.Error.
func Compile(s *ast.Statement, lib Library) (p *Plan, err error) { return CompileOuter(s, nil, lib) }

// CompileOuter is Compile for a statement on a composite database, whose fragments are in cut.
func CompileOuter(s *ast.Statement, cut *fragment.Statement, lib Library) (p *Plan, err error) {
	defer func() {
		if x := recover(); x != nil {
			f, ok := x.(eval.Failure)
			if !ok {
				panic(x)
			}
			p, err = nil, f.Err
		}
	}()
	options := rewrite.Options{Without: lib.Without, Stepwise: lib.Stepwise, Composite: cut != nil}
	plan := rewrite.Run(lib.build(s.Query, s.Source), options)
	c := newCompiler(plan, s.Version, lib)
	if cut != nil {
		c.cutting = &cutting{Statement: cut, callers: map[*ast.SingleQuery]*eval.Scope{}}
	}
	if c.Writes = plan.Root.Writes(); c.Writes {
		c.written = plan.QueryEffects(plan.Root).Writes
	}
	q := c.query(plan.Root, false)
	p = &Plan{version: s.Version, Batches: c.batches || c.alone, Alone: c.alone, serial: c.Serial || c.Writes || c.alone, query: q, width: c.Width + 1, Columns: q.columns, Reads: c.reads, Writes: c.Writes, Manages: c.manages, prepare: c.prepare}
	p.independent, p.Dynamic = c.independent(), c.dynamic
	if cut == nil && q.keepsNothing() {
		p.idle, q.chains[0].reusable = &sync.Pool{New: func() any { return new(execution) }}, true
	}
	for _, call := range c.Calls {
		p.Calls = append(p.Calls, Call{call.Name, call.Args})
	}
	for name := range c.Params {
		p.Params = append(p.Params, name)
	}
	slices.Sort(p.Params)
	p.userFunctions = c.UserFunctions
	return p, nil
}

// Result streams the rows of one run. It belongs to one goroutine; Close must
// be called.
type Result struct {
	run   *eval.Run // nil once it is closed, if the plan has taken it back
	plan  *Plan
	from  *coroutine // from the first Fetch to the end of the run
	ended bool
	shut  bool
	whole bool        // it has ended without an error
	rows  *resultRows // fetched from the run, not handed out yet
	Rows  int64       // rows handed out so far
}

// resultRows are some rows on their way to the client, side by side.
type resultRows struct {
	values []graph.Value
	n, at  int  // rows, and those handed out
	last   bool // the run has ended, without an error
}

// resultBatch is the most rows that a run makes before they are fetched: going
// to and fro between the run and its reader for each row costs more than most rows.
const resultBatch = 256

// resultBytes ends such a batch early, about.
const resultBytes = 64 << 10

// Start begins a run. Nothing happens before the first Fetch.
func (p *Plan) Start(ctx context.Context, env Environment) (*Result, error) {
	if err := p.checkFunctions(env.Host); err != nil {
		return nil, err
	}
	var r *eval.Run
	if p.idle != nil {
		r = p.idle.Get().(*execution).begin(ctx, &env)
	} else {
		r = newRun(ctx, &env)
	}
	r.Width, r.Writes, executionOf(r).serial = p.width, p.Writes, p.serial
	r.Context.Version, executionOf(r).prepare = p.version, p.prepare
	var missing []string
	for _, name := range p.Params {
		if _, ok := r.Params.Get(name); !ok {
			missing = append(missing, name)
		}
	}
	if missing != nil {
		return nil, status.InVersion(p.version, MissingParameters(missing, r.Params.Keys()))
	}
	res := &Result{run: r, plan: p, rows: &resultRows{}}
	return res, nil
}

// carryOut makes all rows.
func (res *Result) carryOut(push func(*resultRows) error) error {
	r, slots := res.run, res.plan.query.resultSlots()
	batch, size, bytes := res.rows, 1, int64(0) // the first row is not kept waiting
	first := make(eval.Frame, res.plan.width)
	if len(res.plan.independent) > 0 {
		ahead := startAhead(r, res.plan.independent, []eval.Frame{first})
		defer ahead.close()
		ahead.at(0)
	}
	err := res.plan.query.run(r, first, func(f eval.Frame) error {
		for _, s := range slots {
			v, err := r.Hydrate(f[s])
			if err != nil {
				return err
			}
			batch.values = append(batch.values, v)
			bytes += eval.ValueSize(v)
		}
		if batch.n++; batch.n < size && bytes < resultBytes {
			return nil
		}
		if err := push(batch); err != nil {
			return err
		}
		batch.values, batch.n, batch.at = batch.values[:0], 0, 0
		bytes, size = 0, min(2*size, resultBatch)
		return nil
	})
	if err != nil && err != errClosed && executionOf(r).waiting != nil && r.Ctx.Err() == nil {
		executionOf(r).waiting.fail()
	}
	if batch.n > 0 && err != errClosed {
		batch.last = err == nil
		if closed := push(batch); closed != nil {
			return closed
		}
	}
	return remarked(r, err, res.plan.Alone)
}

// remarked adds to an error at which record of a CSV file it was met and, for a
// statement that runs alone, how many transactions were committed before it.
func remarked(r *eval.Run, err error, alone bool) error {
	var remarks []string
	if executionOf(r).csvFailure != "" {
		remarks = append(remarks, executionOf(r).csvFailure)
	}
	if alone {
		remarks = append(remarks, fmt.Sprintf("Transactions committed: %d", executionOf(r).committed))
	}
	if err == nil || err == errClosed || remarks == nil || r.Ctx.Err() != nil && !alone {
		return err
	}
	return status.Remarked(err, strings.Join(remarks, ", "))
}

// MissingParameters is the error of parameters that were not given; others were.
func MissingParameters(names, others []string) error {
	e := status.New(status.ParameterMissing, "50N42", "Expected parameter(s): %s", strings.Join(names, ", "))
	e.Detail = "MissingParameter"
	e.In25 = func() *status.Error {
		return e.With("42001", status.Because("42N81", "Expected %s, but got %s.", dollars(names), dollars(others)))
	}
	return e
}

// dollars lists parameters as they are written.
func dollars(names []string) string {
	return status.Listed(names, "$`", "`", "and")
}

// Fetch calls emit for at most limit rows (limit < 0: all that are left) and
// tells whether there may be more. The row is reused.
func (res *Result) Fetch(limit int64, emit func(row []graph.Value) error) (more bool, err error) {
	for n := int64(0); limit < 0 || n < limit; n++ {
		if res.ended {
			return false, nil
		}
		if res.rows.at == res.rows.n {
			if more, err := res.next(); !more {
				return false, err
			}
		}
		width := len(res.plan.Columns)
		row := res.rows.values[res.rows.at*width : (res.rows.at+1)*width]
		res.rows.at++
		res.Rows++
		if err := emit(row); err != nil {
			return false, err
		}
	}
	if !res.ended && res.rows.last && res.rows.at == res.rows.n { // known without work: the client need not ask once more
		return res.next()
	}
	return !res.ended, nil
}

// next gets more rows from the run and tells whether there were any.
func (res *Result) next() (more bool, err error) {
	if res.from == nil {
		res.from = startCoroutine(executionOf(res.run).env.Workers, res.carryOut)
	}
	rows, err, ok := res.from.next()
	if !ok {
		res.ended, res.whole, res.from = true, err == nil, nil
		return false, status.InVersion(res.plan.version, err)
	}
	res.rows = rows
	return true, nil
}

// Counters gives what the run changed so far.
func (res *Result) Counters() *Counters {
	if res.run == nil {
		return &Counters{}
	}
	return &executionOf(res.run).counters
}

// Close ends the run, finished or not.
func (res *Result) Close() {
	if res.ended = true; res.shut {
		return
	}
	res.shut = true
	defer func() {
		if res.run.GiveBack(); res.whole && res.run.Profile == nil && res.plan.recycle(executionOf(res.run)) {
			res.run = nil
		}
	}()
	if res.from != nil {
		res.from.close()
		res.from = nil
	}
}

// newCompiler returns a compiler for the expressions of a plan and for its queries.
func newCompiler(plan *logical.Statement, version int, lib Library) *compiler {
	c := &compiler{}
	c.Plan, c.Source, c.Version, c.Functions = plan, plan.Source, version, lib.Functions
	c.procs, c.prepare, c.stepwise = lib.Procedures, lib.Prepare, lib.Stepwise
	c.Scope, c.Params, c.Searching = eval.NewScope(), map[string]bool{}, c.patternOrSubquery
	return c
}

// compiler compiles the pipelines of a statement.
type compiler struct {
	project.Compiler
	procs        Procedures
	prepare      func(text string) (*Plan, error)
	reads        bool
	written      logical.Access              // by the whole statement
	appenders    map[*ast.Property]*appender // by the targets of their items
	manages      bool
	alone        bool     // there is a CALL … IN TRANSACTIONS
	batches      bool     // there is a procedure that commits transactions of its own
	dynamic      bool     // there is one that runs updates given as text
	stepwise     bool     // see Library
	batchClauses int      // IN TRANSACTIONS compiled so far
	cutting      *cutting // nil unless in the outer scope of a composite database
}
