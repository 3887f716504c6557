package proxy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/failure"
	"graticule/status"
)

// ErrNotStarted marks the failure of a transaction that the executor did not take. Another server may be tried.
var ErrNotStarted = errors.New("the transaction was not started")

// Effect says at which request a statement's changes may become durable.
type Effect int

const (
	// Reads changes nothing.
	Reads Effect = iota
	// Writes commits with its transaction: at COMMIT or, if auto-commit, when rows are fetched or discarded.
	Writes
	// CommitsItself may commit as soon as it runs, as CALL IN TRANSACTIONS does.
	CommitsItself
)

// Executor is the other end of a Transaction.
type Executor struct {
	Conn    net.Conn
	Name    string                  // for error messages
	Reserve func(bytes int64) error // admits large frames; may be nil
	Lost    func()                  // called if the stream fails; may be nil
}

// Transaction is the gateway's handle of a transaction on another server. It is not safe for concurrent use.
type Transaction struct {
	ctx      context.Context
	executor Executor
	request  Request
	link     *link
	unwatch  func() bool
	leader   string
	results  int64 // statements sent; a result's id is its statement's ordinal
	fetches  int64 // fetch frames sent
	paused   int64 // the last of them that was paused
	snapshot string
	wrote    bool
	repeated bool  // see Duplicate
	inDoubt  bool  // a request that may commit was sent
	err      error // that ended the stream
}

// NewTransaction takes over the executor's stream. The first Run opens the transaction, and ctx cancels it.
func NewTransaction(ctx context.Context, executor Executor, request Request) *Transaction {
	t := &Transaction{ctx: ctx, executor: executor, request: request, link: newLink(executor.Conn)}
	go t.link.receive(executor.Reserve, nil)
	t.unwatch = context.AfterFunc(ctx, func() { _ = t.link.sendJSON(frameCancel, failure.Of(context.Cause(ctx))) })
	return t
}

// Close rolls back what is not committed. It may be called more than once.
func (t *Transaction) Close() {
	t.unwatch()
	t.link.close()
}

// Leader returns the database's leader as the executor knew it, or "".
func (t *Transaction) Leader() string { return t.leader }

// Run starts a statement.
func (t *Transaction) Run(text string, params *graph.Map, effect Effect) (*Result, error) {
	return t.RunAndFetch(text, params, effect, 0)
}

// RunAndFetch is Run that saves the round trip of the first Fetch, unless limit is 0. That call must be the next one,
// with the same limit.
func (t *Transaction) RunAndFetch(text string, params *graph.Map, effect Effect, limit int64) (*Result, error) {
	opening := t.results == 0
	if opening {
		_ = t.link.writeJSON(frameOpen, t.request, effect != CommitsItself) // await reports a failed stream
	}
	// Other statements travel with the open frame, because an abandoned attempt at them leaves nothing behind.
	if opening && effect == CommitsItself {
		if err := t.awaitOpen(); err != nil {
			return nil, err
		}
		opening = false
	}
	t.results++
	t.wrote = t.wrote || effect == Writes
	result := &Result{t: t, id: t.results, asked: limit != 0 && effect != CommitsItself}
	statement := encoding.AppendMap(packstream.AppendString(nil, text), params)
	err := t.write(frameRun, statement, effect == CommitsItself, result.asked)
	if err == nil && result.asked {
		err = t.send(frameFetch, result.fetchRequest(limit), t.wrote && !t.request.Explicit)
	}
	if err == nil && opening {
		err = t.awaitOpen()
	}
	if err != nil {
		return nil, err
	}
	r, err := t.await(nil)
	if err != nil {
		return nil, err
	}
	result.columns, t.snapshot = r.Columns, r.Bookmark
	return result, nil
}

func (t *Transaction) awaitOpen() error {
	r, err := t.await(nil)
	if e := status.As(err); e != nil && e.Code == status.DatabaseUnavailable {
		return errors.Join(err, ErrNotStarted)
	}
	t.leader = r.Leader
	return err
}

// Commit commits an explicit transaction and returns its bookmark.
func (t *Transaction) Commit() (string, error) {
	if err := t.send(frameCommit, nil, t.wrote); err != nil {
		return "", err
	}
	r, err := t.await(nil)
	t.repeated = r.Duplicate
	return r.Bookmark, err
}

// Duplicate reports after Commit whether the idempotency key had been committed before.
func (t *Transaction) Duplicate() bool { return t.repeated }

// send sends a request. If the stream has failed, the await that follows says so.
func (t *Transaction) send(kind byte, payload []byte, mayCommit bool) error {
	return t.write(kind, payload, mayCommit, false)
}

func (t *Transaction) write(kind byte, payload []byte, mayCommit, followed bool) error {
	if t.err != nil {
		return t.err
	}
	if err := context.Cause(t.ctx); err != nil && !t.inDoubt {
		return t.abort(err)
	}
	select {
	case <-t.link.done: // nothing is sent, so nothing new is in doubt
		return nil
	default:
	}
	if mayCommit {
		t.inDoubt = true
		t.link.patient.Store(true)
	}
	if kind == frameFetch {
		t.fetches++
	}
	_ = t.link.write(kind, payload, followed)
	return nil
}

// await passes frames of rows to rows until the reply arrives.
func (t *Transaction) await(rows func([]byte) error) (reply, error) {
	cancelled := t.ctx.Done()
	if t.inDoubt { // only the executor knows whether the cancellation came in time
		cancelled = nil
	}
	for {
		select {
		case <-cancelled:
			return reply{}, t.abort(context.Cause(t.ctx))
		case f, ok := <-t.link.frames:
			var r reply
			switch {
			case !ok:
				return r, t.lost(t.link.err)
			case f.kind == frameRows && rows != nil:
				if err := rows(f.payload); err != nil {
					return r, t.abort(err)
				}
				_ = t.link.send(frameCredit, []byte{byte(credits(f.payload))})
			case f.kind != frameReply || json.Unmarshal(f.payload, &r) != nil:
				return r, t.lost(errProtocol)
			case r.Failure != nil:
				return r, t.abort(r.Failure)
			default:
				return r, nil
			}
		}
	}
}

func (t *Transaction) abort(err error) error {
	t.err = err
	t.Close()
	return err
}

// lost ends the transaction after a failure of the stream. The cause is never wrapped, so that its status code cannot
// replace that of an unknown outcome.
func (t *Transaction) lost(cause error) error {
	refusedHere := status.As(cause) != nil
	if t.executor.Lost != nil && !refusedHere {
		t.executor.Lost()
	}
	switch {
	case t.inDoubt:
		return t.abort(fmt.Errorf("%w: server %s: %v", commit.ErrOutcomeUnknown, t.executor.Name, cause))
	case refusedHere:
		return t.abort(cause)
	}
	return t.abort(Unreachable(t.executor.Name, cause))
}

// Unreachable is the retryable error for an executor that was lost before anything could commit.
func Unreachable(server string, cause error) error {
	return status.New(status.DatabaseUnavailable, "08N09",
		"The transaction was routed to server '%s', which is unavailable (%v). Nothing was committed; run it again.",
		server, cause)
}

// Result streams the rows of a statement from the executor.
type Result struct {
	t       *Transaction
	id      int64
	columns []string
	summary bolt.Summary
	asked   bool // the first fetch frame went with the statement
	ended   bool
}

// Columns returns the column names.
func (r *Result) Columns() []string { return r.columns }

// Summary is valid after the last row.
func (r *Result) Summary() bolt.Summary { return r.summary }

// Context ends with the transaction, unless it may have committed: then the executor decides how it ends.
func (r *Result) Context() context.Context {
	if r.t.inDoubt {
		return context.Background()
	}
	return r.t.ctx
}

// Fetch emits at most limit rows, or all if limit is negative, and reports whether there may be more.
func (r *Result) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	err := r.advance(frameFetch, r.fetchRequest(limit), func(rows []byte) error {
		for d := decoder(rows); len(d.B) > 0; {
			row := d.List()
			if d.Err != nil {
				return r.t.unreadable(d.Err)
			}
			if err := emit(row); err != nil {
				return err
			}
		}
		return nil
	})
	return err == nil && !r.ended, err
}

func (r *Result) fetchRequest(limit int64) []byte {
	return packstream.AppendInt(packstream.AppendInt(nil, r.id), limit)
}

// unreadable reports a row that PackStream cannot carry, which no retry would change.
func (t *Transaction) unreadable(cause error) error {
	if t.inDoubt {
		return fmt.Errorf("%w: read a row: %v", commit.ErrOutcomeUnknown, cause)
	}
	return fmt.Errorf("read a row from server %s: %v", t.executor.Name, cause)
}

// Discard completes the statement without its remaining rows.
func (r *Result) Discard() error {
	return r.advance(frameDiscard, packstream.AppendInt(nil, r.id), nil)
}

func (r *Result) advance(kind byte, payload []byte, rows func([]byte) error) error {
	if r.ended {
		return nil
	}
	if r.asked {
		r.asked = false
	} else if err := r.t.send(kind, payload, r.t.wrote && !r.t.request.Explicit); err != nil {
		return err
	}
	answer, err := r.t.await(rows)
	if err == nil && answer.Summary != nil {
		r.ended, r.summary = true, answer.Summary.bolt()
	}
	return err
}

// Close abandons the statement if it has not ended.
func (r *Result) Close() {
	if !r.ended {
		r.ended = true
		_ = r.t.send(frameClose, packstream.AppendInt(nil, r.id), false)
	}
}
