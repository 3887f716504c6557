package session

import (
	"context"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/cypher/exec"
	"graticule/node/internal/composite"
	"graticule/node/internal/replica"
	"graticule/node/internal/txn"
	"graticule/replication"
)

// participants are the parts of a transaction. At most one of local and remote writes, because the first statement that
// needs the graph binds the transaction to one server.
type participants struct {
	system  txn.System
	local   *txn.Local       // nil on system, and if another server should run the transaction
	replica *replica.Replica // of local
	hosted  *hosted          // of local
	counted bool             // among the open transactions of hosted
	remote  *txn.Remote

	composite *composite.Transaction // instead of local and remote

	server string // id of the one it is bound to; "" until then
	pinned bool   // no primary may run it
}

// main returns the participant that has the graph or, without one, the catalog.
func (p *participants) main() txn.Transaction {
	switch {
	case p.composite != nil:
		return p.composite
	case p.remote != nil:
		return p.remote
	}
	return p.here()
}

// here returns the participant for a statement that runs on this server.
func (p *participants) here() txn.Transaction {
	if p.local != nil {
		return p.local
	}
	return &p.system
}

func (p *participants) mayHoldLocks() bool {
	return p.local != nil && p.local.MayHoldLocks() || p.composite != nil && p.composite.MayHoldLocks()
}

func (p *participants) commit() error {
	if err := p.system.Commit(); err != nil {
		return err
	}
	// Once the catalog has changed, a failed check of mere reads must not make the client run the transaction again.
	if p.local != nil && (!p.system.Changed() || p.local.Written()) {
		if err := p.local.Commit(); err != nil {
			return err
		}
	}
	if p.composite != nil {
		return p.composite.Commit()
	}
	if p.remote != nil {
		return p.remote.Commit()
	}
	return nil
}

func (p *participants) rollback(cause error) {
	p.system.Rollback(cause)
	if p.composite != nil {
		p.composite.Rollback(cause)
	}
	if p.remote != nil {
		p.remote.Rollback(cause)
	}
	if p.local != nil {
		if p.counted { // first, since the rollback waits for triggers
			p.hosted.open.Add(-1)
		}
		p.local.Rollback(cause)
	}
}

// attach makes this server's replica a participant, once it is new enough.
func (t *transaction) attach(r *replica.Replica) error {
	if err := t.awaitReplica(r); err != nil {
		return err
	}
	h := t.session.m.hostedOn(r)
	if err := t.awaitFresh(&h.Database); err != nil {
		return err
	}
	if t.counted = !t.session.trigger; t.counted { // triggers have limits of their own, and must not be refused
		if err := h.enter(t.session.m.Dynamic().TransactionsMax); err != nil {
			return err
		}
	}
	t.record.SetLatency(h.latency)
	t.scope.Memory.Close() // what statements about the server have left belongs to the server's pool
	t.scope.Memory.Pool = h.memory
	t.replica, t.hosted, t.local = r, h, txn.NewLocal(&t.scope, &h.Database)
	t.local.Description = t.description
	return nil
}

// hosted is what transactions share of one replica, until it is closed.
type hosted struct {
	txn.Database
	latency prometheus.Observer
	memory  *exec.MemoryPool
	open    atomic.Int64 // transactions
}

func (m *Manager) hostedOn(r *replica.Replica) *hosted {
	if h, ok := m.hosted.Load(r); ok {
		return h.(*hosted)
	}
	h := &hosted{
		Database: txn.Database{Store: r.Store, IDs: r.IDs, Replica: replicaLink{r, m}, Life: r.Life, Triggers: m.Triggers},
		latency:  m.Metrics.Statements.WithLabelValues(r.Def.Name),
	}
	m.Metrics.Admission.WithLabelValues(r.Def.Name) // so that the first wait is an increase
	if h.memory = &m.Memory; m.Config.DatabaseMemory > 0 {
		h.memory = &exec.MemoryPool{Limit: m.Config.DatabaseMemory, Parent: &m.Memory}
	}
	if r.Group != nil {
		h.Raft = r.Group
	}
	shared, known := m.hosted.LoadOrStore(r, h)
	if !known {
		context.AfterFunc(r.Life, func() { m.hosted.Delete(r) })
	}
	return shared.(*hosted)
}

// replicaLink implements txn.Replica.
type replicaLink struct {
	*replica.Replica
	m *Manager
}

func (l replicaLink) FormatLevel() replication.FormatLevel { return l.m.FormatLevel() }
func (l replicaLink) CountWrite(region string)             { l.Writers.Count(region) }
