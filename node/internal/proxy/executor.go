package proxy

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"runtime/debug"
	"sync/atomic"

	"graticule/bolt"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/failure"
	"graticule/status"
)

// Session runs statements as the user of a Request.
type Session interface {
	Run(ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map) (bolt.Result, error)
	Begin(ctx context.Context, cfg bolt.TxConfig) (bolt.Transaction, error)
}

// Deduplicator is a bolt.Transaction that knows whether its idempotency key had been committed before.
type Deduplicator interface{ Duplicate() bool }

// Accepted is the executor's answer to a Request that it can serve.
type Accepted struct {
	Session  Session
	Database string // name
	Leader   string // "" if unknown
}

// Backend is the server on which transactions of gateways run.
type Backend struct {
	// Accept fails with status.DatabaseUnavailable if the gateway should try another server.
	Accept  func(context.Context, *Request) (Accepted, error)
	Reserve func(bytes int64) error // admits large frames; may be nil
}

// execution is the executor's side of one stream.
type execution struct {
	backend Backend
	link    *link
	cancel  context.CancelCauseFunc
	spent   chan struct{} // one element for each credit in use

	session Session
	cfg     bolt.TxConfig
	tx      bolt.Transaction // nil for an auto-commit statement
	results map[int64]bolt.Result
	lastID  int64
	rows    []byte

	constituent bool         // see Request.Constituent
	fetches     int64        // fetch frames handled
	paused      atomic.Int64 // the last of them that the gateway has paused
}

// Serve runs the transaction of one stream until the gateway closes it or ctx ends. It returns an error only for a panic.
func Serve(ctx context.Context, conn net.Conn, backend Backend) (err error) {
	// The end of ctx only closes the stream, and that cancels the work. So the gateway sees a lost server, for which
	// it knows whether a retry is safe, and never a terminated transaction.
	work, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	e := &execution{
		backend: backend, link: newLink(conn), cancel: cancel,
		spent: make(chan struct{}, window), results: map[int64]bolt.Result{},
	}
	e.link.patient.Store(true)
	defer context.AfterFunc(ctx, e.link.close)()
	defer e.link.close()
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	go func() {
		e.link.receive(backend.Reserve, e.intercept)
		cancel(nil)
	}()
	e.serve(work)
	for range e.link.frames { // closing first could discard the last reply
	}
	return nil
}

// intercept handles the frames that must not wait for the running request.
func (e *execution) intercept(f frame) bool {
	switch {
	case f.kind == frameCancel:
		cause := failure.Of(context.Canceled)
		_ = json.Unmarshal(f.payload, cause)
		e.cancel(cause)
	case f.kind == framePause:
		e.paused.Store(decoder(f.payload).Int())
	case f.kind == frameCredit && len(f.payload) == 1:
		for range min(int(f.payload[0]), len(e.spent)) {
			<-e.spent
		}
	default:
		return false
	}
	return true
}

// serve answers requests until the first failure or the commit.
func (e *execution) serve(ctx context.Context) {
	defer e.release()
	for f := range e.link.frames {
		if f.kind == frameClose {
			e.closeResult(decoder(f.payload).Int())
			continue
		}
		r, err := e.handle(ctx, f)
		if err != nil {
			e.release() // before the client can retry
			r = reply{Failure: failure.Of(err)}
		}
		// Only its fetch follows a run unanswered. The reply to an open never waits: it tells that the work has begun.
		followed := err == nil && f.kind == frameRun && len(e.link.frames) > 0
		if e.link.writeJSON(frameReply, r, followed) != nil || err != nil || f.kind == frameCommit {
			return
		}
	}
}

func (e *execution) release() {
	for id := range e.results {
		e.closeResult(id)
	}
	if e.tx != nil {
		_ = e.tx.Rollback(context.Background())
		e.tx = nil
	}
}

func (e *execution) closeResult(id int64) {
	if r := e.results[id]; r != nil {
		delete(e.results, id)
		_ = r.Close(context.Background())
	}
}

func (e *execution) handle(ctx context.Context, f frame) (reply, error) {
	switch {
	case f.kind == frameOpen && e.session == nil:
		return e.open(ctx, f.payload)
	case f.kind == frameRun && e.session != nil:
		return e.run(ctx, decoder(f.payload))
	case f.kind == frameFetch, f.kind == frameDiscard:
		return e.advance(ctx, f)
	case f.kind == frameCommit && e.tx != nil:
		tx := e.tx
		e.tx = nil
		bookmark, err := tx.Commit(ctx)
		d, ok := tx.(Deduplicator)
		return reply{Bookmark: bookmark, Duplicate: ok && d.Duplicate()}, err
	}
	return reply{}, fmt.Errorf("%w %q", errProtocol, f.kind)
}

func (e *execution) open(ctx context.Context, payload []byte) (reply, error) {
	var req Request
	if err := json.Unmarshal(payload, &req); err != nil {
		return reply{}, fmt.Errorf("decode routed transaction: %w", err)
	}
	accepted, err := e.backend.Accept(ctx, &req)
	if err != nil {
		return reply{}, err
	}
	e.session, e.constituent = accepted.Session, req.Constituent != ""
	e.cfg = bolt.TxConfig{
		Database: accepted.Database, Read: req.Read, Bookmarks: req.Bookmarks,
		Metadata: req.Metadata.Values, ImpersonatedUser: req.Impersonated, Implicit: req.Implicit,
	}
	if req.Timeout != nil {
		e.cfg.Timeout, e.cfg.HasTimeout = *req.Timeout, true
	}
	if req.Explicit {
		e.tx, err = e.session.Begin(ctx, e.cfg)
	}
	return reply{Leader: accepted.Leader}, err
}

func (e *execution) run(ctx context.Context, d *packstream.Decoder) (_ reply, err error) {
	d.Room = e.backend.Reserve
	text, params := d.String(), d.Map()
	var r bolt.Result
	switch {
	case d.Err != nil:
		err = fmt.Errorf("decode routed statement: %w", d.Err)
	case e.tx != nil:
		r, err = e.tx.Run(ctx, text, params)
	default:
		r, err = e.session.Run(ctx, e.cfg, text, params)
	}
	if err != nil {
		return reply{}, err
	}
	e.lastID++
	e.results[e.lastID] = r
	answer := reply{Columns: r.Columns()}
	if s, ok := r.(Snapshotter); ok && e.constituent {
		answer.Bookmark = s.Snapshot()
	}
	return answer, nil
}

func (e *execution) advance(ctx context.Context, f frame) (_ reply, err error) {
	d := decoder(f.payload)
	id, more := d.Int(), false
	r := e.results[id]
	switch {
	case r == nil:
		err = fmt.Errorf("%w: no result %d", errProtocol, id)
	case f.kind == frameDiscard:
		err = r.Discard(ctx)
	default:
		more, err = e.fetch(ctx, r, d.Int())
	}
	if err != nil || more {
		return reply{}, err
	}
	defer e.closeResult(id)
	return reply{Summary: summaryOf(r.Summary())}, nil
}

func (e *execution) fetch(ctx context.Context, r bolt.Result, limit int64) (more bool, err error) {
	if e.fetches++; e.constituent && e.tx != nil {
		more, err = e.fetchInSteps(ctx, r, limit)
	} else {
		more, err = r.Fetch(ctx, limit, func(row []graph.Value) error {
			_, err := e.buffer(r, row)
			return err
		})
	}
	// Rows before an error reach the client, as they do locally. The result's context may have ended with its last row.
	if flushed := e.flush(context.Background()); err == nil {
		err = flushed
	}
	return more, err
}

// buffer adds a row to the next frame, and returns its size.
func (e *execution) buffer(r bolt.Result, row []graph.Value) (int, error) {
	before := len(e.rows)
	e.rows = encoding.Append(e.rows, graph.List(row))
	size := len(e.rows) - before
	if len(e.rows) < batchSize {
		return size, nil
	}
	return size, e.flush(r.Context())
}

// flush sends the buffered rows once the gateway has room for them.
func (e *execution) flush(ctx context.Context) error {
	rows := e.rows
	if e.rows = rows[:0]; cap(rows) > largeFrame {
		e.rows = nil
	}
	switch {
	case len(rows) == 0:
		return nil
	case len(rows) > frameMax:
		return status.New(status.UnsupportedOperation, "50N42",
			"A row of more than %d MiB cannot be routed. Connect to a server that hosts the database.", frameMax>>20)
	}
	for range credits(rows) {
		select {
		case e.spent <- struct{}{}:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-e.link.done:
			return net.ErrClosed
		}
	}
	return e.link.send(frameRows, rows)
}
