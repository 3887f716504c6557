package logfile

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const (
	queueBytes     = 8 << 20
	recordOverhead = 512 // bytes that a record counts for besides its texts
)

// Queue is a bounded queue in front of a log. While the log keeps up, a caller returns once its record is written, so a
// crash loses none. After one caller has waited in vain, none waits until the queue is empty again, and records that do
// not fit are dropped.
type Queue struct {
	out      slog.Handler
	patience time.Duration
	dropped  atomic.Uint64

	mu      sync.Mutex
	waiting []*entry
	bytes   int
	writing bool // the goroutine runs
	behind  bool // callers do not wait
	gap     int  // records dropped since the last that was queued
}

type entry struct {
	handler slog.Handler
	ctx     context.Context
	record  slog.Record
	size    int
	gap     int // records dropped right before it
	written chan struct{}
}

// NewQueue returns a queue in front of out, whose callers wait for at most patience.
func NewQueue(out *slog.Logger, patience time.Duration) *Queue {
	return &Queue{out: out.Handler(), patience: patience}
}

// Logger returns a logger that writes through the queue.
func (q *Queue) Logger() *slog.Logger { return slog.New(queued{q, q.out}) }

// QueueOf returns the queue that a logger writes through, or nil.
func QueueOf(log *slog.Logger) *Queue {
	h, _ := log.Handler().(queued)
	return h.q
}

// Queued returns a logger that writes to f through f.Queue.
func (f *File) Queued(patience time.Duration) *slog.Logger {
	f.Queue = NewQueue(f.Logger(), patience)
	return f.Queue.Logger()
}

// Dropped returns how many records have not fitted.
func (q *Queue) Dropped() uint64 { return q.dropped.Load() }

// Flush waits until the queue is empty, for at most limit, and reports whether it is.
func (q *Queue) Flush(limit time.Duration) bool {
	marker := &entry{written: make(chan struct{})}
	q.add(marker)
	return marker.await(limit)
}

func (e *entry) await(limit time.Duration) bool {
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case <-e.written:
		return true
	case <-late.C:
		return false
	}
}

// add queues an entry, and reports whether its caller should wait for it.
func (q *Queue) add(e *entry) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if e.size > 0 && q.bytes > 0 && q.bytes+e.size > queueBytes {
		q.gap++
		q.dropped.Add(1)
		return false
	}
	e.gap, q.gap = q.gap, 0
	q.waiting, q.bytes = append(q.waiting, e), q.bytes+e.size
	if !q.writing {
		q.writing = true
		go q.write()
	}
	return !q.behind
}

// next removes the oldest entry. It returns nil when the goroutine is to end.
func (q *Queue) next() *entry {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) > 0 {
		e := q.waiting[0]
		q.waiting[0], q.waiting, q.bytes = nil, q.waiting[1:], q.bytes-e.size
		return e
	}
	if gap := q.gap; gap > 0 {
		q.gap = 0
		return &entry{gap: gap, written: make(chan struct{})}
	}
	q.writing, q.behind = false, false
	return nil
}

// write ignores errors: there is nowhere else to tell of them.
func (q *Queue) write() {
	for e := q.next(); e != nil; e = q.next() {
		if e.gap > 0 {
			r := slog.NewRecord(time.Now(), slog.LevelWarn, "records were dropped because this log could not be written in time", 0)
			r.AddAttrs(slog.Int("dropped", e.gap))
			_ = q.out.Handle(context.Background(), r)
		}
		if e.handler != nil {
			_ = e.handler.Handle(e.ctx, e.record)
		}
		close(e.written)
	}
}

type queued struct {
	q    *Queue
	next slog.Handler
}

func (h queued) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

func (h queued) WithAttrs(attrs []slog.Attr) slog.Handler {
	return queued{h.q, h.next.WithAttrs(attrs)}
}

func (h queued) WithGroup(name string) slog.Handler { return queued{h.q, h.next.WithGroup(name)} }

func (h queued) Handle(ctx context.Context, r slog.Record) error {
	e := &entry{handler: h.next, ctx: ctx, record: r.Clone(), size: recordOverhead + len(r.Message), written: make(chan struct{})}
	r.Attrs(func(a slog.Attr) bool {
		if a.Value.Kind() == slog.KindString {
			e.size += len(a.Value.String())
		}
		return true
	})
	if h.q.add(e) && !e.await(h.q.patience) {
		h.q.mu.Lock()
		defer h.q.mu.Unlock()
		h.q.behind = h.q.writing
	}
	return nil
}
