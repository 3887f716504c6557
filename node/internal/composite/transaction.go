package composite

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"graticule/node/internal/txn"
	"graticule/routing"
	"graticule/status"
)

// Transaction is a txn.Transaction on a composite database.
type Transaction struct {
	scope     *txn.Scope
	system    *txn.System // runs the outer scope
	server    Server
	directory *Directory
	ledger    *ledger

	children map[*constituent]*child
	writer   atomic.Pointer[child] // inner transactions look at it
	repeated bool                  // the writer's idempotency key had been committed before
}

// New begins a transaction. It touches no constituent before a statement does. bookmarks must not change.
func New(system *txn.System, server Server, directory *Directory, bookmarks routing.Bookmarks) *Transaction {
	return &Transaction{
		scope: system.Scope, system: system, server: server, directory: directory, ledger: &ledger{given: bookmarks},
	}
}

// Run implements txn.Transaction, for a statement of PrepareComposite.
func (t *Transaction) Run(s txn.Statement) (txn.Result, error) {
	t.renew()
	h := &host{Transaction: t, statement: s}
	switch {
	case s.Cut().Whole != nil:
		return h.runWhole()
	case s.Command() != nil:
		return t.system.Run(s)
	}
	return h.runOuter()
}

// MayHoldLocks reports whether a statement has begun to write.
func (t *Transaction) MayHoldLocks() bool { return t.writer.Load() != nil }

// child returns the transaction on a constituent. options apply if there is none yet.
func (t *Transaction) child(c *constituent, options Options, writes bool) (*child, error) {
	writer := t.writer.Load()
	if writes && writer != nil && writer.constituent != c {
		return nil, status.New(status.AccessMode, "42N03", "Writing to more than one database per transaction is not "+
			"allowed. Attempted write to %s, currently writing to %s", c.name, writer.name).
			Explained("Writing to multiple graphs in the same transaction is not allowed. Use CALL IN TRANSACTION or " +
				"create separate transactions in your application.")
	}
	ch := t.children[c]
	if ch == nil {
		options.Bookmarks = t.ledger.required(c.database.ID)
		ch = &child{constituent: c, server: t.server, options: options, turn: make(chan struct{}, 1)}
		ch.began = t.scope.Activity.Metadata()
		ch.ctx, ch.cancel = context.WithCancel(t.scope.Context)
		if t.children == nil {
			t.children = map[*constituent]*child{}
		}
		t.children[c] = ch
	}
	if writes {
		t.writer.Store(ch)
	}
	return ch, nil
}

// renew ends the readers if inner transactions have committed, so that later fragments see what those wrote.
func (t *Transaction) renew() {
	if !t.ledger.setStale(false) {
		return
	}
	for c, ch := range t.children {
		ch.mu.Lock()
		idle := len(ch.streams) == 0
		ch.mu.Unlock()
		if idle && ch.results == 0 && !ch.manages && ch != t.writer.Load() {
			ch.close()
			delete(t.children, c)
		}
	}
}

// Commit implements txn.Transaction. Changes of the catalog come first, as on any database. After those only the
// writer's commit has an effect, so readers are not waited for if there is one.
func (t *Transaction) Commit() error {
	writer := t.writer.Load()
	for _, ch := range t.children {
		if ch.manages && ch != writer {
			bookmark, err := ch.commit(ch.began)
			if t.ledger.add(bookmark, true); err != nil {
				return err
			}
		}
	}
	if writer != nil {
		bookmark, err := writer.commit(t.scope.Activity.Metadata())
		t.ledger.add(bookmark, true)
		t.repeated = err == nil && writer.tx != nil && writer.tx.Duplicate()
		return err
	}
	var pending []*child
	for _, ch := range t.children {
		if !ch.manages && (ch.options.Mode == txn.AutoCommit || ch.options.Reads == AtCommit && !ch.options.ReadOnly) {
			pending = append(pending, ch)
		}
	}
	errs := make([]error, len(pending))
	confirm := func(i int) {
		var bookmark string
		bookmark, errs[i] = pending[i].commit(pending[i].began)
		t.ledger.add(bookmark, false)
	}
	var others sync.WaitGroup
	for i := 1; i < len(pending); i++ {
		others.Go(func() { confirm(i) })
	}
	if len(pending) > 0 {
		confirm(0)
	}
	others.Wait()
	return cmp.Or(errs...)
}

// Rollback implements txn.Transaction.
func (t *Transaction) Rollback(error) {
	for _, ch := range t.children {
		ch.close()
	}
	t.children = nil
}

// Bookmark implements txn.Transaction.
func (t *Transaction) Bookmark() string { return t.ledger.String() }
