package txn

import (
	"context"
	"time"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/observe"
	"graticule/replication"
	"graticule/status"
)

// Local is a transaction on a replica of this server.
type Local struct {
	*Scope
	db *Database
	// Description is the encoded cdc.Description of an update that another server has forwarded, or nil.
	Description []byte

	// The current attempt.
	store    *graphstore.Tx // nil until a statement needs it
	writable bool           // of the next snapshot
	frozen   bool           // this one takes no writes
	attempt  time.Time      // when a writable snapshot was taken
	overtake bool           // it began with a reservation, and waits for no lock
	read     leaderRead
	batched  bool   // it has the updates of other transactions too
	batch    []*job // while it lends its snapshot to a queue

	// What outlasts an attempt.
	history   history
	freshness freshness
	contender contention.Contender
	identity  contention.Identity // by which the driver's retry is recognised
	inner     innerState

	scheduler exec.Scheduler // of the last statement
	locking   bool           // a statement may have taken locks
	version   int            // of the language of the last statement
	streams   []*stream      // that are open
	oneStream [1]*stream     // backs streams in the usual case
	update    *update        // the statement of an auto-commit transaction, if it is buffered
	outcome   outcome
	firing    firing
}

// NewLocal begins a transaction. Its first statement takes the snapshot.
func NewLocal(scope *Scope, db *Database) *Local {
	t := &Local{Scope: scope, db: db, writable: scope.Mode != AutoCommit && !scope.ReadOnly}
	t.history.ids.source, t.streams = db.IDs, t.oneStream[:0]
	if t.writable {
		t.history.enable()
	}
	return t
}

// Run implements Transaction.
func (t *Local) Run(s Statement) (Result, error) {
	t.version, t.scheduler = s.Version(), s.Scheduler
	if t.writable {
		t.recallConflicts(s)
	}
	t.locking = t.locking || s.Updates() || s.Batches()
	if s.Linearizable && t.store == nil {
		if err := t.db.Replica.Current(t.Context); err != nil {
			return nil, err
		}
	}
	if err := t.requireFreshness(s); err != nil {
		return nil, err
	}
	t.read.expectsWrite = s.Updates() && !s.Batches()
	if t.Mode == AutoCommit && t.read.expectsWrite && !t.ReadOnly {
		return t.startUpdate(s)
	}
	if err := t.snapshotFor(s); err != nil {
		return nil, err
	}
	return t.startStream(s)
}

// snapshotFor makes sure that there is a snapshot for a streamed statement.
func (t *Local) snapshotFor(s Statement) error {
	if t.Mode == Implicit && t.writable && t.store != nil && t.frozen && s.Updates() && !s.Alone() {
		if !t.renewable(0) {
			return status.New(status.TransactionStartFailed, "25N01",
				"After a query with 'CALL { ... } IN TRANSACTIONS', all results must be consumed before the next write.")
		}
		t.dropSnapshot()
	}
	if !s.Batches() || t.ReadOnly {
		return t.snapshot(t.Context, false)
	}
	if s.Alone() && t.store != nil {
		if !t.renewable(0) {
			return status.New(status.TransactionStartFailed, "25N01",
				"A query with 'CALL { ... } IN TRANSACTIONS' cannot follow writes or unfinished results in its transaction.")
		}
		t.dropSnapshot()
	}
	// No clause before CALL IN TRANSACTIONS writes, so its reads need no validation. Those after it get a new snapshot.
	t.writable = !s.Alone()
	err := t.snapshot(t.Context, false)
	t.writable = true
	return err
}

// snapshot opens the store's transaction unless it is open. Its waits end with ctx. With noWait it reports a conflict
// rather than wait for a lock.
func (t *Local) snapshot(ctx context.Context, noWait bool) error {
	if t.store != nil {
		return nil
	}
	// What an earlier snapshot has shown stays in the results, unless it was an attempt at an update.
	if t.update == nil && t.needsQuorum() {
		if err := t.confirmRead(); err != nil {
			return err
		}
	}
	err := t.awaitReadIndex(ctx, noWait)
	if err == nil {
		t.store, err = t.db.Store.Begin(ctx, t.beginAttempt(noWait))
	}
	if err == nil {
		t.read.snapshot = t.store.Position().Index
	}
	return err
}

// restart replaces the snapshot by the newest one. The transaction keeps its locks and the ids it has used.
func (t *Local) restart() (err error) {
	t.history.ids.rewind()
	t.store, err = t.store.Again(t.beginAttempt(false))
	return err
}

func (t *Local) beginAttempt(noWait bool) graphstore.TxConfig {
	if t.writable {
		t.attempt = time.Now()
	}
	t.frozen, t.overtake = !t.writable, t.contender.Reserved()
	cfg := graphstore.TxConfig{
		Write: t.writable, IDs: &t.history.ids, LockTimeout: t.LockTimeout, NoWait: noWait, Overtake: t.overtake,
		Transaction: t.Activity.Number(),
	}
	if t.batch != nil && !t.update.queue.private {
		cfg.Patience, cfg.Awaited = lockPatience, t.update.queue.awaited
	}
	if t.writable && !noWait {
		cfg.Waits = t.awaitsLock
	}
	return cfg
}

// awaitsLock gives up the processor slots of the statements that wait for a lock, and records the wait.
func (t *Local) awaitsLock() (ended func(error)) {
	t.pause()
	for _, j := range t.batch {
		j.tx.pause()
	}
	if !t.Activity.Observed() {
		return func(error) {}
	}
	_, wait := t.Activity.Wait(observe.ForLock)
	return wait.End
}

func (t *Local) pause() {
	if ticket, ok := t.scheduler.(interface{ Pause() }); ok {
		ticket.Pause()
	}
}

func (t *Local) dropSnapshot() {
	if t.store != nil {
		t.store.Close()
		t.store = nil
	}
}

// renewable reports whether the snapshot has no writes, and at most so many open results.
func (t *Local) renewable(results int) bool { return !t.store.Written() && len(t.streams) <= results }

// guarded returns the graph of a store's transaction as the user may see it.
func (t *Local) guarded(store *graphstore.Tx) exec.Graph {
	if t.batched {
		return t.Grants.On(t.Database).OverBatch(store)
	}
	return t.Grants.On(t.Database).Over(store)
}

func (t *Local) execute(s Statement, now time.Time) (*cypher.Cursor, error) {
	if t.contender.Reserved() && !s.Updates() { // a read that has recalled a reservation was admitted without it
		s.Scheduler = nil
	}
	return t.Scope.execute(s, t.guarded(t.store), (*host)(t), now)
}

// Written reports whether there are changes to commit.
func (t *Local) Written() bool { return t.store != nil && t.store.Written() }

// MayHoldLocks reports whether other transactions could be waiting for this one.
func (t *Local) MayHoldLocks() bool { return t.locking || t.contender.Reserved() }

// DisableReplay leaves conflicts to the client, because the transaction has done what cannot be repeated.
func (t *Local) DisableReplay() { t.history.disable() }

// Position returns the log position of the transaction's last commit; it is zero without one.
func (t *Local) Position() replication.Position {
	t.inner.mu.Lock()
	defer t.inner.mu.Unlock()
	return t.outcome.position
}

// Bookmark implements Transaction.
func (t *Local) Bookmark() string {
	p := t.outcome.position
	switch {
	case p.Index != 0:
	case t.store != nil:
		p = t.store.Position()
	default:
		p = t.db.Store.Applied()
	}
	p.Incarnation = t.Database.Incarnation
	return t.db.Replica.Bookmark(p)
}

// Rollback implements Transaction.
func (t *Local) Rollback(cause error) {
	if cause != nil {
		t.rememberConflicts(cause)
		t.rememberMissedRead()
	}
	t.contender.Release()
	for len(t.streams) > 0 {
		t.streams[0].Close()
	}
	if t.update != nil {
		t.update.closeCursor()
	}
	if t.store != nil {
		t.store.Close() // Bookmark still asks for its position
	}
	if t.firing.event != nil {
		t.reached(t.fire(&t.firing))
	}
}
