package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

// log has its entries, and the history after each; states[0] is the empty one.
type log struct {
	entries []replication.Entry
	states  []History
	term    uint64
}

func newLog() *log { return &log{states: []History{{}}} }

func (l *log) end() History { return l.states[len(l.entries)] }

func (l *log) copyUpTo(index int) *log {
	return &log{slices.Clone(l.entries[:index]), slices.Clone(l.states[:index+1]), l.states[index].Term}
}

func (l *log) add(data []byte) {
	e := replication.Entry{Term: l.term, Index: uint64(len(l.entries) + 1), Data: data}
	next, err := l.end().Next(e)
	if err != nil {
		panic(err)
	}
	l.entries, l.states = append(l.entries, e), append(l.states, next)
}

// lead begins a term with Raft's own entry, and adds commits. Up to inFlight of them share a tag.
func (l *log) lead(who string, commits, inFlight int) *log {
	l.term++
	l.add(nil)
	var tag uint64
	for i := range commits {
		if i%inFlight == 0 {
			tag = l.end().Tag(l.term, uint32(DigestOf([]byte(who))))
		}
		env := replication.Envelope{Kind: replication.KindChangeset, Term: l.term, History: tag}
		env.Payload = fmt.Append(nil, who, len(l.entries))
		l.add(env.Append(nil))
	}
	return l
}

func TestCompare(t *testing.T) {
	lost := newLog().lead("a", 5, 1).lead("a", 30, 1)
	restored := lost.copyUpTo(6).lead("b", 60, 1) // it wins the same term again
	old := newLog().lead("a", 1, 1)
	long := old.copyUpTo(2)
	for range epochsMax {
		long.lead("a", 1, 1)
	}
	for name, c := range map[string]struct {
		own, other History
		want       string
	}{
		"equal":               {lost.end(), lost.end(), "same 38 0 0"},
		"behind":              {lost.states[4], lost.end(), "ancestor 5 0 32"},
		"ahead":               {lost.end(), lost.states[4], "descendant 5 32 0"},
		"empty":               {History{}, lost.end(), "ancestor 1 0 0"},
		"restored":            {lost.end(), restored.end(), "diverged 7 30 60"},
		"restored and idle":   {lost.end(), lost.copyUpTo(20).lead("b", 0, 1).end(), "diverged 21 17 0"},
		"only Raft's entries": {lost.copyUpTo(6).lead("b", 0, 1).lead("b", 0, 1).end(), lost.end(), "diverged 7 0 30"},
		"too old":             {old.end(), long.end(), "unknown 3 0 0"},
		"untracked":           {History{Index: 9, Term: 1}, lost.end(), "diverged 2 0 0"},
		"a mark":              {At(9, 2, 0), lost.end(), "unknown 10 0 0"},
		"a later term":        {At(9, 3, 0), lost.end(), "diverged 9 0 0"},
		"another digest":      {At(9, 2, 7), At(9, 2, 8), "diverged 9 0 0"},
		"no digest":           {At(9, 2, 7), At(9, 0, 0), "same 10 0 0"},
	} {
		if r := Compare(c.own, c.other); fmt.Sprint(r.Relation, " ", r.At, r.Own, r.Other) != c.want {
			t.Errorf("%s: got %+v, want %s", name, r, c.want)
		}
	}
}

// For any two states of a log and its fork: those of one log never diverge, those with different commits at one index
// always do, and no entry with data continues a state that has other commits.
func TestForks(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	grow := func(l *log, who string) *log {
		for range 1 + random.IntN(3) {
			l.lead(who, random.IntN(4), 1+random.IntN(3))
		}
		return l
	}
	for range 2000 {
		a := grow(newLog().lead("both", 1, 1), "a")
		b := grow(a.copyUpTo(2+random.IntN(len(a.entries)-1)), "b")
		differ := 0 // the first index with different data
		for differ < min(len(a.entries), len(b.entries)) && slices.Equal(a.entries[differ].Data, b.entries[differ].Data) {
			differ++
		}
		differ++
		for i, x := range a.states {
			for _, y := range a.states {
				if c := Compare(x, y); c.Relation == Diverged {
					t.Fatalf("%d and %d of one log: %+v", i, y.Index, c)
				}
			}
			for j, y := range b.states {
				c, back := Compare(x, y), Compare(y, x)
				if min(i, j) >= differ && c.Relation != Diverged || c.At != back.At || c.Own != back.Other {
					t.Fatalf("%d and %d of logs that differ at %d: %+v and %+v", i, j, differ, c, back)
				}
			}
			if i >= differ && i < len(b.entries) && b.entries[i].Data != nil {
				if _, err := x.Next(b.entries[i]); !errors.Is(err, ErrDiverged) {
					t.Fatalf("entry %d continues a log that differs at %d: %v", i+1, differ, err)
				}
			}
		}
	}
}

// A standby that was created below format level 4 knows only an index of its source's log.
func TestJoiningALogMidway(t *testing.T) {
	l := newLog().lead("a", 3, 1).lead("b", 3, 1).lead("c", 3, 1)
	fork := l.copyUpTo(10).lead("d", 3, 1)
	for from := 1; from < 10; from++ {
		h := At(uint64(from), 0, 0)
		for _, e := range l.entries[from:] {
			var err error
			if h, err = h.Next(e); err != nil {
				t.Fatalf("from %d: %v", from, err)
			}
			for _, source := range l.states {
				if c := Compare(h, source); c.Relation == Diverged {
					t.Fatalf("from %d, at %d against %d: %+v", from, h.Index, source.Index, c)
				}
			}
		}
		if c := Compare(h, fork.end()); c.Relation != Diverged || c.Own != 2 || c.Other != 3 {
			t.Errorf("from %d against a fork: %+v", from, c)
		}
	}
}

func TestFormatIsPinned(t *testing.T) {
	l := newLog().lead("a", 2, 1).lead("b", 2, 1)
	text, err := json.Marshal(l.end())
	if err != nil {
		t.Fatal(err)
	}
	pinned := golden.Check(t, "history.golden",
		golden.Bytes{Name: "history", Data: l.end().Append(nil)}, golden.Bytes{Name: "json", Data: text},
		golden.Bytes{Name: "entry", Data: l.entries[4].Data})
	var read History
	if err := json.Unmarshal(pinned[1].Data, &read); err != nil || read != l.end() {
		t.Errorf("read as %+v, %v", read, err)
	}
}

func FuzzDecode(f *testing.F) {
	l := newLog().lead("a", 2, 1).lead("b", 2, 1)
	f.Add(l.end().Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		h, _, err := Decode(b)
		if err != nil {
			return
		}
		if again, _, err := Decode(h.Append(nil)); err != nil || again != h {
			t.Errorf("%+v is read as %+v, %v", h, again, err)
		}
		Compare(h, l.end())
		_, _ = h.Next(l.entries[4])
	})
}

// BenchmarkNext is what the identity adds to a commit: the tag at the leader, and its check at a replica.
func BenchmarkNext(b *testing.B) {
	l := newLog().lead("a", 3, 1)
	h, e := l.states[3], l.entries[3]
	for b.Loop() {
		if _, err := h.Next(e); err != nil || h.Tag(e.Term, 1) == 0 {
			b.Fatal(err)
		}
	}
}
