package graphstore

import (
	"context"
	"sync/atomic"
	"time"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/replication"
)

// IDSource gives ids that nobody else uses. It may wait for a lease.
type IDSource interface {
	NodeID(ctx context.Context) (graph.NodeID, error)
	RelID(ctx context.Context) (graph.RelID, error)
}

// TxConfig says what kind of transaction Begin makes. The zero value only reads.
type TxConfig struct {
	Write       bool
	IDs         IDSource                   // needed to create entities
	LockTimeout time.Duration              // longest wait for another writer; 0 means as long as the context lives
	NoWait      bool                       // give ErrConflict instead of waiting
	Overtake    bool                       // write without a lock that is taken: its owner may be waiting for this transaction
	Waits       func() (ended func(error)) // hears of each wait for another writer; may be nil
	Transaction uint64                     // the caller's number for it, which Locks tells
	// Patience, unless 0, bounds each wait for a lock whose owner is not committing; ErrConflict follows. It does not
	// apply to the lock Awaited.
	Patience time.Duration
	Awaited  LockKey
}

// Tx is one transaction. It belongs to one goroutine at a time.
type Tx struct {
	store   *Store
	ctx     context.Context
	cfg     TxConfig
	base    *state // what Begin saw
	state   *state // base, or a fork with this transaction's writes
	rec     recorder
	fp      footprint
	locks   []uint64
	waiting uint64 // lock key it waits for; guarded by the lock table
	waited  bool
	refused LockKey // see Refused
	sending uint32  // 1 once Prepare has made a commit; atomic
	current bool    // see Current
	used    []reads
	last    lookup
	lists   *recentLists
	columns *columnTables // nil until scattered nodes are read
	holds   uint32        // 1 while it has a reference to the page file; atomic

	writeCount    uint64
	dataWritten   bool // a transaction changes data or the schema, never both
	schemaWritten bool
	createdNodes  idSet[graph.NodeID]
	deletedNodes  idSet[graph.NodeID]
	deletedRels   idSet[graph.RelID]
	createdRels   idSet[graph.RelID]
	changedNodes  idList[graph.NodeID] // for constraints
	changedRels   idList[graph.RelID]
}

// Begin starts a transaction on the newest applied state. ctx ends its lock waits.
func (s *Store) Begin(ctx context.Context, cfg TxConfig) (*Tx, error) {
	st, holds, err := s.acquire()
	if err != nil {
		return nil, err
	}
	tx := &Tx{store: s, ctx: ctx, cfg: cfg, base: st, state: st, holds: holds}
	if cfg.Write {
		tx.state = st.fork()
		tx.state.linksLate = true
		tx.rec = newRecorder(st)
		tx.rec.packs = s.cfg.Level != nil && s.cfg.Level() >= replication.Level4
		tx.fp = footprint{reads: hashes{list: []uint64{fpSchema}}}
	}
	return tx, nil
}

// acquire returns the newest state, and how many references to its page file it took.
func (s *Store) acquire() (*state, uint32, error) {
	for {
		switch st := s.state.Load(); {
		case st.file.Acquire():
			return st, 1, nil
		case st != s.state.Load(): // replaced by Restore
		case st.file.Size() == 0: // closed, with all pages in memory
			return st, 0, nil
		default:
			return nil, 0, ErrClosed
		}
	}
}

// Shared gives a transaction on the same snapshot for another goroutine, nil when
// this one may write. It ends with this one.
func (tx *Tx) Shared() *Tx {
	if tx.cfg.Write {
		return nil
	}
	return &Tx{store: tx.store, ctx: tx.ctx, cfg: tx.cfg, base: tx.base, state: tx.state}
}

// Written tells whether the transaction has written anything.
func (tx *Tx) Written() bool { return tx.writeCount > 0 }

// Heed says whether what is read from now on must still hold at the commit, as it
// must to begin with.
func (tx *Tx) Heed(reads bool) { tx.fp.free = !reads }

// Position is the base of the transaction.
func (tx *Tx) Position() replication.Position { return tx.base.position }

// Stale tells whether the transaction waited for another writer, so that its
// base is older than what that writer committed and its commit will conflict.
func (tx *Tx) Stale() bool {
	return tx.waited && tx.store.Applied().Index > tx.base.position.Index
}

// Refused returns the lock for which the transaction did not wait because of NoWait or Patience, or 0.
func (tx *Tx) Refused() LockKey { return tx.refused }

// Current tells whether the transaction has to be current after it has waited for
// another writer: a write then gives ErrConflict if that one has committed.
func (tx *Tx) Current(must bool) { tx.current = must }

// Again ends the transaction and begins it anew on the newest applied state. It keeps
// what it has locked, so that no other writer of this server comes before it.
func (tx *Tx) Again(cfg TxConfig) (*Tx, error) {
	next, err := tx.store.Begin(tx.ctx, cfg)
	if err == nil {
		tx.store.locks.pass(tx, next)
	}
	tx.Close()
	return next, err
}

// Close ends the transaction and lets waiting writers go on. It may be called more than
// once, from then on by several goroutines.
func (tx *Tx) Close() {
	tx.store.locks.releaseAll(tx)
	if atomic.SwapUint32(&tx.holds, 0) == 1 {
		tx.base.file.Release()
	}
	if len(tx.used) > 0 {
		tx.store.usage.add(tx.used)
		tx.used = nil
	}
}

// Prepare checks what can be checked here and gives what the leader needs; nil
// when nothing was written. The ID and the Token are the caller's to set.
func (tx *Tx) Prepare() (_ *Commit, err error) {
	defer paged.Catch(&err)
	if !tx.cfg.Write || tx.writeCount == 0 {
		return nil, nil
	}
	for id := range tx.deletedNodes.all {
		// The record is gone from the fork, but edges may point at the node from the base.
		if tx.base.nodes.Has(uint64(id)) {
			tx.fp.read(mix(fpEdges, uint64(id), anyOf, 0))
			tx.fp.read(mix(fpEdges, uint64(id), anyOf, 1))
			for dir := range 2 {
				if _, left := tx.base.edges.first(id, dir, nil, func(r graph.RelID) bool { return !tx.RelDeleted(r) }); left {
					return nil, &StillConnectedError{Node: id}
				}
			}
		}
	}
	if !tx.deletedNodes.empty() {
		for id := range tx.createdRels.all {
			if r := tx.state.relEnds(id); r.Exists {
				for _, end := range []graph.NodeID{r.Start, r.End} {
					if !tx.state.nodes.Has(uint64(end)) {
						return nil, &StillConnectedError{Node: end, Created: !tx.base.nodes.Has(uint64(end))}
					}
				}
			}
		}
	}
	if err := tx.checkConstraints(); err != nil {
		return nil, err
	}
	if len(tx.rec.b) > replication.EntryMax {
		return nil, ErrTooLarge
	}
	tx.fp.write(fpGraph)
	atomic.StoreUint32(&tx.sending, 1)
	return &Commit{Base: tx.base.position, Reads: tx.fp.reads.sorted(), Writes: tx.fp.writes.sorted(), Changeset: tx.rec.b}, nil
}

// checkConstraints checks existence, type and key constraints of what changed.
// Uniqueness was checked at each write; it is checked again here since a later
// write of the same transaction may have freed or taken a value.
func (tx *Tx) checkConstraints() error {
	for _, d := range tx.state.schema.constraints {
		if d.EnforcedLabel != "" && d.Relationship {
			if err := tx.checkEnds(d); err != nil {
				return err
			}
			continue
		}
		if d.Relationship {
			t, ok := tx.state.tokens[typeToken].id(d.Label)
			if !ok {
				continue
			}
			for _, id := range tx.changedRels.sorted() {
				if r := tx.state.relEnds(id); r.Exists && uint32(r.Type) == t {
					if err := tx.state.checkEntity(d, uint64(id)); err != nil {
						return err
					}
				}
			}
			continue
		}
		l, ok := tx.state.tokens[labelToken].id(d.Label)
		if !ok {
			continue
		}
		for _, id := range tx.changedNodes.sorted() {
			if tx.state.nodes.summary(uint64(id)).hasLabel(graph.LabelID(l)) {
				if err := tx.state.checkEntity(d, uint64(id)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// reading tells whether reads must be noted.
func (tx *Tx) reading() bool { return tx.cfg.Write && !tx.fp.whole }

// lock makes this transaction the writer of an element or a value on this server.
func (tx *Tx) lock(kind, id uint64) error {
	waited := tx.waited
	tx.waited = false
	err := tx.store.locks.acquire(tx.ctx, tx, kind, id, tx.cfg.LockTimeout)
	if err == nil && tx.current && tx.Stale() {
		err = ErrConflict
	}
	tx.waited = tx.waited || waited
	return err
}
