package consensus

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestASlowFsyncLeavesTheLeader(t *testing.T) {
	t.Run("shared heartbeats", func(t *testing.T) { slowFsync(t, true) })
	t.Run("own heartbeats", func(t *testing.T) { slowFsync(t, false) })
}

func slowFsync(t *testing.T, shared bool) {
	synctest.Test(t, func(t *testing.T) {
		var together, takes atomic.Int64
		var leader *Group
		for _, s := range carriers(t, &together, 1, func() vfs.FS { return slowDisk{vfs.NewMem(), &takes} }) {
			if g := s.groups["group-0"]; g.IsLeader() {
				leader = g
			}
			if !shared {
				_ = s.heartbeats.Close()
			}
		}
		term := leader.Term()
		takes.Store(int64(800 * time.Millisecond))
		_, _, err := leader.Propose([]byte("small")).Wait(t.Context())
		if err != nil || leader.Term() != term || !leader.IsLeader() {
			t.Errorf("the leader of term %d did not stay: %v", term, err)
		}
	})
}
