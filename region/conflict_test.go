package region

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestCountVotes(t *testing.T) {
	for _, c := range []struct {
		answers string
		voters  int
		want    voteResult
	}{
		{"here here", 2, voteStay},
		{"here", 4, voteStay},
		{"here here there", 3, voteStay},
		{"here there", 2, voteStop},
		{"there there", 2, voteStop},
		{"", 2, voteRetry},
		{"", 0, voteStop},
	} {
		if got := countVotes("here", strings.Fields(c.answers), c.voters); got != c.want {
			t.Errorf("answers %q of %d voters: %s, want %s", c.answers, c.voters, got, c.want)
		}
	}
}

func TestServersOfEarlierReleasesAreAskedToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		defer w.stopAll()
		for i := 1; i <= 3; i++ {
			w.start(i)
		}
		w.await(40*time.Second, "all joined", alive(3))
		got, err := w.nodes[3].askAddress(t.Context(), legacyAddressQuery, legacyAddress)
		if err != nil || !slices.Equal(got, []string{addr(3), addr(3)}) {
			t.Errorf("answers %q, error %v", got, err)
		}
	})
}

func TestAVoteWithoutAnswersStopsNoServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		defer w.stopAll()
		for i := 1; i <= 3; i++ {
			w.start(i)
		}
		w.await(40*time.Second, "all joined", alive(3))
		w.net.SetDrop(1) // streams still work, so the others stay alive
		if got, err := w.nodes[3].vote(t.Context()); err != nil || got != voteRetry {
			t.Errorf("without answers: %s, error %v", got, err)
		}
		w.net.SetDrop(0)
		if got, err := w.nodes[3].vote(t.Context()); err != nil || got != voteStay {
			t.Errorf("with answers: %s, error %v", got, err)
		}
		w.stop(1)
		w.stop(2)
		w.await(40*time.Second, "the others have failed", alive(1))
		if got, err := w.nodes[3].vote(t.Context()); err != nil || got != voteRetry {
			t.Errorf("with the others down: %s, error %v", got, err)
		}
	})
}
