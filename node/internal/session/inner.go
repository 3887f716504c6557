package session

import (
	"context"
	"time"

	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/replication"
)

// innerTx is one transaction of CALL { … } IN TRANSACTIONS, inside an
// auto-commit statement that itself only reads until they are over.
type innerTx struct {
	t     *tx
	store *graphstore.Tx
	id    string

	began     time.Time
	contender contention.Contender
}

// host is a transaction as the statements that run in it see it.
type host tx

// MayCall refuses a procedure that the user may not execute.
func (t *host) MayCall(p *exec.Procedure) error { return t.grants.MayCall(p) }

// Share gives the graph of the transaction for another goroutine that reads; nil
// when the transaction may write.
func (t *host) Share() exec.Graph {
	if t.store == nil {
		return nil
	}
	shared := t.store.Shared()
	if shared == nil {
		return nil
	}
	return t.grants.On(t.def).Over(shared)
}

// Heed says whether reads count at the commit.
func (t *host) Heed(reads bool) { t.store.Heed(reads) }

// Begin starts a transaction that sees all that is committed here.
func (t *host) Begin(ctx context.Context) (exec.InnerTransaction, error) {
	if t.history.ids.source != nil { // explicit: what is committed in it stays, so it cannot run again
		t.history.lose()
	}
	t.innerMu.Lock()
	t.contender.Release() // it would delay its own inner transactions
	t.innerMu.Unlock()
	t.innerBegun.Add(1)
	contender, _ := t.innerRetries.Recall(contention.Identity{})
	if contender.Starving() {
		contender.Reserve(ctx, t.copy.LeaderReservations())
	}
	store, err := t.copy.Store.Begin(ctx, graphstore.TxConfig{
		Write: true, IDs: t.copy.IDs, LockTimeout: t.n.Dynamic().LockTimeout, Transaction: t.number, Overtake: contender.Reserved(),
	})
	if err != nil {
		contender.Release()
		return nil, err
	}
	return &innerTx{t: (*tx)(t), store: store, id: t.n.txs.name(t.def.Name), began: time.Now(), contender: contender}, nil
}

// Renew begins the statement's own transaction anew, for the clauses after its
// batches: they see what those committed, and may write. One that has written, or
// that another result reads, goes on.
func (t *host) Renew() (exec.Graph, error) {
	if t.store != nil { // nil when a tail is retried
		if !(*tx)(t).renewable(1) {
			return t.grants.On(t.def).Over(t.store), nil
		}
		t.store.Close()
		t.store = nil
	}
	if err := (*tx)(t).snapshot(false); err != nil {
		return nil, err
	}
	return t.grants.On(t.def).Over(t.store), nil
}

// renewable tells whether the snapshot may be given up for a newer one: nothing is
// written in it, and no more than so many results read it.
func (t *tx) renewable(results int) bool { return !t.store.Written() && t.results <= results }

// Graph gives the store's side of it.
func (i *innerTx) Graph() exec.Graph { return i.t.grants.On(i.t.def).Over(i.store) }

// ID gives the id a status report shows.
func (i *innerTx) ID() string { return i.id }

// Commit sends the writes to the leader.
func (i *innerTx) Commit(ctx context.Context) error {
	defer i.Rollback()
	c, err := i.store.Prepare()
	if err != nil {
		return failure.Of(err)
	}
	if c == nil {
		return nil
	}
	i.contender.Claim(c)
	applied, err := i.t.commitInTurn(context.WithoutCancel(ctx), c)
	if retryable(err) {
		i.contender.Lost(contention.AttemptOf(i.store, i.began))
		i.t.innerRetries.Remember(contention.Identity{}, &i.contender)
	}
	if err != nil {
		return failure.Of(err)
	}
	i.t.reached(applied.Position)
	return nil
}

// Failure gives an error of the store as a client sees it.
func (i *innerTx) Failure(err error) error { return failure.Of(err) }

// Rollback gives the writes up.
func (i *innerTx) Rollback() {
	i.contender.Release()
	i.store.Close()
}

// reached notes how far the statement's bookmark must go; batches may commit at once.
func (t *tx) reached(p replication.Position) {
	t.innerMu.Lock()
	defer t.innerMu.Unlock()
	if p.Index > t.position.Index {
		t.position = p
	}
}
