package consensus

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/internal/durable"
)

// purgeDelay lets deletions that come together share one purge, and is the pause after one that failed.
const purgeDelay = time.Second

// purger removes the bytes of deleted entries from the disk. Pebble alone does that only as later writes cause flushes
// and compactions, and reuses the files of its write-ahead log without clearing them.
type purger struct {
	mu      sync.Mutex
	pending []pebble.KeyRange
	running bool
	wg      sync.WaitGroup
	life    context.Context
	stop    context.CancelFunc
}

// purge has a range of keys, which were deleted, removed from all files soon.
func (l *LogDB) purge(start, end []byte) {
	p := &l.purger
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.ContainsFunc(p.pending, func(r pebble.KeyRange) bool { return bytes.Equal(r.Start, start) && bytes.Equal(r.End, end) }) {
		return
	}
	p.pending = append(p.pending, pebble.KeyRange{Start: start, End: end})
	if !p.running && p.life.Err() == nil {
		p.running = true
		p.wg.Go(l.runPurges)
	}
}

func (l *LogDB) runPurges() {
	p := &l.purger
	for pause := purgeDelay; ; {
		select {
		case <-p.life.Done():
			return
		case <-time.After(pause):
		}
		p.mu.Lock()
		ranges := p.pending
		p.pending = nil
		p.mu.Unlock()
		err := l.purgeNow(p.life, ranges)
		p.mu.Lock()
		if err != nil && p.life.Err() == nil {
			pause, p.pending = min(2*pause, time.Minute), append(p.pending, ranges...)
			l.cfg.Logger.Warn("deleted log entries are still on disk", "error", err, "retry", pause)
		}
		p.running = len(p.pending) > 0
		done := !p.running
		p.mu.Unlock()
		if done {
			return
		}
	}
}

func (l *LogDB) purgeNow(ctx context.Context, ranges []pebble.KeyRange) error {
	err := l.wal.wipe(func() error { return l.flush(ctx) })
	for _, r := range ranges {
		if err == nil {
			err = l.db.Compact(ctx, r.Start, r.End, false)
		}
	}
	return err
}

// flush is pebble's Flush, which on a full disk waits for ever, with a context.
func (l *LogDB) flush(ctx context.Context) error {
	if err := l.cfg.Room.Spare(0); err != nil { // the next file of the write-ahead log must find room
		return err
	}
	flushed, err := l.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// resumePurges continues what a stop has interrupted: a table keeps a range deletion until the keys under it are gone.
func (l *LogDB) resumePurges() error {
	levels, err := l.db.SSTables(pebble.WithProperties())
	for _, t := range slices.Concat(levels...) {
		if t.Properties.NumRangeDeletions > 0 {
			l.purge(bytes.Clone(t.Smallest.UserKey), append(bytes.Clone(t.Largest.UserKey), 0))
		}
	}
	return err
}

// reclaim purges the entries below the log, if they still take much space.
func (g *groupLog) reclaim() {
	end := g.compacted()
	if end == 0 || end == g.reclaimed.Load() {
		return
	}
	if size, err := durable.TableBytes(g.l.db, g.key(0), g.key(end)); err == nil && size > retainedMin/4 {
		g.l.purge(g.key(0), g.key(end+1))
	}
	g.reclaimed.Store(end)
}
