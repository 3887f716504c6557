package contention

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"graticule/commit"
	"graticule/graphstore"
)

type fakeLeader struct {
	last              commit.Reservation
	renewed, released atomic.Int32
}

func (l *fakeLeader) Reserve(_ context.Context, r commit.Reservation) (commit.Grant, error) {
	l.last = r
	return commit.Grant{}, nil
}
func (l *fakeLeader) Renew(context.Context, uint64)   { l.renewed.Add(1) }
func (l *fakeLeader) Release(context.Context, uint64) { l.released.Add(1) }

func TestMeasuresGrowWithEachLoss(t *testing.T) {
	for size, want := range map[int][]string{
		1:          {"none", "footprint", "footprint", "graph"},
		bulkHashes: {"footprint", "graph"},
	} {
		var c Contender
		var leader fakeLeader
		var got []string
		for range want {
			measure := "none"
			if c.Lost(Attempt{Reads: make([]uint64, size)}); c.Starving() {
				c.Reserve(t.Context(), &leader)
				if measure = "footprint"; slices.Contains(leader.last.Reads, graphstore.WholeGraph) {
					measure = "graph"
				}
			}
			got = append(got, measure)
		}
		if c.Release(); !slices.Equal(got, want) {
			t.Errorf("%d reads: %v, want %v", size, got, want)
		}
	}
}

func TestAnIdleHolderLosesItsReservation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Contender
		var leader fakeLeader
		c.Lost(Attempt{Took: time.Second})
		c.Reserve(t.Context(), &leader)
		time.Sleep(budgetMin + budgetFactor*time.Second - time.Millisecond)
		if leader.renewed.Load() == 0 || leader.released.Load() != 0 {
			t.Error("the reservation was not kept for its budget")
		}
		time.Sleep(2 * time.Millisecond)
		if leader.released.Load() != 1 {
			t.Error("the reservation outlived its budget")
		}
	})
}

func TestRetriesAreRecognised(t *testing.T) {
	id := func(user, connection string, params uint64) Identity {
		return Identity{User: user, Text: "q", Connection: connection, Params: func() uint64 { return params }}
	}
	for name, tc := range map[string]struct {
		retry Identity
		want  [3]bool // at once, again, and after sharedFor
	}{
		"same parameters": {id("ann", "b", 1), [3]bool{true, true, false}},
		"same connection": {id("ann", "a", 2), [3]bool{true, false, false}},
		"neither":         {retry: id("ann", "b", 2)},
		"another user":    {retry: id("bob", "a", 1)},
	} {
		synctest.Test(t, func(t *testing.T) {
			var r Retries
			r.Remember(id("ann", "a", 1), &Contender{losses: 1})
			var got [3]bool
			for i := range got {
				_, got[i] = r.Recall(tc.retry)
				time.Sleep(sharedFor - time.Second)
			}
			if got != tc.want {
				t.Errorf("%s: recalled %v, want %v", name, got, tc.want)
			}
		})
	}
}
