package readiness

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestAServerWithoutAVoteAsksTheVoters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var led atomic.Bool
		var questions atomic.Int64
		q := &Quorum{
			Silence: func() (time.Duration, bool) { return 0, false },
			Voters:  func() []string { return []string{"silent", "near"} },
			KnowsLeader: func(ctx context.Context, server string) bool {
				if server == "silent" {
					<-ctx.Done()
					return false
				}
				questions.Add(1)
				return led.Load()
			},
		}
		if q.Reached() || q.Evicted() {
			t.Error("a server that never heard of a leader has no quorum, and only a probe evicts it")
		}
		led.Store(true)
		time.Sleep(askInterval)
		for range 100 {
			if !q.Probe() {
				t.Fatal("a silent voter hides the one that knows the leader")
			}
		}
		if questions.Load() != 2 {
			t.Errorf("the voter was asked %d times", questions.Load())
		}
		led.Store(false)
		time.Sleep(askInterval)
		if !q.Probe() {
			t.Error("an election fails the probe")
		}
		time.Sleep(QuorumTimeout)
		if q.Probe() || !q.Evicted() {
			t.Error("the probe passes without a leader")
		}
		time.Sleep(verdictLifetime)
		if q.Evicted() {
			t.Error("the server stays evicted although nothing probes it")
		}
	})
}

func TestAServerFailsOpenOnlyIfNoNeighbourHasAQuorum(t *testing.T) {
	for code, passes := range map[int]bool{http.StatusOK: false, http.StatusServiceUnavailable: true} {
		neighbour := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
		q := &Quorum{
			Silence:    func() (time.Duration, bool) { return time.Hour, true },
			Neighbours: func() []string { return []string{neighbour.Listener.Addr().String()} },
		}
		if q.ProbeOrFailOpen() != passes || q.Evicted() == passes {
			t.Errorf("beside a server that answers %d, the probe should pass: %v", code, passes)
		}
		neighbour.Close()
	}
}
