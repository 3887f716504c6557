package graphstore

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"graticule/graph"
)

// Who needs many ids leases more of them each time, and only those that it needs.
func TestLeasesGrow(t *testing.T) {
	var next graph.RelID
	var nodes, rels []uint32
	ids := NewLeasedIDs(func(_ context.Context, n, m uint32) (Lease, error) {
		nodes, rels = append(nodes, n), append(rels, m)
		next += graph.RelID(m)
		return Lease{Nodes: uint64(n), FirstRel: next - graph.RelID(m), Rels: uint64(m)}, nil
	})
	for want := range graph.RelID(300_000) {
		if id := must[graph.RelID](t)(ids.RelID(t.Context())); id != want {
			t.Fatalf("relationship %d, want %d", id, want)
		}
	}
	if len(rels) != 8 || rels[0] != leaseMin || rels[7] != leaseMax || nodes[0] != leaseMin || nodes[1] != 0 {
		t.Errorf("leases of %v nodes and %v relationships", nodes, rels)
	}
}

// slowLeases answers each request with err after four seconds.
func slowLeases(err error) *LeasedIDs {
	return NewLeasedIDs(func(ctx context.Context, n, m uint32) (Lease, error) {
		select {
		case <-time.After(4 * time.Second):
			return Lease{Nodes: uint64(n), Rels: uint64(m)}, err
		case <-ctx.Done():
			return Lease{}, ctx.Err()
		}
	})
}

func TestWaitersShareALeaseAndItsError(t *testing.T) {
	for _, want := range []error{nil, errors.New("no quorum")} {
		synctest.Test(t, func(t *testing.T) {
			ids, began := slowLeases(want), time.Now()
			var wg sync.WaitGroup
			for range 10 {
				wg.Go(func() {
					if _, err := ids.NodeID(t.Context()); !errors.Is(err, want) {
						t.Errorf("got %v, want %v", err, want)
					}
				})
			}
			if wg.Wait(); time.Since(began) != 4*time.Second {
				t.Errorf("ten callers took %v", time.Since(began))
			}
		})
	}
}

func TestATimeoutEndsOnlyItsOwnWaitForALease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ids, began := slowLeases(nil), time.Now()
		var wg sync.WaitGroup
		for _, timeout := range []time.Duration{2 * time.Second, time.Second, time.Minute} {
			wg.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				_, err := ids.NodeID(ctx)
				if (err == nil) != (timeout == time.Minute) || err != nil && time.Since(began) != timeout {
					t.Errorf("with a timeout of %v: %v after %v", timeout, err, time.Since(began))
				}
			})
			synctest.Wait()
		}
		wg.Wait()
	})
}
