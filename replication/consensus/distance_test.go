package consensus

import (
	"testing"
	"testing/synctest"
	"time"
)

// When round trips become longer than the timeouts that a group began with, it still
// elects a leader, who stays.
func TestTimeoutsFollowTheRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, []string{"a", "b", "c"}, time.Millisecond, time.Millisecond, time.Millisecond)
		defer w.end()
		w.leader("")
		w.stretch(300 * time.Millisecond)
		time.Sleep(5 * time.Second)
		lost, _ := w.leader("")
		w.sever(lost)
		began := time.Now()
		_, leader := w.leader(lost)
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the next leader was ready after %v", took)
		}
		term, _ := leader.LeaderReady()
		w.join(lost)
		for range 60 {
			time.Sleep(time.Second)
			began := time.Now()
			if _, _, err := leader.Propose([]byte("x")).Wait(t.Context()); err != nil || time.Since(began) > 2*time.Second {
				t.Fatalf("a proposal took %v: %v", time.Since(began), err)
			}
		}
		if now, ready := leader.LeaderReady(); !ready || now != term {
			t.Errorf("in term %d, later %d (leads: %v)", term, now, ready)
		}
	})
}

func TestOneStallDoesNotLengthenTimeouts(t *testing.T) {
	var f farthest
	f.see(1, time.Time{})
	for i, look := range []struct{ rtt, want time.Duration }{{1, 1}, {900, 1}, {1, 1}, {30, 1}, {40, 30}, {1, 30}} {
		if got := f.see(look.rtt, time.Time{}); got != look.want {
			t.Errorf("look %d: %d, want %d", i, got, look.want)
		}
	}
}
