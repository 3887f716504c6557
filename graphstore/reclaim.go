package graphstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graphstore/internal/paged"
	"graticule/internal/durable"
)

// Pebble compacts when levels grow. A deletion is a few bytes, so without further writes the space of what it deleted
// would never return. The same holds for the page manifest, which keeps the pages that it names.
const (
	// Space is reclaimed when it is at least garbageMin bytes and one part in garbageShare. The share bounds the bytes
	// that are rewritten for each one freed.
	garbageMin   = 1 << 20
	garbageShare = 8

	reclaimPause = 2 * time.Second // before each round, so that a run of deletions is handled together
	compactStep  = 32 << 20        // bytes of tables in one compaction, which needs as much free space and delays Close
	collectTries = 10              // a collection is refused right after another
	keyOverhead  = 16              // bytes that a record takes besides its row, roughly
)

// A shrinkage is by how many bytes the records of some ids have become smaller.
type shrinkage struct {
	bytes      int64
	first, end uint64 // no ids if end is 0
}

func (s *shrinkage) note(id uint64, before, after row) {
	switch less := int64(len(before) - len(after)); {
	case before == "":
	case after == "":
		s.join(shrinkage{less + keyOverhead, id, id + 1})
	case less > 0:
		s.join(shrinkage{less, id, id + 1})
	default: // values that vary in length must not add up
		s.bytes += less
	}
}

func (s *shrinkage) join(o shrinkage) {
	s.bytes += o.bytes
	if s.end == 0 {
		s.first, s.end = o.first, o.end
	} else if o.end != 0 {
		s.first, s.end = min(s.first, o.first), max(s.end, o.end)
	}
}

// addShrinkage reports whether the total may be worth a compaction.
func (u *upkeep) addShrinkage(more [2]shrinkage) (large bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for i := range u.shrunk {
		if u.shrunk[i].join(more[i]); u.shrunk[i].bytes <= 0 {
			u.shrunk[i] = shrinkage{}
		}
		large = large || more[i].bytes > 0 && u.shrunk[i].bytes >= garbageMin
	}
	return large
}

var recordPrefixes = [2]byte{prefixNode, prefixRel}

func recordKey(prefix byte, id uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefix}, id)
}

// findOldGarbage notices deletions from before this start. The pages hold all that the records hold, uncompressed, so
// records of twice their size are mostly garbage.
func (s *Store) findOldGarbage() {
	st := s.state.Load()
	size, err := durable.TableBytes(s.db, []byte{prefixNode}, []byte{prefixRel + 1})
	if err == nil && size > smallStoreBytes {
		live := st.file.Usage().Live + st.file.ManifestCost(st.encode) + int64(st.nodes.Len()+st.rels.Len())*keyOverhead
		if all := (shrinkage{int64(size), 0, math.MaxUint64}); all.bytes > 2*live {
			s.upkeep.addShrinkage([2]shrinkage{all, all})
			signal(s.upkeep.garbage)
		}
	}
	if st.file.Size() > 0 {
		signal(s.upkeep.garbage)
	}
}

// keepReclaiming runs until ctx ends. A page file too small to have space worth reclaiming needs no timer.
func (s *Store) keepReclaiming(ctx context.Context) {
	for {
		var poll <-chan time.Time
		if s.pages.Load().file.Size() >= garbageMin/2 {
			poll = time.After(reclaimPause / 2)
		}
		select {
		case <-s.upkeep.garbage:
			s.reclaim(ctx)
		case <-poll:
			s.pages.Load().file.PollChurn()
		case <-ctx.Done():
			return
		}
	}
}

// reclaim gives the space of deleted and superseded data back to the file system.
func (s *Store) reclaim(ctx context.Context) {
	if !sleep(ctx, reclaimPause) {
		return
	}
	if err := errors.Join(s.reclaimPages(ctx), s.reclaimRecords(ctx)); err != nil && ctx.Err() == nil {
		s.cfg.Logger.Warn("free the space of deleted data", "store", s.cfg.Dir, "error", err)
		sleep(ctx, manifestPause)
		signal(s.upkeep.garbage)
	}
}

func (s *Store) reclaimPages(ctx context.Context) error {
	file := s.pages.Load().file
	usage := file.Usage()
	worthwhile := max(garbageMin, usage.Live/garbageShare)
	if usage.Held >= worthwhile {
		s.withoutApply(s.requestManifest)
	}
	if usage.Loose < worthwhile {
		return nil
	}
	if err := file.Trim(ctx); !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

func (s *Store) reclaimRecords(ctx context.Context) error {
	for i, prefix := range recordPrefixes {
		u := &s.upkeep
		u.mu.Lock()
		shrunk := u.shrunk[i]
		u.shrunk[i] = shrinkage{}
		u.mu.Unlock()
		done, err := s.compactIfWorthwhile(ctx, prefix, shrunk)
		if !done {
			u.mu.Lock()
			u.shrunk[i].join(shrunk)
			u.mu.Unlock()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) compactIfWorthwhile(ctx context.Context, prefix byte, shrunk shrinkage) (done bool, err error) {
	if shrunk.bytes < garbageMin || shrunk.end == 0 {
		return false, nil
	}
	start, end := recordKey(prefix, shrunk.first), recordKey(prefix, shrunk.end)
	size, err := durable.TableBytes(s.db, start, end)
	if err != nil || shrunk.bytes < int64(size)/garbageShare {
		return false, err
	}
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(start, end))
	if err != nil {
		return false, err
	}
	for _, stop := range compactionStops(slices.Concat(levels...), start, end) {
		if err := s.cfg.Room.Holds(flushMargin); err != nil { // Compact may begin with a flush
			return false, err
		}
		if err := s.db.Compact(ctx, start, stop, false); err != nil {
			return false, err
		}
		start = stop
	}
	// The pages of the same rows are freed by a garbage collection, and Go's own next one may be two minutes away.
	for try := 0; try < collectTries && !paged.Collect() && sleep(ctx, reclaimPause); try++ {
	}
	return true, nil
}

// compactionStops cuts the keys from start to end into ranges of about compactStep bytes, and returns their ends.
func compactionStops(tables []pebble.SSTableInfo, start, end []byte) (stops [][]byte) {
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Largest.UserKey, b.Largest.UserKey) })
	var size uint64
	for _, t := range tables {
		last := t.Largest.UserKey
		if size += t.Size; size >= compactStep && bytes.Compare(start, last) < 0 && bytes.Compare(last, end) < 0 {
			stops, start, size = append(stops, last), last, 0
		}
	}
	return append(stops, end)
}
