package region

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"

	"graticule/transport"
)

// This pins the two messages of memberlist that records.go speaks.
func TestAFarewellForARecordIsRefutedByItsProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		defer w.stopAll()
		one := w.start(1)
		w.start(2)
		w.await(40*time.Second, "joined", alive(2))
		before, err := one.ownRecord(t.Context(), id(2))
		if err != nil || before.address() != addr(2) || before.State != memberlist.StateAlive {
			t.Fatalf("%+v, %v", before, err)
		}
		one.gossip.receive(addr(2), before.farewell())
		synctest.Wait()
		if got, err := one.ownRecord(t.Context(), id(2)); err != nil || got.State != memberlist.StateLeft {
			t.Errorf("after the farewell: %+v, %v", got, err)
		}
		time.Sleep(11 * time.Second)
		if got, err := one.recordAt(t.Context(), id(2), addr(2), id(2)); err != nil || got.Incarnation <= before.Incarnation {
			t.Errorf("after the refutation: %+v, %v", got, err)
		}
		w.await(time.Second, "alive again", alive(2))
	})
}

func TestServersSwapAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2, 3)
		defer w.stopAll()
		for i := 1; i <= 5; i++ {
			w.start(i)
		}
		w.await(40*time.Second, "all joined", alive(5))
		places := map[int]int{2: 3, 3: 2, 4: 9, 5: 4}
		for i := range places {
			w.stop(i)
		}
		for i, place := range places {
			w.startAs(place, id(i))
		}
		t.Log(w.await(10*time.Second, "all are seen where they are", func(top *Topology) bool {
			for i, place := range places {
				if m, _ := top.Member(id(i)); m.State != Alive || m.Cluster != addr(place) {
					return false
				}
			}
			return true
		}))
		time.Sleep(time.Minute)
		w.await(time.Second, "they stay", alive(5))
		for place, r := range w.nodes {
			if len(r.done) > 0 {
				t.Errorf("the server at %s has stopped", addr(place))
			}
		}
	})
}

func TestWhatProbesProve(t *testing.T) {
	at := func(server, process string) sighting {
		return sighting{Peer: transport.Peer{Server: server, Process: process}}
	}
	silent, refused := sighting{err: errors.New("timeout")}, sighting{err: transport.ErrRefused}
	for i, c := range []struct {
		recorded, claimed sighting
		two               bool
	}{
		{silent, at("s", "new"), false}, {at("other", "p"), at("s", "new"), false}, {at("s", "p"), at("s", "p"), false},
		{at("s", "p"), silent, false}, {at("s", "old"), at("s", "new"), true}, {at("s", ""), at("s", ""), true},
		{at("s", "p"), sighting{err: transport.ErrDuplicate}, true},
	} {
		if got := mayBeTwo("s", c.recorded, c.claimed); got != c.two {
			t.Errorf("case %d: two processes is %v", i, got)
		}
	}
	for i, c := range []struct {
		answers []sighting
		want    voteResult
	}{
		{[]sighting{refused, silent}, voteStop}, {[]sighting{refused, at("a", "p")}, voteStop},
		{[]sighting{refused, at("a", ""), at("b", "")}, voteStop}, {[]sighting{refused, at("a", "p"), at("b", "q")}, voteStay},
		{[]sighting{silent, silent}, voteStay},
	} {
		if got := countRefusals(c.answers); got != c.want {
			t.Errorf("refusals %d: %s", i, got)
		}
	}
}
