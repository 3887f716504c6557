package consensus

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// A proposal after the shutdown goes into the library's queue half of the time, and nothing takes it out.
func TestFuturesEndWithTheirGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := raft.DefaultConfig()
		cfg.LocalID, cfg.BatchApplyCh, cfg.LogLevel = "a", true, "off"
		store := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport("a")
		r, err := raft.NewRaft(cfg, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), transport)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Shutdown().Error(); err != nil {
			t.Fatal(err)
		}
		stop := make(chan struct{})
		close(stop)
		for range 30 {
			for _, f := range []raft.Future{r.Apply(nil, 0), r.Barrier(0), r.VerifyLeader(), r.LeadershipTransfer()} {
				if err := answerOf(f, stop); !errors.Is(err, raft.ErrRaftShutdown) && !errors.Is(err, raft.ErrEnqueueTimeout) {
					t.Fatalf("%T: %v", f, err)
				}
			}
		}
	})
}
