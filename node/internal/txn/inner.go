package txn

import (
	"context"
	"sync"
	"time"

	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/status"
)

// host is a Local as the query engine sees it.
type host Local

// innerState is what the transactions of CALL IN TRANSACTIONS share. Several may run at once.
type innerState struct {
	mu        sync.Mutex // also guards the outer transaction's history, contender and position while they run
	begun     int
	refused   bool // one was asked for in a shared queue or a replay
	replaying bool // earlier statements are being repeated
	retries   contention.Retries
}

func (h *host) MayExecute(function string) error { return h.Grants.MayExecute(function) }
func (h *host) Heed(reads bool)                  { h.store.Heed(reads) }

func (h *host) Share() exec.Graph {
	if h.store == nil {
		return nil
	}
	if shared := h.store.Shared(); shared != nil {
		return (*Local)(h).guarded(shared)
	}
	return nil
}

// Renew takes a new snapshot for the clauses after inner transactions, unless the old one has writes or other readers.
func (h *host) Renew() (exec.Graph, error) {
	t := (*Local)(h)
	if t.store != nil && t.renewable(1) {
		t.dropSnapshot()
	}
	if err := t.snapshot(t.Context, false); err != nil {
		return nil, err
	}
	return t.guarded(t.store), nil
}

// BeginTail implements exec.TailRetrier. A retry must neither discard writes from before the tail nor repeat inner
// transactions. Drivers retry explicit transactions themselves.
func (h *host) BeginTail() func(error) bool {
	t := (*Local)(h)
	clean, begun, attempts := t.Mode != Explicit && !t.store.Written(), t.innerBegun(), 0
	return func(err error) bool {
		attempts++
		s := contention.Situation{
			Work: contention.Tail, Cause: contention.CauseOf(err), Attempts: attempts,
			Repeatable: clean && t.innerBegun() == begun && t.store != nil,
		}
		if err == nil { // whether it has a conflict shows when it reserves
			s.Cause = contention.Conflict
		}
		if contention.Next(s) == contention.Fail || err == nil && t.protect() {
			return false
		}
		if err != nil {
			t.contender.Lost(t.footprint())
			t.reserve(t.Context)
		}
		t.Activity.Rerun()
		t.dropSnapshot()
		return true
	}
}

func (t *Local) innerBegun() int {
	t.inner.mu.Lock()
	defer t.inner.mu.Unlock()
	return t.inner.begun
}

// innerRefused reports whether the attempt has wanted an inner transaction and got none, and forgets that.
func (t *Local) innerRefused() (refused bool) {
	t.inner.mu.Lock()
	defer t.inner.mu.Unlock()
	refused, t.inner.refused = t.inner.refused, false
	return refused
}

// MayRunBatches refuses CALL IN TRANSACTIONS where a rollback would promise too much.
func (s *Scope) MayRunBatches() error {
	if s.Mode != Explicit {
		return nil
	}
	return status.New(status.TransactionStartFailed, "50N42", "A query with 'CALL { ... } IN TRANSACTIONS' can only be "+
		"executed in an implicit transaction, but tried to execute in an explicit transaction.")
}

// Begin starts an inner transaction, which sees all that is committed here.
func (h *host) Begin(ctx context.Context) (exec.InnerTransaction, error) {
	t := (*Local)(h)
	if err := t.MayCommitApart(Batches); err != nil { // the statement may have set the key itself
		return nil, err
	}
	t.inner.mu.Lock()
	// A queue's batch is run again for the sake of others, and a replay may be discarded.
	if u := t.update; t.inner.replaying || u != nil && u.queue != nil && !u.queue.private {
		t.inner.refused = true
		t.inner.mu.Unlock()
		return nil, errPrivate
	}
	if t.history.enabled { // what it commits stays
		t.history.disable()
	}
	t.contender.Release() // it would delay its own inner transactions
	t.inner.begun++
	t.inner.mu.Unlock()

	i := &inner{outer: t, id: t.Activity.InnerID()}
	if i.contender, _ = t.inner.retries.Recall(contention.Identity{}); i.contender.Starving() {
		i.contender.Reserve(ctx, t.db.Replica.LeaderReservations())
	}
	var err error
	i.began = time.Now()
	i.store, err = t.db.Store.Begin(ctx, graphstore.TxConfig{
		Write: true, IDs: t.db.IDs, LockTimeout: t.LockTimeout, Overtake: i.contender.Reserved(),
		Transaction: t.Activity.Number(), Waits: func() func(error) {
			t.pause()
			return func(error) {}
		},
	})
	if err != nil {
		i.contender.Release()
		return nil, err
	}
	return i, nil
}

// inner is one transaction of CALL IN TRANSACTIONS. The query engine retries it.
type inner struct {
	outer     *Local
	id        string
	store     *graphstore.Tx
	began     time.Time
	contender contention.Contender
}

func (i *inner) ID() string              { return i.id }
func (i *inner) Graph() exec.Graph       { return i.outer.guarded(i.store) }
func (i *inner) Failure(err error) error { return i.outer.Activity.InnerFailed(err) }

func (i *inner) Commit(ctx context.Context) error {
	t := i.outer
	var f firing
	defer func() {
		i.Rollback()
		t.reached(t.fire(&f))
	}()
	c, err := t.prepare(i.store, &f)
	if err != nil {
		return i.Failure(err)
	}
	if c == nil {
		return nil
	}
	i.contender.Claim(c)
	applied, err := t.send(context.WithoutCancel(ctx), c)
	f.sent(applied, err, false)
	if contention.CauseOf(err).Retryable() {
		f.event = nil // the query engine runs the batch again, which is no rollback
		i.contender.Lost(contention.AttemptOf(i.store, i.began))
		t.inner.retries.Remember(contention.Identity{}, &i.contender)
	}
	if err != nil {
		return i.Failure(err)
	}
	return nil
}

func (i *inner) Rollback() {
	i.contender.Release()
	i.store.Close()
}
