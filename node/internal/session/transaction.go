package session

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"graticule/bolt"
	"graticule/commit"
	"graticule/node/internal/activity"
	"graticule/node/internal/admin"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// transaction is a client's transaction. Its participants do the work; it decides which one runs a statement, and ends
// them together. One that runs on another server stays open here too, so that it can be listed and terminated.
type transaction struct {
	session *session
	config  bolt.TxConfig
	state   txn.State
	err     error // that made it fail
	scope   txn.Scope
	record  activity.Transaction

	cancel  context.CancelCauseFunc // of scope.Context; nil while Starting
	unwatch func() bool             // stops the watch on scope.Context; may be nil
	timer   *time.Timer             // of the timeout; nil without one

	custody   custody
	results   []*result  // that have started and not ended
	oneResult [1]*result // backs results in the usual case
	expired   error      // why it was freed between two calls of its client
	freed     bool

	participants
	onComposite bool              // its database is a composite one
	bookmarks   routing.Bookmarks // that no participant has waited for, to be handed on
	draft       *admin.Draft      // nil for an auto-commit statement
	statements  statementType     // what it has run so far
	version     int               // of the language of the last statement

	description []byte      // see txn.Local.Description
	toldCurrent atomic.Bool // see cdc.Reader
}

func (s *session) newTransaction(ctx context.Context, cfg bolt.TxConfig, mode txn.Mode) *transaction {
	t := &transaction{session: s, config: cfg}
	t.results = t.oneResult[:0]
	settings, likely := s.m.Dynamic(), s.likelyDatabase(cfg.Database)
	request := activity.Request{
		Client: &s.client, Login: s.principal.Name, Database: cfg.Database, Explicit: mode != txn.AutoCommit,
		ReadOnly: cfg.Read, Metadata: cfg.Metadata, QueryLog: settings.QueryLog, Constituent: s.constituent != "" && !s.trigger,
		Account: s.principal.Account(), Provider: s.principal.Provider, Impersonated: cfg.ImpersonatedUser,
	}
	if likely != nil {
		request.Database, request.Exists = likely.Name, true
	}
	t.scope = txn.Scope{
		Context: t.record.Start(ctx, &s.m.Activity, request), Client: t, Database: likely, Activity: &t.record,
		Mode: mode, ReadOnly: cfg.Read, SingleReply: s.client.Origin == activity.Forwarded,
		LockTimeout: settings.LockTimeout, Disk: &s.m.Disk,
	}
	t.scope.Memory.Pool, t.scope.Memory.Limit = &s.m.Memory, settings.MemoryTransaction
	t.system = txn.System{Scope: &t.scope, Catalog: t}
	if mode != txn.AutoCommit {
		t.draft = &admin.Draft{}
	}
	return t
}

// begin finds the database, waits for the bookmarks, and opens the transaction.
func (t *transaction) begin() (err error) {
	m, scope := t.session.m, &t.scope
	if err := txn.CheckMetadata(t.config.Metadata); err != nil {
		return err
	}
	if t.bookmarks, err = m.catchUp(scope.Context, t.config.Bookmarks); err != nil {
		return err
	}
	if scope.Grants, err = t.session.privilegesIn(scope.Context, t.config.ImpersonatedUser); err != nil {
		return err
	}
	if scope.Database, t.onComposite, err = m.databaseOf(t.config.Database, scope.Grants); err != nil {
		return err
	}
	if id := t.session.constituent; id != "" && id != scope.Database.ID {
		return unavailable("Database '%s' was replaced.", t.Database())
	}
	if err := scope.Grants.Enter(scope.Database); err != nil {
		return err
	}
	t.record.SetDatabase(scope.Database)
	if err := t.locate(); err != nil {
		return err
	}
	m.pruneBookmarks(t.bookmarks)
	scope.Context, t.cancel = context.WithCancelCause(scope.Context)
	t.startTimer()
	t.record.List(scope.Context, t.abort, scope.Grants.Account())
	if t.session.client.Origin == activity.Routed { // the gateway ends the context
		t.unwatch = context.AfterFunc(scope.Context, t.expire)
	}
	t.state.To(txn.Open)
	return nil
}

var (
	errServerTimeout = status.Ended(status.TransactionTimedOut, "The transaction has not completed within the "+
		"specified timeout (db.transaction.timeout). You may want to retry with a longer timeout.")
	errClientTimeout = status.Ended(status.TransactionTimedOutClient, "The transaction has not completed within the "+
		"timeout specified at its start by the client. You may want to retry with a longer timeout.")
)

func (t *transaction) startTimer() {
	timeout, cause := t.config.Timeout, errClientTimeout
	if !t.config.HasTimeout {
		timeout, cause = t.session.m.Dynamic().TransactionTimeout, errServerTimeout
	}
	if timeout > 0 {
		t.timer = time.AfterFunc(timeout, func() { t.abort(cause) })
	}
}

// usable says why nothing more can be done in the transaction, if so. A short statement would not notice by itself.
// A replica that has moved away still reaches the leader.
func (t *transaction) usable() error {
	if err := cmp.Or(t.expired, t.state.Err()); err != nil {
		return err
	}
	if err := context.Cause(t.scope.Context); err != nil {
		return err
	}
	if t.onComposite {
		return t.compositeRuns()
	}
	if t.replica == nil || t.replica.Life.Err() == nil {
		return nil
	}
	state, _ := t.session.m.Catalog.State()
	if d := state.ByID(t.scope.Database.ID); d.ID != "" && !d.Offline {
		return nil
	}
	return unavailable("Database '%s' was stopped or dropped, and the transaction rolled back.", t.Database())
}

// Database implements bolt.Transaction.
func (t *transaction) Database() string { return t.scope.Database.Name }

// Commit implements bolt.Transaction.
func (t *transaction) Commit(ctx context.Context) (string, error) {
	t.custody.take()
	defer t.custody.give()
	defer t.close()
	err := t.usable()
	if err == nil {
		err = t.commit(ctx)
	}
	if err != nil {
		t.fail(err)
		return "", err
	}
	return t.bookmark()
}

// commit commits the participants of an Open transaction, and releases them if that succeeds.
func (t *transaction) commit(ctx context.Context) error {
	t.state.To(txn.Committing)
	if err := t.participants.commit(); err != nil {
		return err
	}
	t.state.To(txn.Committed)
	t.release(nil)
	if t.local != nil && t.local.Position().Index != 0 {
		t.session.travel(ctx)
	}
	return nil
}

// Duplicate implements proxy.Deduplicator.
func (t *transaction) Duplicate() bool {
	if t.session.client.Origin == activity.Routed && t.session.m.FormatLevel() < replication.Level4 {
		return false
	}
	return t.local != nil && t.local.Duplicate() || t.remote != nil && t.remote.Duplicate()
}

// Rollback implements bolt.Transaction.
func (t *transaction) Rollback(context.Context) error {
	t.custody.take()
	defer t.custody.give()
	t.close()
	return nil
}

// fail notes the first error that the client is told.
func (t *transaction) fail(err error) {
	if t.state.To(txn.Failed) {
		t.err = err
		t.noteRemoteFailure(err)
	}
}

// close ends a transaction that has not committed. It may be called more than once.
func (t *transaction) close() {
	if t.state == txn.Committing { // a panic has cut the commit short
		t.fail(commit.ErrOutcomeUnknown)
	}
	if !t.state.To(txn.Closed) {
		return
	}
	if t.err == nil {
		t.err = context.Cause(t.scope.Context)
	}
	t.release(t.err)
}

// release runs once, when the transaction reaches a final state.
func (t *transaction) release(outcome error) {
	t.free(outcome)
	t.record.End(outcome)
	if t.cancel != nil {
		t.cancel(nil)
	}
}

// free gives back the locks, snapshots, memory and streams. It may be called more than once.
func (t *transaction) free(outcome error) {
	if t.freed {
		return
	}
	t.freed = true
	t.rollback(outcome)
	t.draft.Abandon()
	if t.timer != nil {
		t.timer.Stop()
	}
	if t.unwatch != nil {
		t.unwatch()
	}
	t.scope.Memory.Close()
}

// open begins a transaction that its client ends.
func (t *transaction) open() error {
	t.custody.take()
	defer t.custody.give()
	err := t.begin()
	if err != nil {
		t.fail(err)
		t.close()
	}
	return err
}
