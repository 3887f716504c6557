package commit

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	"graticule/graphstore"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

// touching returns an empty commit on the newest state that reads one hash and writes another.
func (h *hall) touching(read, write uint64) *graphstore.Commit {
	h.next++
	return &graphstore.Commit{ID: graphstore.CommitID{Sequence: h.next}, Base: h.store.Applied(),
		Reads: []uint64{read}, Writes: []uint64{write}, Changeset: []byte{1, 0, 0, 0}}
}

// expect commits c without waiting for reservations.
func (h *hall) expect(what string, c *graphstore.Commit, want error) {
	h.t.Helper()
	ctx, cancel := context.WithCancelCause(h.t.Context())
	cancel(ErrReserved)
	if _, err := h.door.Commit(ctx, c); !errors.Is(err, want) {
		h.t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func TestAReservationDelaysOverlappingCommitsUntilItEnds(t *testing.T) {
	h := newHall(t)
	now := time.Now()
	for name, end := range map[string]func(){
		"release": func() { h.door.Release(77) },
		"expiry":  func() { now = now.Add(ReservationTTL) },
		"commit": func() {
			own := h.touching(1, 1)
			Claim(own, 77)
			h.expect("the holder", own, nil)
		},
	} {
		h.door.now = func() time.Time { return now }
		grant, err := h.door.Reserve(t.Context(), Reservation{ID: 77, Base: h.store.Applied(), Reads: []uint64{1}})
		if err != nil || !grant.Valid {
			t.Fatalf("%+v, %v", grant, err)
		}
		now = now.Add(ReservationTTL - 1)
		h.door.Renew(77)
		now = now.Add(ReservationTTL - 1)
		h.expect("an unrelated commit", h.touching(1, 2), nil)
		h.expect("an overlapping commit", h.touching(2, 1), ErrReserved)
		end()
		h.expect("after "+name, h.touching(2, 1), nil)
	}
}

func TestAReservationDoesNotReplaceValidation(t *testing.T) {
	h := newHall(t)
	stale := h.touching(1, 1)
	h.expect("the winner", h.touching(1, 1), nil)
	grant, err := h.door.Reserve(t.Context(), Reservation{ID: 77, Base: stale.Base, Reads: stale.Reads})
	if err != nil || grant.Valid || grant.Index != h.store.Changed() {
		t.Errorf("%+v, %v", grant, err)
	}
	Claim(stale, 77)
	h.expect("the holder on its old snapshot", stale, graphstore.ErrConflict)
}

func TestReservationsAndDelayedCommitsTakeTurns(t *testing.T) {
	var q queue
	put := func(id, hash uint64) *ticket {
		return q.put(Reservation{ID: id, Reads: []uint64{hash}, Writes: []uint64{hash}}, time.Time{})
	}
	first, second, unrelated := put(71, 1), put(72, 1), put(73, 2)
	if !q.grant(first) || q.grant(second) || !q.grant(unrelated) {
		t.Fatal("only reservations that overlap an older one should wait")
	}
	if q.blocks(&graphstore.Commit{Reads: []uint64{71}, Writes: []uint64{2}}) {
		t.Error("a holder waits for a younger one, which can deadlock")
	}
	admitted := q.hold(&graphstore.Commit{Writes: []uint64{1}})
	q.remove(func(t *ticket) bool { return t == first })
	if q.grant(second) {
		t.Error("a reservation overtook a delayed commit")
	}
	if admitted(); !q.grant(second) {
		t.Error("the next reservation is not granted")
	}
}

func TestAnUndecodableCommitNeverReachesTheLog(t *testing.T) {
	h := newHall(t)
	c := h.touching(1, 1)
	c.Changeset = append(c.Changeset, 200)
	if h.expect("an unknown operation", c, replication.ErrNewer); h.store.Applied() != c.Base {
		t.Error("the log has grown")
	}
}

func TestGoldenReservation(t *testing.T) {
	want := Reservation{ID: 77, Base: replication.Position{Incarnation: 1, Term: 2, Index: 3},
		Reads: []uint64{4, 5}, Writes: []uint64{6}}
	pinned := golden.Check(t, "reservation.golden", golden.Bytes{Name: "reservation", Data: want.Append(nil)})
	if got, err := DecodeReservation(pinned[0].Data); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("decoded as %+v, %v", got, err)
	}
}
