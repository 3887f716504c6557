package exec

import (
	"cmp"
	"context"
	"net/netip"
	"time"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/internal/spill"
	"graticule/status"
)

// Environment is what a run needs from outside.
type Environment struct {
	Graph       Graph
	Params      *graph.Map
	Statement   time.Time // the statement's clock, and the transaction's
	Transaction time.Time
	Zone        *time.Location
	DatabaseID  string
	Database    string // its name, "" when USE is not looked at
	Server      any    // passed to procedures
	Imports     Imports
	Alias       func(name string) bool // whether a name is another one of the database; may be nil
	// Show gives the columns and rows of SHOW and TERMINATE commands within a query.
	Show func(ctx context.Context, cmd ast.Command) (columns []string, rows [][]graph.Value, err error)

	Host    Host        // nil: there are no transactions of their own, and no help
	Account *Account    // of the transaction; nil: nothing is counted
	Disk    *spill.Disk // for rows that do not fit; nil: none are written
	Workers *Workers    // that may help; nil: there are none

	Secondary bool // the graph is that of a secondary, which takes no part in commits

	Scheduler Scheduler // nil: the run never waits for its turn

	inBatch bool // of CALL IN TRANSACTIONS
}

// Scheduler hears at short intervals that a run is at work, and may make it wait. Concurrent inner transactions call it
// at the same time.
type Scheduler interface {
	Checkpoint(keptBytes int64) error
}

// Host is the transaction that a run is part of.
type Host interface {
	// MayCall refuses a procedure that the user may not execute.
	MayCall(*Procedure) error
	// Begin starts a transaction of CALL … IN TRANSACTIONS.
	Begin(ctx context.Context) (InnerTransaction, error)
	// Renew gives a Graph in place of Environment.Graph, which holds what those committed.
	Renew() (Graph, error)
	// Heed says whether what is read from now on must still hold when the transaction commits.
	Heed(reads bool)
	// Share gives the Graph for another goroutine that reads, nil when it cannot.
	Share() Graph
}

// Imports says where LOAD CSV may read.
type Imports struct {
	Dir     string         // the only folder that file URLs reach; "" turns them off
	Blocked []netip.Prefix // networks that http(s) URLs must not reach
	Denied  []netip.Prefix // networks that this user is denied
	Refused error          // why this user may load nothing; nil: they may

	StandardQuotes   bool // LOAD CSV does not read \" as a quote
	NoFiles          bool // nothing reads files
	NoProcedureFiles bool // procedures read no files
	Export           bool // procedures may write files into Dir
}

// Counters are what a statement changed, by Neo4j's names.
type Counters struct {
	NodesCreated, NodesDeleted, RelsCreated, RelsDeleted, PropertiesSet, LabelsAdded, LabelsRemoved int64
	IndexesAdded, IndexesRemoved, ConstraintsAdded, ConstraintsRemoved, SystemUpdates               int64
}

// Map gives the counters that are not zero, nil when all are.
func (c *Counters) Map() *graph.Map {
	if *c == (Counters{}) {
		return nil
	}
	m := graph.NewMap(4)
	for _, x := range []struct {
		name string
		n    int64
	}{
		{"nodes-created", c.NodesCreated}, {"nodes-deleted", c.NodesDeleted}, {"relationships-created", c.RelsCreated}, {"relationships-deleted", c.RelsDeleted},
		{"properties-set", c.PropertiesSet}, {"labels-added", c.LabelsAdded}, {"labels-removed", c.LabelsRemoved}, {"indexes-added", c.IndexesAdded},
		{"indexes-removed", c.IndexesRemoved}, {"constraints-added", c.ConstraintsAdded}, {"constraints-removed", c.ConstraintsRemoved}, {"system-updates", c.SystemUpdates},
	} {
		if x.n != 0 {
			m.Put(x.name, graph.Int(x.n))
		}
	}
	if c.SystemUpdates > 0 {
		m.Put("contains-system-updates", graph.True)
	} else {
		m.Put("contains-updates", graph.True)
	}
	return m
}

func newRun(ctx context.Context, env *Environment) *eval.Run { return new(execution).begin(ctx, env) }

// begin prepares an execution that is new or recycled.
func (e *execution) begin(ctx context.Context, env *Environment) *eval.Run {
	if e.env, e.account = env, env.Account; e.account == nil {
		e.account = &Account{}
	}
	r := &e.run
	*r = eval.Run{
		Ctx: ctx, Done: ctx.Done(), Graph: env.Graph, Params: env.Params, Weight: 1, Owner: e, Patterns: &e.patterns,
		Memory: e.account, LimitBytes: e.account.Limit, Share: e.account.share(), Disk: env.Disk, Scheduler: env.Scheduler,
		Number: r.Number,
	}
	if r.Params == nil {
		r.Params = &graph.Map{}
	}
	r.Context = fn.Context{
		Entities: r, Room: r.Room, Alive: r.Check, Done: r.Done, Statement: env.Statement, Transaction: env.Transaction,
		Zone: cmp.Or(env.Zone, time.UTC), DatabaseID: env.DatabaseID,
	}
	return r
}

// Add sums the changes of another run.
func (c *Counters) Add(o *Counters) {
	c.NodesCreated += o.NodesCreated
	c.NodesDeleted += o.NodesDeleted
	c.RelsCreated += o.RelsCreated
	c.RelsDeleted += o.RelsDeleted
	c.PropertiesSet += o.PropertiesSet
	c.LabelsAdded += o.LabelsAdded
	c.LabelsRemoved += o.LabelsRemoved
}

// execution is all state of one run of a statement.
type execution struct {
	run      eval.Run
	patterns match.State

	csvFailure string // the record that was at hand when the statement failed
	env        *Environment
	counters   Counters
	warnings   []status.Notification   // about the data that was read
	committed  int                     // transactions of CALL … IN TRANSACTIONS
	waiting    *renewed                // keeps rows until they are committed
	ahead      map[*remote]*invocation // what the next run of a fragment takes
	kept       kept
	linked     *linked // nil unless its plan may keep it
	appended   map[*appender]*appendedLists
	serial     bool // no part of it may run on several cores
	account    *Account
	depth      int                              // of statements that procedures run
	prepare    func(text string) (*Plan, error) // compiles those
}

// kept is what subqueries keep from one row to the next. It holds for one graph.
type kept struct {
	chains  map[*chain]*standing
	matches map[*match.Pattern]*matchSink
	results map[any][]graph.Value // of those that are the same for every row
}

// put sets an entry of a map that may be nil.
func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

func executionOf(r *eval.Run) *execution { return r.Owner.(*execution) }
