package graphstore

import (
	"errors"
	"math/rand/v2"
	"testing"

	"graticule/internal/testing/testseed"
	"graticule/replication"
)

// A window judges as one does that looks at all commits, whatever the bases are and
// however late it learns where commits landed.
func TestWindowJudgesAsAllCommitsDo(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 0))
	set := func(n int) []uint64 {
		out := make([]uint64, 1+r.IntN(n))
		for i := range out {
			out[i] = r.Uint64N(300)
		}
		return out
	}
	for range 200 {
		w := NewWindow(0)
		var written [][]uint64 // by log index - 1
		var slots []*Slot
		told := 0
		conflicts, fine := 0, 0
		for range 300 {
			newest := len(written)
			if r.IntN(3) > 0 { // the base of one that waits for each of its commits
				for ; told < newest; told++ {
					slots[told].Applied(uint64(told + 1))
				}
			} else if told < newest && r.IntN(2) == 0 { // the latest is told before older ones
				slots[newest-1].Applied(uint64(newest))
			}
			base := newest
			if r.IntN(3) == 0 {
				base = r.IntN(newest + 1)
			}
			c := &Commit{Base: replication.Position{Index: uint64(base)}, Reads: set(5), Writes: set(5)}
			want := false
			for _, later := range written[base:] {
				for _, h := range later {
					for _, read := range c.Reads {
						want = want || h == read
					}
				}
			}
			err := w.Check(c)
			if got := errors.Is(err, ErrConflict); got != want && (want || told == newest) { // what is not known to have landed may conflict
				t.Fatalf("base %d of %d: %v, want a conflict: %v", base, newest, err, want)
			} else if got {
				conflicts++
				continue
			}
			fine++
			written = append(written, c.Writes)
			slots = append(slots, w.Add(c))
		}
		if conflicts == 0 || fine == 0 {
			t.Fatalf("%d conflicts, %d without", conflicts, fine)
		}
	}
}

// What a window forgets it refuses to judge.
func TestWindowForgetsTheOldest(t *testing.T) {
	w := NewWindow(0)
	const each = 1 << 18
	for i := range uint64(40) {
		c := &Commit{Base: replication.Position{Index: i}, Writes: make([]uint64, each)}
		for k := range c.Writes {
			c.Writes[k] = i*each/2 + uint64(k)
		}
		w.Add(c).Applied(i + 1)
		if i%7 == 0 { // some are judged by the map, so that it has something to forget
			if err := w.Check(&Commit{Base: replication.Position{Index: max(w.floor, i)}, Reads: []uint64{1 << 62}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if w.size > windowMax || w.floor != 40-windowMax/each {
		t.Errorf("%d hashes, floor %d", w.size, w.floor)
	}
	at := func(base, read uint64) error {
		return w.Check(&Commit{Base: replication.Position{Index: base}, Reads: []uint64{read}})
	}
	if err := at(w.floor-1, 1<<62); !errors.Is(err, ErrBaseTooOld) {
		t.Errorf("a base below the floor: %v", err)
	}
	if err := at(w.floor, 39*each/2); !errors.Is(err, ErrConflict) {
		t.Errorf("what the last two wrote: %v", err)
	}
	if err := at(w.floor, 0); err != nil {
		t.Errorf("what is forgotten: %v", err)
	}
}
