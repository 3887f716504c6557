package stream

import (
	"testing"
	"testing/synctest"
	"time"

	"graticule/replication"
)

func TestRelayPassesEntriesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src := &source{first: 1}
		first := startFeed(t, &Receiver{}, src, checkpointSize)
		second := startFeed(t, &Receiver{}, first.Relay(), checkpointSize)
		time.Sleep(time.Second)
		src.append(100)
		expectLoaded(t, second, 100, time.Second)
		if !first.CanRelay(50) {
			t.Error("recent entries are not kept")
		}
		if time.Sleep(2 * backlogAge); first.CanRelay(50) || !first.CanRelay(100) {
			t.Error("old entries are kept, or a current subscriber is refused")
		}
	})
}

func TestBacklogIsBoundedAndHasNoGaps(t *testing.T) {
	b, data := backlog{enabled: true}, make([]byte, backlogBytes/4)
	for i := range uint64(20) {
		b.add([]replication.Entry{{Index: i + 1, Data: data}})
	}
	if len(b.entries) != 4 || len(b.read(16, 1)) != 0 || b.read(18, 1)[0].Index != 18 {
		t.Errorf("%d entries are kept", len(b.entries))
	}
	if b.add([]replication.Entry{{Index: 30}}); len(b.read(20, backlogBytes)) != 0 || len(b.read(30, 1)) != 1 {
		t.Error("entries before a checkpoint are joined to those after it")
	}
}
