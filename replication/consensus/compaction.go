package consensus

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"
)

const (
	defaultLogBytes = 256 << 20
	entryOverhead   = 24 // bytes that the log stores beside an entry's data, roughly
	// snapshotPause is the least time between two snapshots taken for the log's size.
	snapshotPause = time.Second
	// quickTransfer is the size up to which a snapshot arrives long before trailingLogs entries are written.
	quickTransfer = 16 << 20
)

// compactor bounds the log in bytes; raft itself counts only entries. A snapshot is taken when the log has grown by its
// budget, and at most that much is kept behind it.
//
// The budget is never less than the last snapshot. That bounds write amplification, and lets a replica that has loaded
// a checkpoint find the entries that follow, as long as its link is faster than the writers.
type compactor struct {
	g            *Group
	appended     atomic.Int64 // bytes since the last snapshot
	snapshotSize atomic.Int64
	due          chan struct{}
}

func (c *compactor) budget() int64 {
	return max(cmp.Or(c.g.cfg.LogBytes, defaultLogBytes), c.snapshotSize.Load())
}

// resume accounts for what was written before this start.
func (c *compactor) resume(snapshots raft.SnapshotStore) error {
	all, err := snapshots.List()
	if err != nil {
		return err
	}
	log, from := c.g.log, uint64(0)
	if len(all) > 0 {
		from = all[0].Index + 1
		c.snapshotSize.Store(all[0].Size)
	}
	size, err := log.l.db.EstimateDiskUsage(log.key(from), log.key(^uint64(0)))
	c.appended.Store(int64(size))
	return err
}

// grow counts entries that were applied: a snapshot covers no others.
func (c *compactor) grow(es []*raft.Log) {
	size := 0
	for _, e := range es {
		size += len(e.Data) + entryOverhead
	}
	if c.appended.Add(int64(size)) > c.budget() {
		select {
		case c.due <- struct{}{}:
		default:
		}
	}
}

func (c *compactor) run(ctx context.Context) {
	for pause := snapshotPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-c.due:
		}
		if c.appended.Load() <= c.budget() || c.g.Room() != nil {
			continue
		}
		if err := c.g.await(ctx, c.g.raft.Snapshot()); err != nil { // raft logs it
			pause = min(2*pause, time.Minute)
		} else {
			pause = snapshotPause
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// snapshotted is told of a snapshot of size bytes that replaces covered bytes of log, just before raft compacts. It sets
// how many entries stay.
func (c *compactor) snapshotted(size, covered int64) error {
	c.snapshotSize.Store(size)
	c.appended.Add(-covered)
	log := c.g.log
	it, err := log.l.db.NewIter(&pebble.IterOptions{LowerBound: log.key(0), UpperBound: log.key(^uint64(0))})
	if err != nil {
		return err
	}
	keep, bytes := uint64(0), int64(0)
	for ok := it.Last(); ok && (keep < c.g.cfg.trailing || size > quickTransfer && bytes < size); ok = it.Prev() {
		value := it.LazyValue()
		if bytes += int64(value.Len()); bytes > c.budget() {
			break
		}
		if !log.isChunk(it.Key()) {
			keep++
		}
	}
	keep = max(keep, recentLeast)
	c.g.cfg.Logger.Info("took a snapshot", "bytes", size, "entries_kept", keep)
	return errors.Join(it.Close(), c.g.reconfigure(func(rc *raft.ReloadableConfig) { rc.TrailingLogs = keep }))
}

// reconfigure changes raft's settings; several goroutines do.
func (g *Group) reconfigure(change func(*raft.ReloadableConfig)) error {
	g.reloading.Lock()
	defer g.reloading.Unlock()
	c := g.raft.ReloadableConfig()
	change(&c)
	return g.raft.ReloadConfig(c)
}
