package consensus

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// add starts a server that is no member yet.
func (w *world) add(s string, oneWay time.Duration) {
	log, err := OpenLogDB(LogConfig{Dir: s, FS: vfs.NewMem()})
	if err != nil {
		w.t.Fatal(err)
	}
	w.mu.Lock()
	for other := range w.logs {
		w.delay[[2]string{s, other}], w.delay[[2]string{other, s}] = oneWay, oneWay
	}
	w.logs[s], w.data[s] = log, &journal{}
	w.mu.Unlock()
	w.start(s)
}

// Two of three voters elect a leader, also if one of them was down while the other got its vote.
func TestAMemberVotesForAVoterThatItDoesNotKnow(t *testing.T) {
	for _, knownAsLearner := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			const way = 10 * time.Millisecond
			w := newWorld(t, []string{"a", "b", "c"}, way, way, way)
			defer w.end()
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second) // simulated; all that are up have it
			}
			first, g := w.leader("")
			others := slices.DeleteFunc(w.members(), func(s string) bool { return s == first })
			absent, replaced := others[0], others[1]
			w.add("d", way)
			if knownAsLearner {
				must(g.AddLearner("d"))
			}
			w.stop(absent)
			must(g.AddMember("d"))
			must(g.RemoveMember(replaced))
			_, index, err := g.Propose([]byte("kept")).Wait(t.Context())
			must(err)
			w.stop(first)
			w.start(absent)

			if leader, _ := w.leader(""); leader != "d" {
				t.Errorf("%s leads", leader)
			}
			must(w.data[absent].WaitApplied(t.Context(), index))
			if got := w.data[absent].list(); !slices.Equal(got, []string{"kept"}) {
				t.Errorf("the member that was down has %v", got)
			}
			time.Sleep(time.Minute) // until every deadline has passed
		})
	}
}

// A server that has missed its removal wins no election, and raises nobody's term.
func TestARemovedMemberGetsNoVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const way = 10 * time.Millisecond
		w := newWorld(t, []string{"a", "b", "c"}, way, way, way)
		defer w.end()
		first, g := w.leader("")
		others := slices.DeleteFunc(w.members(), func(s string) bool { return s == first })
		removed, stays := others[0], w.up[others[1]]
		w.stop(removed)
		if err := g.RemoveMember(removed); err != nil {
			t.Fatal(err)
		}
		term := stays.Term()
		w.stop(first)
		w.start(removed)
		time.Sleep(2 * time.Minute) // simulated
		if leader, known := stays.Leader(); known || stays.Term() != term {
			t.Errorf("%q leads in term %d, after term %d", leader, stays.Term(), term)
		}
	})
}

// A member on an older folder counts two voters, and so would not abstain. The candidate is a third, which lacks a commit.
func TestAMemberThatAbstainsVotesForNoUnknownVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const way = 10 * time.Millisecond
		w := newWorld(t, []string{"a", "b"}, way)
		defer w.end()
		first, g := w.leader("")
		restored := map[string]string{"a": "b", "b": "a"}[first]
		w.add("c", way)
		if err := g.AddLearner("c"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second) // simulated
		w.stop(restored)        // its log is now that of the older folder
		if err := g.AddMember("c"); err != nil {
			t.Fatal(err)
		}
		w.stop(first)
		w.adjust = func(c *Config) { c.Abstain = func(string) bool { return true } }
		w.start(restored)
		time.Sleep(2 * time.Minute)
		if leader, known := w.up["c"].Leader(); known {
			t.Errorf("%s was elected with the vote of a member that abstains", leader)
		}
	})
}
