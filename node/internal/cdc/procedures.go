package cdc

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graph/temporal"
	"graticule/graphstore"
	"graticule/status"
)

// Caller is the transaction that a procedure runs in, as exec.ProcedureContext.Server.
type Caller interface {
	// ChangeReader returns an error if the transaction has no replica on this server.
	ChangeReader() (Reader, error)
}

// Reader is one transaction's view of the change log.
type Reader struct {
	Database
	Snapshot *graphstore.Tx // nil between the batches of a statement
	// ToldCurrent is set once the transaction has called db.cdc.current().
	ToldCurrent *atomic.Bool
}

// operationNamed returns the last part of the name of a procedure that reads the change log, or else "".
func operationNamed(procedure string) string {
	name, ok := strings.CutPrefix(strings.TrimPrefix(procedure, "db."), "cdc.")
	if ok && (name == "query" || name == "current" || name == "earliest" || name == "idBefore") {
		return name
	}
	return ""
}

// Procedures returns db.cdc.* and the older cdc.*.
func Procedures() (all []*exec.Procedure) {
	for _, prefix := range []string{"db.cdc.", "cdc."} {
		query := exec.Declare("READ", prefix+`query(from =  :: STRING, selectors = [] :: LIST<MAP>) :: `+
			"(id :: STRING, txId :: INTEGER, seq :: INTEGER, metadata :: MAP, event :: MAP)",
			"Streams the captured changes after a change identifier that match any of the selectors.", nil)
		query.Admin, query.Call, query.Stream = true, nil, streamChanges
		current := exec.Declare("READ", prefix+"current() :: (id :: STRING)",
			"Returns the change identifier of this transaction's snapshot.", oneIdentifier(Reader.current))
		current.In25 = exec.Declare("READ", prefix+"current() :: (id :: STRING, txCommitTime :: ZONED DATETIME)",
			current.Description, oneIdentifier(Reader.current))
		all = append(all, query, current,
			exec.Declare("READ", prefix+"earliest() :: (id :: STRING)",
				"Returns the change identifier after which all changes are retained.", oneIdentifier(Reader.earliest)))
	}
	translate := exec.Declare("READ", "db.cdc.translateId(from :: STRING) :: (id :: STRING)",
		"Returns a change identifier of another database as one of this database, if this one holds its transaction.",
		oneIdentifier(Reader.translate))
	translate.Admin = true
	return append(all, translate, exec.Declare("READ", "db.cdc.idBefore(time :: ZONED DATETIME) :: (id :: STRING)",
		"Returns the change identifier after which come the changes committed at or after a time.", oneIdentifier(Reader.before)))
}

// withReader calls read with a Reader that has a snapshot.
func withReader(c *exec.ProcedureContext, read func(Reader) error) error {
	r, err := c.Server.(Caller).ChangeReader()
	if err != nil {
		return err
	}
	if r.Snapshot == nil {
		return r.onNewest(c.Context, read)
	}
	return read(r)
}

func (r Reader) onNewest(ctx context.Context, read func(Reader) error) (err error) {
	if r.Snapshot, err = r.Store.Begin(ctx, graphstore.TxConfig{}); err != nil {
		return r.explain(err, "")
	}
	defer r.Snapshot.Close()
	return read(r)
}

type positionFunc func(Reader, context.Context, []graph.Value) (graphstore.ChangePosition, error)

// oneIdentifier makes a procedure whose row has an identifier and, for those that declare it, its commit time.
func oneIdentifier(find positionFunc) func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
	return func(c *exec.ProcedureContext, args []graph.Value) (rows [][]graph.Value, err error) {
		err = withReader(c, func(r Reader) error {
			if !r.Snapshot.Capture().On() {
				return r.explain(graphstore.ErrCaptureOff, "")
			}
			at, err := find(r, c.Context, args)
			rows = [][]graph.Value{{graph.String(r.identifier(at)), timeValue(at.Time)}}
			return err
		})
		return rows, err
	}
}

func (r Reader) current(context.Context, []graph.Value) (graphstore.ChangePosition, error) {
	r.ToldCurrent.Store(true)
	return r.Snapshot.Capture().Last, nil
}

func (r Reader) earliest(context.Context, []graph.Value) (graphstore.ChangePosition, error) {
	return r.Snapshot.EarliestChange()
}

func (r Reader) before(_ context.Context, args []graph.Value) (graphstore.ChangePosition, error) {
	if len(args) == 0 || args[0].Kind() != graph.KindDateTime {
		return graphstore.ChangePosition{}, status.New(status.TypeError, "22N01", "The time must be a ZONED DATETIME.")
	}
	at, err := r.Snapshot.ChangeBefore(time.Unix(args[0].EpochSeconds(), int64(args[0].NanosOfSecond())))
	asked, reached := temporal.Format(args[0]), temporal.Format(timeValue(at.Time))
	switch {
	case errors.Is(err, graphstore.ErrBeforeCapture):
		return at, status.New(invalidIdentifier, "52N29",
			"Database '%s' has no changes from %s: Change Data Capture was last enabled at %s.", r.Name, asked, reached)
	case errors.Is(err, graphstore.ErrChangesExpired):
		return at, status.New(scanFailure, "52N38", "This server's replica of database '%s' no longer retains all changes "+
			"from %s: those up to %s have expired.", r.Name, asked, reached)
	}
	return at, r.explain(err, "")
}

// translate never guesses: a copy of a database numbers its transactions anew, and a wrong position would be a gap.
func (r Reader) translate(ctx context.Context, args []graph.Value) (graphstore.ChangePosition, error) {
	from, err := identifierArgument(args)
	if err != nil {
		return graphstore.ChangePosition{}, err
	}
	id, err := parseIdentifier(from)
	if err != nil || id.database == tagOf(r.ID) {
		return id.ChangePosition, err
	}
	err = r.Snapshot.ReadChanges(ctx, id.ChangePosition, func(*graphstore.ChangeCommit, uint32, *graphstore.Change) error {
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return id.ChangePosition, r.explain(err, from)
}

var errFound = errors.New("the position is valid")

func identifierArgument(args []graph.Value) (string, error) {
	switch {
	case len(args) == 0 || args[0].IsNull():
		return "", nil
	case args[0].Kind() != graph.KindString:
		return "", status.New(status.TypeError, "22N01", "A change identifier must be a STRING, not %s.", args[0].Kind())
	}
	return args[0].AsString(), nil
}

func streamChanges(c *exec.ProcedureContext, args []graph.Value, emit func([]graph.Value) error) error {
	q := query{emit: emit, ids: c.Yields("id"), metadata: c.Yields("metadata"), events: c.Yields("event")}
	from, err := identifierArgument(args)
	if err == nil && len(args) > 1 {
		q.selectors, err = parseSelectors(args[1])
	}
	if err != nil {
		return err
	}
	return withReader(c, func(r Reader) error { return r.query(c.Context, from, &q) })
}

func (r Reader) query(ctx context.Context, from string, q *query) error {
	after := r.Snapshot.Capture().Last
	if from != "" {
		var err error
		if after, err = r.position(from); err != nil && !r.Snapshot.Capture().On() {
			return r.explain(graphstore.ErrCaptureOff, from)
		} else if err != nil {
			return err
		}
	}
	scan := func(r Reader) error { return q.scan(ctx, r, after, from) }
	if after.Index <= r.Snapshot.Position().Index {
		return scan(r)
	}
	if err := r.await(ctx, after.Index, from); err != nil {
		return err
	}
	if err := r.onNewest(ctx, scan); err != nil || q.emitted || !r.ToldCurrent.Load() {
		return err
	}
	// Without rows, clients go on from what db.cdc.current() gave them, and would get changes twice.
	return status.New(status.Outdated, "50N42", "This transaction's db.cdc.current() lies before the change identifier "+
		"'%s', because the replica was behind. It has caught up: run the transaction again.", from)
}
