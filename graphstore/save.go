package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/replication"
)

const (
	// saveDelay is how long applied entries may stand in memory alone. The log has
	// them, so that a crash costs their replay and nothing else; what they change
	// together is written once.
	saveDelay = 50 * time.Millisecond

	// unsavedMax is how many changed records may wait before Apply waits for the disk.
	unsavedMax = 1 << 16
)

// unsaved is what Apply has published and Pebble does not hold yet. Its mutex is
// held wherever that and the published state change together.
type unsaved struct {
	mu      sync.Mutex
	touched touched
	seen    []pair
	due     bool // a goroutine is about to save
	behind  bool // no more may come before this was saved

	saving sync.Mutex           // one batch at a time; taken before mu, and by who reads Pebble
	saved  replication.Position // what the last batch holds; guarded by saving
}

// A pair is a key and its value; without a value the key goes.
type pair struct{ key, value []byte }

// keepUp saves if too much waits for that, or if it failed before.
func (s *Store) keepUp() error {
	s.unsaved.mu.Lock()
	behind := s.unsaved.behind
	s.unsaved.mu.Unlock()
	if !behind {
		return nil
	}
	return s.save()
}

// publish makes st, which Apply has made, the newest state, and has it saved soon.
// The caller holds applyMu.
func (s *Store) publish(st *state, seen []pair) {
	t := st.touched
	st.touched, st.ownSet, st.ownIndex = nil, nil, false
	for k := range st.tokens {
		st.tokens[k].owned = false
	}
	u := &s.unsaved
	u.mu.Lock()
	u.touched.join(t)
	u.seen = append(u.seen, seen...)
	s.state.Store(st)
	u.behind = u.behind || len(u.touched.nodes)+len(u.touched.rels) > unsavedMax
	start := !u.due
	u.due = true
	u.mu.Unlock()
	if !start {
		return
	}
	working := s.working
	s.workers.Go(func() {
		select {
		case <-time.After(saveDelay):
		case <-working.Done():
		}
		if err := s.save(); err != nil {
			s.cfg.Logger.Warn("applied entries wait for the disk", "error", err)
		}
	})
}

// save writes what is not saved yet, with the position, in one batch. After an
// error it all stays to be written with what comes next.
func (s *Store) save() error {
	u := &s.unsaved
	u.saving.Lock()
	defer u.saving.Unlock()
	u.mu.Lock()
	st, t, seen := s.state.Load(), u.touched, u.seen
	u.touched, u.seen, u.due, u.behind = touched{}, nil, false, false
	u.mu.Unlock()
	if st.position == u.saved {
		return nil
	}
	if err := s.write(st, &t, seen); err != nil {
		u.mu.Lock()
		t.join(&u.touched)
		u.touched, u.seen, u.behind = t, append(seen, u.seen...), true
		u.mu.Unlock()
		return fmt.Errorf("write applied entries: %w", err)
	}
	u.saved = st.position
	return nil
}

// write puts the records in t as they are in st into one batch with the position.
func (s *Store) write(st *state, t *touched, seen []pair) error {
	b := s.db.NewBatch()
	var scratch []byte
	var errs []error
	put := func(key, value []byte) {
		if err := b.Set(key, value, nil); err != nil {
			errs = append(errs, err)
		}
	}
	key := make([]byte, 0, 9)
	for _, t := range t.tokens {
		key = binary.BigEndian.AppendUint32(append(key[:0], prefixToken, byte(t.kind)), t.id)
		put(key, []byte(st.tokens[t.kind].names[t.id]))
	}
	for _, id := range t.nodes.sorted() {
		key = binary.BigEndian.AppendUint64(append(key[:0], prefixNode), uint64(id))
		if n := st.nodes.get(uint64(id)); n != nil {
			scratch = n.append(scratch[:0])
			put(key, scratch)
		} else {
			errs = append(errs, b.Delete(key, nil))
		}
	}
	for _, id := range t.rels.sorted() {
		key = binary.BigEndian.AppendUint64(append(key[:0], prefixRel), uint64(id))
		if r := st.rels.get(uint64(id)); r != nil {
			scratch = r.append(scratch[:0])
			put(key, scratch)
		} else {
			errs = append(errs, b.Delete(key, nil))
		}
	}
	if t.schema && st.schema.typed() {
		put([]byte{prefixFormat}, []byte{2})
	}
	if t.schema {
		put([]byte{prefixSchema}, st.schema.append(nil))
	}
	for _, p := range seen {
		if p.value == nil {
			errs = append(errs, b.Delete(p.key, nil))
		} else {
			put(p.key, p.value)
		}
	}
	put([]byte{prefixMeta}, st.appendMeta(nil))
	errs = append(errs, b.Commit(pebble.NoSync))
	return errors.Join(errs...)
}
