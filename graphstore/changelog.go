package graphstore

import (
	"encoding/binary"
	"errors"
	"math"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graphstore/internal/paged"
)

// The change log holds the events of captured commits (docs/format/changes.md). They are saved in the batch of their
// position, so checkpoints carry them and a crash replays them. Each replica expires them by itself, which is why hashes
// and checksums begin behind these keys.
const (
	eventBlockSize = 32 << 10 // bytes from which the next event begins a new block
	eventKeySize   = 17       // prefix, index, sequence number of the block's first event, number of the part
	blockCountSize = 2
)

var (
	eventKeys       = pebble.KeyRange{Start: []byte{prefixEvents}, End: []byte{prefixEvents + 1}}
	replicatedStart = []byte{prefixRetained + 1}
)

// changeLog is the part of a Store that serves the change log.
type changeLog struct {
	sightings sightings // guarded by unsaved.saving

	use  sync.RWMutex // readers hold it while they use Pebble, which Restore and Close wait for
	open bool

	retained atomic.Pointer[retained] // replaced under unsaved.saving
	saved    atomic.Uint64            // log index up to which Pebble holds the events
	grown    chan struct{}            // wakes the goroutine that expires them
	noSpace  bool                     // the last save ended with that; guarded by unsaved.saving
}

// retained says which events this replica holds: all behind floor.
type retained struct {
	floor            ChangePosition
	expired, written uint64 // bytes of events since the store began
}

func (r retained) append(dst []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(r.floor.append(dst), r.expired), r.written)
}

func (r *reader) retained() retained {
	return retained{floor: r.changePosition(), expired: r.uvarint(), written: r.uvarint()}
}

func (l *changeLog) setOpen(open bool) {
	l.use.Lock()
	defer l.use.Unlock()
	l.open = open
}

// openChangeLog reads what the replica retains. The caller holds applyMu, and no save runs.
func (s *Store) openChangeLog(st *state) error {
	var kept retained
	value, closer, err := s.db.Get([]byte{prefixRetained})
	if err == nil {
		r := reader{b: value}
		kept = r.retained()
		err = errors.Join(r.err, closer.Close())
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	s.changes.retained.Store(&kept)
	s.changes.saved.Store(st.position.Index)
	if kept.written > 0 {
		signal(s.changes.grown)
	}
	return nil
}

func eventKey(index uint64, seq uint32) []byte {
	key := binary.BigEndian.AppendUint64(append(make([]byte, 0, eventKeySize), prefixEvents), index)
	return binary.BigEndian.AppendUint32(key, seq)
}

// eventWriter writes the events of one save, in key order.
type eventWriter struct {
	put   putFunc
	kept  retained
	block []byte
	event []byte
}

// writeEvents writes the events of commits and then the record of what is retained, which it returns.
func (s *state) writeEvents(commits []*capturedCommit, kept retained, put putFunc) (_ retained, err error) {
	if len(commits) == 0 {
		return kept, nil
	}
	defer paged.Catch(&err)
	w := eventWriter{put: put, kept: kept}
	var e eventEncoder
	var defs *schema
	for _, c := range commits {
		if c.at.Index <= kept.floor.Index { // given up before it was saved
			continue
		}
		if c.schema != defs {
			defs, e.keys = c.schema, s.keyConstraints(c.schema)
		}
		e.delta, e.mode = &c.delta, c.mode
		if err := w.writeCommit(c, &e); err != nil {
			return kept, err
		}
	}
	return w.kept, put([]byte{prefixRetained}, w.kept.append(nil))
}

func (w *eventWriter) writeCommit(c *capturedCommit, e *eventEncoder) error {
	w.block = binary.AppendVarint(append(w.block[:0], 0, 0, byte(c.mode)), c.at.Time)
	w.block = appendBytes(binary.AppendUvarint(w.block, w.kept.written), c.description)
	var first, seq uint32
	for change := range c.changes {
		if len(w.block) >= eventBlockSize && seq > first {
			if err := w.writeBlock(c.at.Index, first, seq); err != nil {
				return err
			}
			w.block, first = w.block[:blockCountSize], seq
		}
		w.event = e.append(w.event[:0], change)
		w.block = appendBytes(w.block, w.event)
		seq++
	}
	return w.writeBlock(c.at.Index, first, seq)
}

// writeBlock writes the events from first to before end. A block with a large entity is cut like a large record.
func (w *eventWriter) writeBlock(index uint64, first, end uint32) error {
	binary.BigEndian.PutUint16(w.block, uint16(end-first))
	w.kept.written += uint64(len(w.block))
	key := eventKey(index, first)
	for part, rest := uint32(0), w.block; len(rest) > 0; part++ {
		n := min(len(rest), chunkSize)
		if err := w.put(binary.BigEndian.AppendUint32(key, part), rest[:n]); err != nil {
			return err
		}
		rest = rest[n:]
	}
	return nil
}

// shedMin is the size of events below which a save waits for room, as it does for its records.
const shedMin = 1 << 20

// retainedBefore returns what is retained before the commits of t are saved. A full disk accepts deletions in order to
// get room back, and their old values must not prevent that: events that do not fit are given up with all earlier ones,
// so that readers get an error rather than a gap. The caller holds unsaved.saving.
func (s *Store) retainedBefore(st *state, t *touched) retained {
	kept, room := *s.changes.retained.Load(), s.cfg.Room
	if len(t.captured) == 0 || room.Err() == nil && !s.changes.noSpace {
		return kept
	}
	after, err := st.writeEvents(t.captured, kept, func(_, _ []byte) error { return nil })
	size := int64(after.written - kept.written)
	if err != nil || size < shedMin {
		return kept
	}
	if err = room.Spare(size); err == nil && s.changes.noSpace {
		err = room.Fits(size)
	}
	if err == nil {
		return kept
	}
	s.cfg.Logger.Error("captured changes do not fit on the disk; this replica gives up all that it has retained",
		"store", s.cfg.Dir, "bytes", size, "error", err)
	kept.floor, kept.expired = t.captured[len(t.captured)-1].at, kept.written
	return kept
}

// savedEvents notes the outcome of a save. The caller holds unsaved.saving.
func (s *Store) savedEvents(st *state, t *touched, kept retained, err error) {
	if s.changes.noSpace = errors.Is(err, syscall.ENOSPC); err != nil {
		return
	}
	if len(t.captured) > 0 || t.capture {
		s.changes.retained.Store(&kept)
		signal(s.changes.grown)
	}
	s.changes.saved.Store(st.position.Index)
}

// giveUpEvents raises the floor above the events in a damaged span, which no page can restore. The caller holds
// unsaved.saving, and syncs before it removes them.
func (s *Store) giveUpEvents(span pebble.KeyRange, st *state) error {
	kept := *s.changes.retained.Load()
	if span.Start[0] > prefixEvents || kept.written == kept.expired && span.End[0] <= prefixRetained {
		return nil
	}
	damaged := uint64(math.MaxUint64 - 1)
	if len(span.End) > 8 && span.End[0] == prefixEvents {
		damaged = binary.BigEndian.Uint64(span.End[1:])
	}
	if min(damaged, st.capture.Last.Index) <= kept.floor.Index || st.capture.Version == 0 {
		return nil
	}
	next := retained{floor: st.capture.Last, expired: kept.written, written: kept.written}
	_ = s.withEvents(func(it eventIterator) error { // the floor has to be a commit that other replicas know
		first, err := it.commitFrom(damaged + 1)
		if err != nil || first == nil {
			return err
		}
		second, err := it.commitFrom(first.Index + 1)
		if second != nil {
			next.floor, next.expired = first.end(), second.offset
		}
		return err
	})
	s.cfg.Logger.Error("captured changes are lost with a damaged table; read them from another replica",
		"store", s.cfg.Dir, "through", next.floor.Index)
	s.changes.retained.Store(&next)
	signal(s.changes.grown)
	return s.db.Set([]byte{prefixRetained}, next.append(nil), pebble.NoSync)
}
