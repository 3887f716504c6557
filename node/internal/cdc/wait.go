package cdc

import (
	"context"
	"errors"
	"slices"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/status"
)

// Replica is this server's replica of a database.
type Replica interface {
	// FollowCapture waits until the store captures changes if the catalog says so, and only then.
	FollowCapture(context.Context) error
	// Current waits until the store has all that was committed before the call.
	Current(context.Context) error
}

// Database is what the procedures read.
type Database struct {
	ID, Name string
	Store    *graphstore.Store
	Replica  Replica
	Timeout  time.Duration // of the wait for an identifier
}

// Uses reports whether a statement calls one of the procedures.
func Uses(calls []exec.Call) bool {
	return slices.ContainsFunc(calls, func(c exec.Call) bool { return operationNamed(c.Name) != "" })
}

// Prepare waits for what a statement's calls need, as far as that is known before it runs. A snapshot that is taken
// afterwards gives a db.cdc.current() that is not behind the identifier of a db.cdc.query() beside it.
func (d Database) Prepare(ctx context.Context, calls []exec.Call, params *graph.Map) error {
	if err := d.Replica.FollowCapture(ctx); err != nil {
		return err
	}
	for _, c := range calls {
		if from := c.Argument(0, params); operationNamed(c.Name) == "query" && from.Kind() == graph.KindString {
			if at, err := d.position(from.AsString()); err == nil { // otherwise the call reports it
				if err := d.await(ctx, at.Index, from.AsString()); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// askLeaderAfter is how long an identifier is waited for before the leader is asked whether it exists.
const askLeaderAfter = time.Second

var errFuture = errors.New("the leader has not reached the position")

// await blocks until the store has applied the entry of an identifier. Clients answer FutureIdentifier by skipping to
// the present, so they get it only once the leader has confirmed that there is no such entry.
func (d Database) await(outer context.Context, index uint64, id string) error {
	if d.Store.Applied().Index >= index {
		return nil
	}
	ctx, end := context.WithCancelCause(outer)
	defer end(nil)
	ctx, stop := context.WithTimeout(ctx, d.Timeout)
	defer stop()
	defer time.AfterFunc(min(askLeaderAfter, d.Timeout/2), func() {
		if d.Replica.Current(ctx) == nil {
			end(errFuture)
		}
	}).Stop()
	_ = d.Store.WaitApplied(ctx, index) // the cases below say why it has ended
	switch applied := d.Store.Applied().Index; {
	case applied >= index:
		return nil
	case outer.Err() != nil:
		return context.Cause(outer)
	case errors.Is(context.Cause(ctx), errFuture):
		return status.New(futureIdentifier, "52N30",
			"The change identifier '%s' names a transaction that database '%s' has not committed.", id, d.Name)
	default:
		return status.New(status.BookmarkTimeout, "08N13", "This server's replica of database '%s' has not reached "+
			"the change identifier '%s' within %s: it is at transaction %d of %d. Try again, or ask another server.",
			d.Name, id, d.Timeout, applied, index)
	}
}
