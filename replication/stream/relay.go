package stream

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"graticule/replication"
)

// A secondary has no log. To relay it keeps its latest entries in memory, within these limits.
const (
	backlogBytes  = 16 << 20
	backlogAge    = time.Minute
	entryOverhead = 96 // bytes of memory beside an entry's data
)

var errCannotRelay = errors.New("this secondary no longer has the entries to relay")

// backlog holds consecutive committed entries. The zero value keeps none until it is enabled.
type backlog struct {
	mu      sync.Mutex
	enabled bool
	entries []receivedEntry
	bytes   int
}

type receivedEntry struct {
	replication.Entry
	at time.Time
}

// add appends entries, which may be none. The limits apply to older ones, so that an entry of any size is relayed.
func (b *backlog) add(entries []replication.Entry) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.enabled {
		return
	}
	now := time.Now()
	gap := len(entries) > 0 && len(b.entries) > 0 && entries[0].Index != b.entries[len(b.entries)-1].Index+1
	for len(b.entries) > 0 && (gap || b.bytes > backlogBytes || now.Sub(b.entries[0].at) > backlogAge) {
		b.bytes -= len(b.entries[0].Data) + entryOverhead
		b.entries[0], b.entries = receivedEntry{}, b.entries[1:]
	}
	b.entries = slices.Grow(b.entries, len(entries))
	for _, e := range entries {
		b.entries, b.bytes = append(b.entries, receivedEntry{e, now}), b.bytes+len(e.Data)+entryOverhead
	}
}

// read enables the backlog, and returns about maxBytes of entries from an index on; none if it lacks that one.
func (b *backlog) read(from uint64, maxBytes int) (out []replication.Entry) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.enabled = true; len(b.entries) == 0 || from < b.entries[0].Index {
		return nil
	}
	for i := from - b.entries[0].Index; i < uint64(len(b.entries)) && maxBytes > 0; i++ {
		out, maxBytes = append(out, b.entries[i].Entry), maxBytes-len(b.entries[i].Data)-entryOverhead
	}
	return out
}

// CanRelay reports whether Relay can feed a subscriber that has applied an index. Entries are kept from the first call on.
func (r *Receiver) CanRelay(applied uint64) bool {
	return len(r.backlog.read(applied+1, 1)) > 0 || applied == 0 || applied >= r.Machine.Applied().Index
}

// Relay returns the Source for one feed from this secondary to another. An empty subscriber gets a checkpoint. Any
// other that falls behind the backlog gets an error: from a primary's log it can catch up while it serves reads.
func (r *Receiver) Relay() Source { return &relay{r: r} }

type relay struct {
	r     *Receiver
	empty bool // the subscriber last asked for the first entry
}

func (s *relay) Committed() uint64 { return s.r.Machine.Applied().Index }

func (s *relay) WaitCommitted(ctx context.Context, index uint64) error {
	return s.r.Machine.WaitApplied(ctx, index)
}

func (s *relay) Entries(from uint64, maxBytes int) ([]replication.Entry, error) {
	s.empty = from == 1
	if entries := s.r.backlog.read(from, maxBytes); len(entries) > 0 {
		return entries, nil
	}
	return nil, replication.ErrCompacted // Serve ignores it unless from is committed
}

func (s *relay) Checkpoint(dir string) (replication.Position, error) {
	s.r.machine.Lock()
	defer s.r.machine.Unlock()
	if !s.empty || s.r.stopped {
		return replication.Position{}, errCannotRelay
	}
	return s.r.Machine.Checkpoint(dir)
}
