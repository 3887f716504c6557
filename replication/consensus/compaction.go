package consensus

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"graticule/internal/durable"
	"graticule/internal/idle"
)

const (
	entryOverhead = 24 // bytes that the log stores beside an entry's data, roughly
	// snapshotPause is the least time between two snapshots.
	snapshotPause = time.Second
	// usageInterval is how often a member measures its log and snapshot.
	usageInterval = 5 * time.Second
	// quietBytes is the most that a quiet group appends in one usageInterval.
	quietBytes = 128 << 10
	// quickTransfer is the size up to which a snapshot arrives long before trailingLogs entries are written.
	quickTransfer = 16 << 20
	// After a transfer the log is held for holdGrace, and for as long as installing it takes at installSpeed a second.
	holdGrace    = time.Minute
	installSpeed = 8 << 20
)

// Sized is a state machine that knows its size. The log of a quiet group is then cut down to that size.
type Sized interface {
	// RecordBytes returns about how large a checkpoint would be.
	RecordBytes() (int64, error)
}

// compactor takes snapshots and trims the log as usage decides (retention.go). Raft, which counts only entries, does
// neither.
type compactor struct {
	g        *Group
	appended atomic.Int64 // bytes since the last snapshot
	recent   atomic.Int64 // bytes in this usageInterval
	quiet    atomic.Bool  // the last usageInterval was
	copied   atomic.Int64 // bytes written for the last snapshot taken here
	state    atomic.Int64 // the size of the state at the last snapshot
	due      chan struct{}

	mu    sync.Mutex
	holds []*hold
}

// hold keeps the entries after a checkpoint for the replica that loads it, up to the size of the checkpoint. That is
// enough whenever its link is faster than the writers.
type hold struct {
	index   uint64
	sending func() bool
	seen    time.Time // when it was last being sent
}

// budget is never less than what the last snapshot had to copy, which bounds write amplification.
func (c *compactor) budget() int64 {
	return max(cmp.Or(c.g.cfg.LogBytes, defaultLogBytes), c.copied.Load())
}

// resume accounts for what was written before this start.
func (c *compactor) resume() error {
	log, from := c.g.log, uint64(0)
	if snap := c.g.stored.newest(); snap != nil {
		from = snap.Index + 1
		c.installed(snap)
	}
	size, err := durable.TableBytes(log.l.db, log.key(from), log.key(math.MaxUint64))
	c.appended.Store(int64(size))
	return err
}

// installed is told of a snapshot that this compactor did not take.
func (c *compactor) installed(snap *storedSnapshot) {
	c.state.Store(snap.Size)
	if !snap.linked {
		c.copied.Store(snap.Size)
	}
}

// grow counts entries that were applied: a snapshot covers no others.
func (c *compactor) grow(es []*raft.Log) {
	size := 0
	for _, e := range es {
		size += len(e.Data) + entryOverhead
	}
	c.recent.Add(int64(size))
	if c.appended.Add(int64(size)) > c.budget() {
		c.wake()
	}
}

func (c *compactor) wake() {
	select {
	case c.due <- struct{}{}:
	default:
	}
}

func (c *compactor) hold(index uint64, sending func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.holds = append(c.holds, &hold{index: index, sending: sending, seen: time.Now()})
}

// held returns the lowest index that is held, or math.MaxUint64.
func (c *compactor) held(snapshotSize int64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	grace, index := holdGrace+time.Duration(snapshotSize/installSpeed)*time.Second, uint64(math.MaxUint64)
	c.holds = slices.DeleteFunc(c.holds, func(h *hold) bool {
		if h.sending() {
			h.seen = time.Now()
		}
		return time.Since(h.seen) > grace
	})
	for _, h := range c.holds {
		index = min(index, h.index)
	}
	return index
}

// retention returns what Config.Retain asks for.
func (c *compactor) retention() (after uint64, bytes int64) {
	if c.g.cfg.Retain == nil {
		return math.MaxUint64, 0
	}
	return c.g.cfg.Retain()
}

// measure returns the present usage. What it cannot measure counts as nothing.
func (c *compactor) measure() usage {
	log, snap := c.g.log, c.g.stored.newest()
	u := usage{
		budget: c.budget(), appended: c.appended.Load(), state: -1, full: c.g.Room() != nil,
		quiet:   c.quiet.Load() && c.recent.Load() <= quietBytes,
		missing: snap == nil && log.compacted() > 0 || snap != nil && (snap.lost.Load() || snap.outdated.Load()),
	}
	first, _ := log.FirstIndex()
	if end := c.g.Committed(); first > 0 && first+recentLeast < end {
		size, _ := durable.TableBytes(log.l.db, log.key(first), log.key(end-recentLeast))
		u.log = int64(size)
	}
	if snap != nil {
		u.snapshot, u.pinned = snap.Size, snap.pinned()
	}
	after, _ := c.retention()
	u.copying = c.held(u.snapshot) != math.MaxUint64 || after < c.g.Committed()
	if machine, ok := c.g.cfg.Machine.(Sized); ok && max(u.log, u.snapshot) > retainedMin {
		if size, err := machine.RecordBytes(); err == nil {
			u.state = size
		}
	}
	if before := c.state.Load(); u.state >= 0 && u.state < before/2 { // also where no file is shared
		u.pinned = max(u.pinned, before-u.state)
	}
	return u
}

func (c *compactor) run(ctx context.Context) {
	tick := time.NewTimer(usageInterval + idle.UntilTick(usageInterval))
	defer tick.Stop()
	for pause := snapshotPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-c.due:
		case <-tick.C:
			tick.Reset(idle.UntilTick(usageInterval))
			c.quiet.Store(c.recent.Swap(0) <= quietBytes)
		}
		u := c.measure()
		why := u.snapshotDue()
		if why == "" {
			if u.quiet || u.full {
				c.g.log.reclaim()
			}
			continue
		}
		switch err := c.snapshot(ctx); {
		case ctx.Err() != nil:
			return
		case err != nil:
			pause = min(2*pause, time.Minute)
			c.g.cfg.Logger.Warn("a snapshot is due and cannot be taken", "reason", why, "error", err, "retry", pause)
		default:
			if pause = snapshotPause; u.quiet || u.full {
				c.g.log.reclaim()
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// snapshot takes one. Raft refuses until it has applied something since the start; its last snapshot is then the one
// that it was started with, and that is written again.
func (c *compactor) snapshot(ctx context.Context) error {
	err := c.g.await(ctx, c.g.raft.Snapshot())
	if !errors.Is(err, raft.ErrNothingNewToSnapshot) || c.g.resumedFrom == nil {
		return err
	}
	state, err := c.g.fsm.Snapshot()
	if err != nil {
		return err
	}
	defer state.Release()
	sink, err := c.g.stored.create(*c.g.resumedFrom)
	if err != nil {
		return err
	}
	return state.Persist(sink)
}

// snapshotted is told of a new snapshot, whose state is at index applied and replaces covered bytes of log. It trims the
// log.
func (c *compactor) snapshotted(snap *storedSnapshot, applied uint64, covered int64) error {
	c.appended.Add(-covered)
	c.copied.Store(snap.copied())
	u := c.measure()
	c.state.Store(max(u.state, 0))
	from, err := c.firstRetained(u)
	if err != nil {
		return err
	}
	log := observedLog{c.g.log, c.g}
	first, _ := log.FirstIndex()
	last, _ := log.LastIndex()
	from = max(first, min(from, snap.Index+1, applied+1)) // a feed that has the state goes on from applied
	c.g.cfg.Logger.Info("took a snapshot", "bytes", snap.Size, "bytes_copied", snap.copied(), "entries_kept", last+1-from)
	if first == 0 || from == first {
		return nil
	}
	return log.DeleteRange(first, from-1)
}

// firstRetained returns the first entry that stays in the log.
func (c *compactor) firstRetained(u usage) (from uint64, _ error) {
	log, held, limit := c.g.log, c.held(u.snapshot), u.retained()
	it, err := log.l.db.NewIter(&pebble.IterOptions{LowerBound: log.key(0), UpperBound: log.key(math.MaxUint64)})
	if err != nil {
		return 0, err
	}
	count, bytes := uint64(0), int64(0)
	retainAfter, retainBytes := c.retention()
	for ok := it.Last(); ok; ok = it.Prev() {
		index, value := binary.BigEndian.Uint64(it.Key()[len(log.prefix)+1:]), it.LazyValue()
		bytes += int64(value.Len())
		wanted := count < c.g.cfg.trailing || u.snapshot > quickTransfer && bytes < u.snapshot
		needed := count < recentLeast || index > held && !u.full && bytes <= max(u.budget, u.snapshot)
		needed = needed || index >= retainAfter && !u.full && bytes <= retainBytes
		if !needed && (!wanted || bytes > limit) {
			break
		}
		if !log.isChunk(it.Key()) {
			from, count = index, count+1
		}
	}
	return from, it.Close()
}
