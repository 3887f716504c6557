package graphstore

import (
	"context"
	"sync"

	"graticule/graph"
)

// How many ids of a kind a server leases at once: at first, and when it needs many.
// What it has not used is lost when it ends.
const (
	leaseMin = 1 << 12
	leaseMax = 1 << 16
)

// LeasedIDs is an IDSource fed by leases. One caller at a time asks for a lease, without the mutex, and the others
// share its outcome.
type LeasedIDs struct {
	refill func(ctx context.Context, nodes, rels uint32) (Lease, error)

	mu      sync.Mutex
	nodes   stock
	rels    stock
	pending *leaseRequest // nil unless a caller is waiting for refill
}

// leaseRequest is one call of refill.
type leaseRequest struct {
	done chan struct{}
	err  error // for those who waited; nil if they should look at the stock again
}

// stock is what is left of a lease for one kind of entity.
type stock struct {
	next, end uint64
	size      uint32 // of the last lease
}

// wants tells how many ids to lease now: none while there are some, and each time
// more than the time before.
func (s *stock) wants() uint32 {
	if s.next < s.end {
		return 0
	}
	return min(max(leaseMin, 2*s.size), leaseMax)
}

func (s *stock) add(first, n uint64) {
	if n > 0 && s.next == s.end {
		*s = stock{first, first + n, uint32(n)}
	}
}

// NewLeasedIDs makes a source whose stocks come from refill, which replicates a
// KindLease entry and gives its result.
func NewLeasedIDs(refill func(ctx context.Context, nodes, rels uint32) (Lease, error)) *LeasedIDs {
	return &LeasedIDs{refill: refill}
}

// NodeID gives a node id nobody else has.
func (l *LeasedIDs) NodeID(ctx context.Context) (graph.NodeID, error) {
	id, err := l.take(ctx, &l.nodes)
	return graph.NodeID(id), err
}

// RelID gives a relationship id nobody else has.
func (l *LeasedIDs) RelID(ctx context.Context) (graph.RelID, error) {
	id, err := l.take(ctx, &l.rels)
	return graph.RelID(id), err
}

func (l *LeasedIDs) take(ctx context.Context, from *stock) (uint64, error) {
	for {
		l.mu.Lock()
		if id := from.next; id < from.end {
			from.next++
			l.mu.Unlock()
			return id, nil
		}
		var err error
		if r := l.pending; r != nil {
			l.mu.Unlock()
			err = r.wait(ctx)
		} else {
			r = &leaseRequest{done: make(chan struct{})}
			l.pending = r
			nodes, rels := l.nodes.wants(), l.rels.wants()
			l.mu.Unlock()
			err = l.request(ctx, r, nodes, rels)
		}
		if err != nil {
			return 0, err
		}
	}
}

// request asks for a lease and adds it to the stocks.
func (l *LeasedIDs) request(ctx context.Context, r *leaseRequest, nodes, rels uint32) (err error) {
	var lease Lease
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if err == nil {
			l.nodes.add(uint64(lease.FirstNode), lease.Nodes)
			l.rels.add(uint64(lease.FirstRel), lease.Rels)
		} else if ctx.Err() == nil { // the end of one transaction says nothing about the others
			r.err = err
		}
		l.pending = nil
		close(r.done)
	}()
	lease, err = l.refill(ctx, nodes, rels)
	return err
}

func (r *leaseRequest) wait(ctx context.Context) error {
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
