package session

import (
	"context"
	"sync"

	"graticule/cypher"
	"graticule/node/internal/txn"
)

// custody lets one goroutine at a time use a transaction: its client's during a call, or one that expires it.
type custody struct {
	mu    sync.Mutex
	freed sync.Cond
	held  bool
}

func (c *custody) take() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.freed.L == nil {
		c.freed.L = &c.mu
	}
	for c.held {
		c.freed.Wait()
	}
	c.held = true
}

func (c *custody) give() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = false
	c.freed.Broadcast()
}

// abort ends an open transaction from any goroutine, without waiting.
func (t *transaction) abort(cause error) {
	t.cancel(cause)
	go t.expire()
}

// expire frees all that a transaction holds once its context has ended, because its client may never call again. A call
// in progress notices the context and returns first. An explicit transaction stays listed until its client is told.
func (t *transaction) expire() {
	t.custody.take()
	defer t.custody.give()
	if t.state != txn.Open && t.state != txn.Failed || len(t.results) == 1 && t.results[0].tookEffect() {
		return
	}
	cause := context.Cause(t.scope.Context)
	t.expired = cause
	for len(t.results) > 0 {
		r := t.results[0]
		r.expired = cause
		r.rows.Close()
		r.end(cause)
	}
	t.fail(cause)
	t.free(t.err)
}

// tookEffect reports whether an auto-commit statement may have committed while its result is still open. Its client must
// then hear the true outcome, however late it asks.
func (r *result) tookEffect() bool {
	t, s := r.tx, r.statement
	switch {
	case t.scope.Mode != txn.AutoCommit:
		return false
	case r.rows.Context().Done() == nil: // it has committed, or runs on a server that expires it unless it has
		return true
	case t.composite != nil && s.Cut().Whole == nil && t.composite.MayHoldLocks():
		return false
	}
	return s.Kind() == cypher.Admin || s.Batches() && len(s.Columns()) == 0
}
