package trigger

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/packstream"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/replication"
	"graticule/status"
)

// Config is what a Runner needs of its server.
type Config struct {
	// Catalog returns the newest state.
	Catalog func() *catalog.State
	Prepare func(statement string, language int) (*cypher.Prepared, error)
	// Transact runs a statement in an auto-commit transaction of the server itself, and returns its last commit.
	Transact func(context.Context, Transaction) (replication.Position, error)
	Log      *slog.Logger
	Runs     *prometheus.CounterVec // by database, phase and outcome
	Waiting  *prometheus.GaugeVec   // by database
}

// Runner runs the triggers of all databases on one server. A nil Runner runs none.
type Runner struct {
	cfg  Config
	life context.Context // of the later phases, which outlast a replica that moves away
	stop context.CancelFunc

	ended atomic.Int64 // runs of later phases

	mu       sync.Mutex
	backlogs map[string]*backlog // by database id; none is empty
	bytes    int64               // of all
	closed   bool
	running  sync.WaitGroup
}

// New returns an idle Runner.
func New(cfg Config) *Runner {
	r := &Runner{cfg: cfg, backlogs: map[string]*backlog{}}
	r.life, r.stop = context.WithCancel(context.Background())
	return r
}

type withinKey struct{}

// Within reports whether ctx is that of a trigger's statement.
func Within(ctx context.Context) bool { return ctx.Value(withinKey{}) != nil }

// Enter returns the context of a trigger's statement.
func Enter(ctx context.Context) context.Context { return context.WithValue(ctx, withinKey{}, true) }

// Active reports whether a database has triggers that are not paused.
func (r *Runner) Active(d *catalog.Database) bool { return r.current(d) != nil }

// current returns the newest entry of a database if it has active triggers. The entry that a transaction began with
// would miss those that were installed since.
func (r *Runner) current(d *catalog.Database) *catalog.Database {
	if r == nil {
		return nil
	}
	now := r.cfg.Catalog().Database(d.Name)
	if now == nil || now.ID != d.ID || !slices.ContainsFunc(now.Triggers, func(t catalog.Trigger) bool { return !t.Paused }) {
		return nil
	}
	return now
}

func inPhase(d *catalog.Database, phases ...string) []catalog.Trigger {
	var out []catalog.Trigger
	for _, t := range d.Triggers {
		if !t.Paused && slices.Contains(phases, t.Phase) {
			out = append(out, t)
		}
	}
	return out
}

// Attempt is a transaction that is about to commit.
type Attempt struct {
	Database *catalog.Database
	Store    *graphstore.Tx
	Metadata *graph.Map
	Memory   *exec.Account // is charged for the changes
	// Run executes a statement in the transaction, to its end.
	Run func(ctx context.Context, statement *cypher.Prepared, params *graph.Map) error
}

// Event is what an attempt has changed, with the triggers of that moment.
type Event struct {
	database *catalog.Database
	metadata *graph.Map
	changes  []*graphstore.Change
	bytes    int64

	position, time int64 // -1 until it is committed
	bookmark       string
}

// changeOverhead is the memory of a change and its entries, beside the properties.
const changeOverhead = 512

func newEvent(d *catalog.Database, a Attempt) (*Event, error) {
	e := &Event{database: d, metadata: a.Metadata, position: -1, time: -1}
	return e, a.Store.EachChange(func(c *graphstore.Change) error {
		with, without := added.states(c)
		size := changeOverhead + int64(graph.MapOf(with.Properties).Size()+graph.MapOf(without.Properties).Size())
		e.changes, e.bytes = append(e.changes, c), e.bytes+size
		return a.Memory.Take(size)
	})
}

// language returns the version of Cypher of a trigger. One from before format level 4 follows its database.
func (e *Event) language(t catalog.Trigger) int { return cmp.Or(t.Language, e.database.Language) }

// params returns the parameters of a trigger. As in APOC, its own replace those of the event, but not its name.
func (e *Event) params(t catalog.Trigger) *graph.Map {
	params := graph.NewMap(8)
	newParameters(t.Phase, e.changes).addTo(params, t.Statement)
	params.Put("transactionId", graph.Int(e.position))
	params.Put("commitTime", graph.Int(e.time))
	params.Put("metaData", graph.MapOf(e.metadata))
	if own := Decode(t.Params); own.Kind() == graph.KindMap {
		for i := range own.AsMap().Len() {
			params.Put(own.AsMap().At(i))
		}
	}
	params.Put("trigger", graph.String(t.Name))
	return params
}

// Decode reads the selector or the parameters of a trigger.
func Decode(encoded []byte) graph.Value {
	d := packstream.Decoder{B: encoded, UTC: true, Servers: true}
	return d.Value()
}

// Before runs the before phase. It returns the event for the other phases, also with an error; nil if they have nothing
// to do.
func (r *Runner) Before(ctx context.Context, a Attempt) (*Event, error) {
	d := r.current(a.Database)
	if d == nil {
		return nil, nil
	}
	first := inPhase(d, before)
	later := !Within(ctx) && len(inPhase(d, after, afterAsync, rollback)) > 0
	if len(first) == 0 && !later {
		return nil, nil
	}
	e, err := newEvent(d, a)
	if err != nil || len(e.changes) == 0 {
		return nil, err
	}
	writes := a.Store.WriteCount()
	err = r.runBefore(Enter(ctx), a, e, first)
	if !later {
		return nil, err
	}
	if err == nil && a.Store.WriteCount() != writes { // the other phases see what the triggers have written, too
		a.Memory.Give(e.bytes)
		if e, err = newEvent(d, a); err != nil {
			return nil, err
		}
	}
	return e, err
}

// runBefore runs all triggers despite a failing one, and reports them together.
func (r *Runner) runBefore(ctx context.Context, a Attempt, e *Event, triggers []catalog.Trigger) error {
	var failures []string
	for _, t := range triggers {
		statement, err := r.cfg.Prepare(t.Statement, e.language(t))
		if err == nil {
			err = a.Run(ctx, statement, e.params(t))
		}
		switch {
		case err == nil:
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case contention.CauseOf(err) != contention.Other, failure.Of(err).Transient(): // the transaction may be run again
			return err
		default:
			failures = append(failures, t.Name+"="+failure.Of(err).Message)
		}
	}
	if failures == nil {
		return nil
	}
	return status.New("Neo.ClientError.Transaction.TransactionHookFailed", "50N42",
		"Error executing triggers {%s}", strings.Join(failures, ", "))
}

// Check says why a statement could never run as a trigger in a phase.
func (r *Runner) Check(text, phase string, language int) error {
	p, err := r.cfg.Prepare(text, language)
	switch {
	case err != nil:
		return err
	case p.Command() != nil || len(p.Graphs()) > 0:
		return status.New(status.ArgumentError, "22N04", "A trigger must be a query on its own database: no command, and no USE.")
	case phase == before && p.Batches():
		return ErrSeparateCommit
	}
	return nil
}

// ErrSeparateCommit refuses what would outlast an attempt, and so be done again by the next.
var ErrSeparateCommit = status.New(status.ArgumentError, "22N04",
	"A 'before' trigger cannot start transactions or jobs, or call admin procedures. Use the phase 'after'.")
