package graphstore

import (
	"context"
	"slices"
	"sync/atomic"

	"graticule/graph"
	"graticule/internal/snapmap"
)

// An index that covers few entities is filled where it is made. One that covers
// more gets no body at first: each copy fills it in the background from the
// state in which it appeared, then catches up with the ids that changed
// meanwhile, and publishes it under Store.applyMu. Nothing of this is in the
// log or in the records, so each copy does it in its own time. A vector index has a body from the start (vectors.go).
const (
	inlineMax  = 10_000 // entities that are indexed at once
	costlyMax  = 500    // the same for full-text and vector indexes
	catchUpMax = 1_000  // changed ids that are left for the last round, which holds applyMu
)

// A population is the first filling of an index. It is shared by all states.
type population struct {
	total, done atomic.Int64
	atOpen      bool          // the index may have been online before
	ready       chan struct{} // closed when the index is online, dropped, or its store closed
}

func (p *population) percent() float64 {
	if n := p.total.Load(); n > 0 {
		return min(100, 100*float64(p.done.Load())/float64(n))
	}
	return 100
}

func newPopulation(total int64, atOpen bool) *population {
	p := &population{ready: make(chan struct{}), atOpen: atOpen}
	p.total.Store(max(1, total))
	return p
}

// where says in what state an index is opened.
type where int

const (
	inTransaction where = iota // constraints need their index now, others never
	inApply
	atOpen // the cheap ones are filled before the first query
)

func costly(d graph.Index) bool { return d.Type == graph.IndexFulltext || d.Type == graph.IndexVector }

// newIndex returns an index without a body.
func (s *state) newIndex(d graph.Index) *index {
	x, kind := &index{def: d}, labelToken
	if d.Relationship {
		kind = typeToken
	}
	for _, l := range d.Labels {
		x.labels = append(x.labels, s.ensureToken(kind, l))
	}
	for _, p := range d.Properties {
		x.keys = append(x.keys, graph.KeyID(s.ensureToken(keyToken, p)))
	}
	return x
}

// covered counts the entities under each label or type of an index.
func (s *state) covered(x *index) (n int64) {
	sets := s.labels
	if x.def.Relationship {
		sets = s.types
	}
	for _, token := range x.labels {
		if int(token) < len(sets) && sets[token] != nil {
			n += sets[token].n
		}
	}
	return n
}

// IndexesLoaded reports whether the indexes that existed at Open or Restore answer. Large full-text and vector
// indexes that the page files did not hold are built in the background.
func (s *Store) IndexesLoaded() bool {
	for _, x := range s.state.Load().indexes {
		if x.filling != nil && x.filling.atOpen {
			return false
		}
	}
	return true
}

// openIndex gives the index of a definition its place in s. Its tokens are made if need be.
func (s *state) openIndex(d graph.Index, at where) {
	if d.Type == graph.IndexLookup {
		return
	}
	x := s.newIndex(d)
	covered := s.covered(x)
	now := covered <= inlineMax
	switch {
	case costly(d):
		now = covered <= costlyMax
	case at == atOpen, at == inTransaction && d.Constraint != "":
		now = true
	}
	if now {
		x.body = newStructure(d, s.file)
		_ = s.fillIndex(x, x.body, func(int64) error { return nil })
	} else if x.filling = newPopulation(covered, at == atOpen); d.Type == graph.IndexVector {
		v := newStructure(d, s.file).(*vectorSet)
		v.Cover(vectorSource{s, x}.End())
		x.body, v.Awaited = v, at == atOpen
	} else {
		x.changed = &snapmap.Map[uint64, uint64]{}
	}
	x.owned = true
	if !s.ownIndex {
		s.indexes, s.ownIndex = copyIndexes(s.indexes), true
	}
	s.indexes[d.ID] = x
}

// fillIndex puts all entities of s that x covers into body; tick may end it.
func (s *state) fillIndex(x *index, body structure, tick func(done int64) error) error {
	done := int64(0)
	for _, t := range body.unread() {
		t.BeginLoad()
	}
	err := s.eachCovered(x, func(id uint64, values []graph.Value) error {
		if body.holds(values) {
			body.change(id, nil, values)
		}
		if done++; done%64 != 0 {
			return nil
		}
		return tick(done)
	})
	for _, t := range body.unread() {
		if err == nil {
			err = t.EndLoad(func() error { return tick(done) })
		}
	}
	return err
}

// startWork begins the background work that the indexes of st wait for. The
// caller holds applyMu, or has the store for itself.
func (s *Store) startWork(st *state) {
	for id, x := range st.indexes {
		var work func(ctx context.Context)
		v, vectors := x.body.(*vectorSet)
		if p := x.filling; p != nil {
			work = func(ctx context.Context) {
				defer close(p.ready)
				if vectors {
					s.buildVectors(ctx, id, p)
				} else {
					s.fill(ctx, id, p)
				}
			}
		} else if vectors && v.Due() {
			work = func(ctx context.Context) { s.buildVectors(ctx, id, nil) }
		}
		if work == nil || s.busy[id] {
			continue
		}
		s.busy[id] = true
		ctx := s.working
		s.workers.Go(func() {
			if err := catching(func() { work(ctx) }); err != nil { // the index stays busy: another try would fail too
				s.cfg.Logger.Error("an index cannot be built", "store", s.cfg.Dir, "error", err)
				return
			}
			s.applyMu.Lock()
			defer s.applyMu.Unlock()
			delete(s.busy, id)
			if ctx.Err() == nil {
				s.startWork(s.state.Load()) // what came meanwhile
			}
		})
	}
}

// fill fills one index and publishes it, unless it is dropped meanwhile.
func (s *Store) fill(ctx context.Context, id graph.IndexID, p *population) {
	base := s.state.Load()
	x := base.indexes[id]
	if x == nil || x.filling != p {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body := newStructure(x.def, base.file)
	err := base.fillIndex(x, body, func(done int64) error {
		p.done.Store(done)
		s.cancelIfDropped(id, cancel)
		if s.cfg.Room != nil && base.file.Err() != nil { // its pages would pile up in memory
			_ = s.cfg.Room.Await(ctx) // fails only with ctx
		}
		return ctx.Err()
	})
	for err == nil && ctx.Err() == nil {
		st := s.state.Load()
		left := st.changedSince(id, p, base)
		if left == nil {
			return // dropped
		}
		if len(left) > catchUpMax {
			x.catchUp(body, base, st, left)
			base = st
			continue
		}
		published := false
		s.withoutApply(func() {
			st = s.state.Load()
			if left = st.changedSince(id, p, base); left != nil && len(left) <= catchUpMax && ctx.Err() == nil {
				x.catchUp(body, base, st, left)
				s.publishBody(st, id, body, true)
				published = true
			}
		})
		if published {
			s.refreshManifest() // now, so that a crash does not cost another build
			return
		}
	}
}

// cancelIfDropped ends the work on an index that no longer exists.
func (s *Store) cancelIfDropped(id graph.IndexID, cancel context.CancelFunc) {
	if s.state.Load().indexes[id] == nil {
		cancel()
	}
}

// withoutApply runs f under applyMu, which it releases even if f meets a damaged page.
func (s *Store) withoutApply(f func()) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	f()
}

// changedSince gives the ids an index being filled saw change after base; nil when it is gone.
func (s *state) changedSince(id graph.IndexID, p *population, base *state) []uint64 {
	x := s.indexes[id]
	if x == nil || x.filling != p {
		return nil
	}
	ids := []uint64{}
	x.changed.Scan(func(id, at uint64) bool {
		if at > base.position.Index {
			ids = append(ids, id)
		}
		return true
	})
	return ids
}

func (x *index) catchUp(body structure, base, st *state, ids []uint64) {
	for _, id := range ids {
		body.change(id, base.valuesOf(x, id), st.valuesOf(x, id))
	}
}

// publishBody publishes st with a body for one of its indexes. The caller holds applyMu.
func (s *Store) publishBody(st *state, id graph.IndexID, body structure, online bool) {
	next := *st
	next.indexes = copyIndexes(st.indexes)
	x := next.indexes[id]
	if x.body = body; online {
		x.filling, x.changed = nil, nil
	}
	s.state.Store(&next)
	s.addBacklog(manifestBacklog)
}

// awaitIndex waits until an index of the newest state is online. It tells
// whether it had to wait.
func (s *Store) awaitIndex(ctx context.Context, id graph.IndexID) (waited bool, err error) {
	x := s.state.Load().indexes[id]
	if x == nil || x.filling == nil {
		return false, nil
	}
	select {
	case <-x.filling.ready:
		return true, nil
	case <-ctx.Done():
		return true, context.Cause(ctx)
	}
}

// AwaitIndexes waits until the named indexes are online on this copy, all of them without names.
func (tx *Tx) AwaitIndexes(ctx context.Context, names ...string) error {
	for id, x := range tx.state.indexes {
		if len(names) > 0 && !slices.Contains(names, x.def.Name) {
			continue
		}
		if _, err := tx.store.awaitIndex(ctx, id); err != nil {
			return err
		}
	}
	return nil
}
