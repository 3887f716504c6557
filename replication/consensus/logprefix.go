package consensus

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// discardBelow removes the log up to a snapshot that came from another member, unless the log leads up to it (Raft,
// figure 13). Such entries may be a deposed leader's, never committed; the library would keep them, and they would be
// sent to secondaries and followers as history.
//
// Entries above the snapshot stay, because raft remembers where its log ends. They are above the commit index, and the
// leader's next entries replace them.
func (g *groupLog) discardBelow(snapshot *raft.SnapshotMeta) error {
	var e raft.Log
	switch err := g.getHeader(snapshot.Index, &e); {
	case err == nil && e.Term == snapshot.Term && e.Type != raft.LogNoop:
		// No snapshot ends at a real no-op. Format level 1 servers put one there to hide a mismatch.
		return nil
	case err != nil && !errors.Is(err, raft.ErrLogNotFound):
		return err
	}
	if first, _ := g.FirstIndex(); first != 0 && first <= snapshot.Index {
		b := g.l.db.NewBatch()
		err := b.DeleteRange(g.key(0), g.key(snapshot.Index+1), nil)
		if err == nil && snapshot.ConfigurationIndex < snapshot.Index {
			err = b.DeleteRange(g.member(snapshot.ConfigurationIndex+1), g.member(snapshot.Index+1), nil)
		}
		if err == nil {
			err = g.commit(b)
		}
		if err != nil {
			return fmt.Errorf("discard the log below a snapshot: %w", err)
		}
		g.recent.clear()
		g.stubs.clear()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.discarded = max(g.discarded, snapshot.Index)
	if g.first = max(g.first, snapshot.Index+1); g.first > g.last {
		g.first, g.last = 0, 0
	}
	return nil
}

// compacted returns the last index that only a snapshot holds, or 0.
func (g *groupLog) compacted() uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return max(g.discarded, max(g.first, 1)-1)
}

// skipCompacted removes from a message what refers to compacted entries. Those are committed, so they match the log of
// every leader whose term raft accepts. The library would look for them in the log, refuse the message, and be sent the
// same snapshot forever (hashicorp/raft issue 697 is one such case).
func (g *groupLog) skipCompacted(q *raft.AppendEntriesRequest) {
	if floor := g.compacted(); q.PrevLogEntry <= floor {
		q.Entries = q.Entries[min(floor-q.PrevLogEntry, uint64(len(q.Entries))):]
		q.PrevLogEntry, q.PrevLogTerm = 0, 0 // raft skips its check
	}
}
