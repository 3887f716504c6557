package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

// parkAfter is how long a sender must have had no news. Raft has processed the last response by then, so a leadership
// transfer does not need the sender.
const parkAfter = time.Second

// parkMax bounds how long an idle sender is parked, and so how late it notices that its term has ended.
const parkMax = 5 * time.Second

// park holds raft's sender while its follower has the whole log and knows that it is committed. The sender would
// otherwise wake every commitTick to build a message without news. New entries and a lost connection release it at once.
func (p guardedPipeline) park(q *raft.AppendEntriesRequest) {
	if len(q.Entries) > 0 || p.known.Load() < q.PrevLogEntry {
		p.active = time.Now()
	}
	if time.Since(p.active) < parkAfter {
		return
	}
	select {
	case <-p.trans.log.changedFrom(q.PrevLogEntry):
	case <-p.lost:
	case <-time.After(parkMax):
	}
}

// changedFrom returns a channel that is closed once entries are stored, or already if the log does not end at last.
func (g *groupLog) changedFrom(last uint64) <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.changed == nil {
		g.changed = make(chan struct{})
	}
	changed := g.changed
	if g.last != last {
		g.announceLocked()
	}
	return changed
}

func (g *groupLog) announceLocked() {
	if g.changed != nil {
		close(g.changed)
		g.changed = nil
	}
}
