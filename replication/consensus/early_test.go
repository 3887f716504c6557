package consensus

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/testing/testseed"
)

// led has one member lead a world.
func (w *world) led(by string) *Group {
	s, g := w.leader("")
	if s != by {
		if err := g.StepDownTo(by); err != nil {
			w.t.Fatal(err)
		}
		_, g = w.leader(s)
	}
	if !g.IsLeader() || g.cfg.Server != by {
		w.t.Fatalf("%s does not lead", by)
	}
	return g
}

// propose has an entry committed, so that the ways to all members are measured.
func (w *world) propose(g *Group) uint64 {
	_, index, err := g.Propose([]byte("x")).Wait(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	for _, m := range w.up {
		if err := m.WaitCommitted(w.t.Context(), index); err != nil {
			w.t.Fatal(err)
		}
	}
	time.Sleep(time.Second)
	return index
}

// A far member knows of a commit as soon as the entry is there. The leader knows by
// then, unless the near member is away: reads wait for what may have been acknowledged.
func TestAFarMemberCommitsEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, []string{"leader", "near", "far"}, 20*ms, 60*ms, 40*ms)
		defer w.end()
		g := w.led("leader")
		settled := func() time.Duration {
			began := time.Now()
			if err := g.Settled(t.Context()); err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		for _, severed := range []bool{false, true} {
			index := w.propose(g) + 1
			if severed {
				w.sever("near")
			}
			began := time.Now()
			g.Propose([]byte("early"))
			time.Sleep(30 * ms)
			if r, err := g.ReadIndex(); err != nil || r.Index != index || r.Committed >= index {
				t.Errorf("read index %+v (%v) while entry %d is announced", r, err, index)
			}
			if err := w.up["far"].WaitCommitted(t.Context(), index); err != nil || time.Since(began) > 65*ms {
				t.Errorf("the far member knew of the commit after %v (%v)", time.Since(began), err)
			}
			if known := g.Committed() >= index; known == severed {
				t.Errorf("the leader knows of the commit: %t, near member away: %t", known, severed)
			}
			if took := settled(); severed != (took > 50*ms) || g.Committed() < index {
				t.Errorf("a read waits %v (near member away: %t) and sees %d, want %d", took, severed, g.Committed(), index)
			}
		}
		w.join("near")
		time.Sleep(time.Minute) // until every deadline has passed
	})
}

// Where two members are no majority, or the near one is as slow to answer, nobody
// commits before the leader does.
func TestWhoCommitsWithTheLeader(t *testing.T) {
	for _, members := range [][]string{{"leader", "near", "far", "other"}, {"leader", "near"}, {"leader", "near", "equal"}} {
		synctest.Test(t, func(t *testing.T) {
			ways := map[int][]time.Duration{2: {20 * ms}, 3: {20 * ms, 25 * ms, 20 * ms}, 4: {20 * ms, 60 * ms, 30 * ms, 60 * ms, 60 * ms, 60 * ms}}[len(members)]
			w := newWorld(t, members, ways...)
			defer w.end()
			g := w.led("leader")
			index := w.propose(g) + 1
			g.Propose([]byte("x"))
			for g.Committed() < index {
				for s, m := range w.up {
					if m.Committed() >= index && s != "leader" {
						t.Fatalf("%s committed before the leader of %v", s, members)
					}
				}
				time.Sleep(ms)
			}
			time.Sleep(time.Minute)
		})
	}
}

// Whoever is cut off, and whoever leads: no member applies what another one does not.
func TestEarlyCommitsAreNeverLost(t *testing.T) { neverLost(t, 20*ms, 60*ms, 40*ms) }

func neverLost(t *testing.T, oneWay ...time.Duration) {
	seed := testseed.For(t)
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(seed, 0))
		members := []string{"a", "b", "c"}
		w := newWorld(t, members, oneWay...)
		defer w.end()
		for round := range 400 {
			for _, s := range members {
				if g := w.up[s]; g.IsLeader() {
					for range random.IntN(4) + random.IntN(10)/9*64 { // now and then a burst
						g.Propose([]byte(fmt.Sprint(round)))
						time.Sleep(time.Duration(random.IntN(3)) * ms / 4)
					}
				}
			}
			time.Sleep(time.Duration(random.IntN(2)*random.IntN(300)) * ms)
			switch s := members[random.IntN(3)]; random.IntN(8) {
			case 0, 1:
				w.sever(s)
			case 2, 3, 4:
				w.join(s)
			case 5:
				w.stop(s)
				w.start(s)
			}
		}
		for _, s := range members {
			w.join(s)
		}
		_, g := w.leader("")
		_, index, err := g.Propose([]byte("last")).Wait(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, s := range members {
			if err := w.data[s].WaitApplied(ctx, index); err != nil || !slices.Equal(w.data[s].list(), w.data["a"].list()) {
				t.Errorf("%s has applied other entries than a (%v)", s, err)
			}
		}
		time.Sleep(time.Minute)
	})
}
