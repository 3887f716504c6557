package graphstore

import (
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/snapmap"
)

// anyKey says that more than one property may have changed.
const anyKey graph.KeyID = 1<<32 - 1

// An index keeps the entities with one of its labels (or types) by the values
// of its keys. While it is populated for the first time (populate.go) it has no
// body yet, only the ids that changed meanwhile.
type index struct {
	def     graph.Index
	labels  []uint32 // label or type tokens
	keys    []graph.KeyID
	body    structure
	owned   bool // the body, or changed, belongs to this fork
	filling *population
	changed *snapmap.Map[uint64, uint64] // ids to the log index of the last change, while filling
}

// A structure is what an index keeps. A structure in a published state never
// changes; a fork of it is changed by one goroutine.
type structure interface {
	fork() structure
	// holds tells whether an entity with the values has a place in it.
	holds(values []graph.Value) bool
	// change puts an entity's new values in the place of those before; no values
	// mean that the index does not cover the entity.
	change(id uint64, before, after []graph.Value)
	len() int
	// place puts an empty structure into a file.
	place(f *paged.File)
	// unread lists the trees that change only writes to when it adds an entity. A first filling sorts their keys.
	unread() []*paged.Tree
	encode(e *paged.Encoder)
	decode(d *paged.Decoder)
}

// A seeker is a structure that answers range queries: with all entities that
// match, and perhaps some that do not.
type seeker interface {
	seek(q graph.RangeQuery) idCursor
}

// An idCursor gives ids some at a time; 0 is the end.
type idCursor interface{ next(buf []uint64) int }

// newStructure makes an empty structure for an index.
func newStructure(d graph.Index, f *paged.File) structure {
	body := structureFor(d)
	body.place(f)
	return body
}

func structureFor(d graph.Index) structure {
	switch d.Type {
	case graph.IndexFulltext:
		return newTextSet(d)
	case graph.IndexVector:
		return newVectorSet(d)
	case graph.IndexText:
		return newGramSet()
	case graph.IndexPoint:
		return newCurveSet()
	}
	return newRangeSet()
}

// schema is the indexes' and constraints' definitions, immutable.
type schema struct {
	nextID      uint32
	indexes     []graph.Index
	constraints []graph.Constraint
}

func (x *index) covers(token uint32) bool { return slices.Contains(x.labels, token) }

func (x *index) coversEntity(r row) bool {
	if x.def.Relationship {
		return r != "" && x.covers(uint32(r.ends().Type))
	}
	return slices.ContainsFunc(r.labels(new(labelRoom)[:0]), func(l graph.LabelID) bool { return x.covers(uint32(l)) })
}

// values appends the values of the index's keys to buf.
func (x *index) values(r row, buf []graph.Value) []graph.Value {
	for _, k := range x.keys {
		buf = append(buf, r.prop(k))
	}
	return buf
}

func all(values []graph.Value) bool {
	return len(values) > 0 && !slices.ContainsFunc(values, graph.Value.IsNull)
}

// ownedIndex gives the index for changing it.
func (s *state) ownedIndex(id graph.IndexID) *index {
	x := s.indexes[id]
	if x.owned && s.ownIndex {
		return x
	}
	if !s.ownIndex {
		s.indexes = copyIndexes(s.indexes)
		s.ownIndex = true
		x = s.indexes[id]
	}
	if x.owned = true; x.body != nil {
		x.body = x.body.fork()
	} else {
		x.changed = x.changed.Fork()
	}
	return x
}

func copyIndexes(from map[graph.IndexID]*index) map[graph.IndexID]*index {
	to := make(map[graph.IndexID]*index, len(from)+1)
	for k, v := range from {
		c := *v
		c.owned = false
		to[k] = &c
	}
	return to
}

// indexedKeys are the keys that some index is on.
type indexedKeys struct {
	of   *schema // for which they were gathered
	keys []graph.KeyID
}

// indexesKey tells whether an index is on key, among others.
func (s *state) indexesKey(key graph.KeyID) bool {
	if k := &s.indexedKeys; k.of != s.schema {
		*k = indexedKeys{of: s.schema}
		for _, x := range s.indexes {
			k.keys = append(k.keys, x.keys...)
		}
	}
	return slices.Contains(s.indexedKeys.keys, key)
}

// reindex brings the indexes up to date with a change of an entity.
func (s *state) reindex(relationship bool, id uint64, before, after row, key graph.KeyID) {
	if key != anyKey && !s.indexesKey(key) || before.props() == "" && after.props() == "" {
		return
	}
	for xid, x := range s.indexes {
		if x.def.Relationship != relationship || key != anyKey && !slices.Contains(x.keys, key) {
			continue
		}
		was, is := before, after
		if !x.coversEntity(was) {
			was = ""
		}
		if !x.coversEntity(is) {
			is = ""
		}
		if slices.ContainsFunc(x.keys, func(k graph.KeyID) bool { return was.encoded(k) != is.encoded(k) }) {
			s.changeEntry(xid, id, was, is)
		}
	}
}

func (s *state) changeEntry(xid graph.IndexID, id uint64, was, is row) {
	x := s.indexes[xid]
	if x.body == nil {
		s.ownedIndex(xid).changed.Set(id, s.position.Index)
		return
	}
	if _, vectors := x.body.(*vectorSet); vectors { // it reads the rows later, and decoding them would cost much
		s.ownedIndex(xid).body.change(id, nil, nil)
		return
	}
	n := len(x.keys)
	both := x.values(is, x.values(was, make([]graph.Value, 0, 2*n)))
	if before, after := both[:n], both[n:]; x.body.holds(before) || x.body.holds(after) {
		s.ownedIndex(xid).body.change(id, before, after)
	}
}

// eachCovered calls f for the entities an index covers, with the values of its keys.
func (s *state) eachCovered(x *index, f func(id uint64, values []graph.Value) error) error {
	var values []graph.Value
	for i, token := range x.labels {
		var at uint64
		var buf [256]uint64
		for n := s.fillSet(x, token, &at, buf[:]); n > 0; n = s.fillSet(x, token, &at, buf[:]) {
			for _, id := range buf[:n] {
				if s.coveredBefore(x, id, i) {
					continue
				}
				values = x.values(s.entities(x.def.Relationship).having(id, x.keys), values[:0])
				if err := f(id, values); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (s *state) fillSet(x *index, token uint32, at *uint64, buf []uint64) int {
	sets := s.labels
	if x.def.Relationship {
		sets = s.types
	}
	if int(token) >= len(sets) || sets[token] == nil {
		return 0
	}
	return fill(sets[token], at, buf)
}

// coveredBefore tells whether one of the first n labels covers the node.
func (s *state) coveredBefore(x *index, id uint64, n int) bool {
	if n == 0 || x.def.Relationship {
		return false
	}
	rec := s.nodes.summary(id)
	return slices.ContainsFunc(x.labels[:n], func(l uint32) bool { return rec.hasLabel(graph.LabelID(l)) })
}

func (s *state) entities(relationship bool) *rowTable {
	if relationship {
		return &s.rels
	}
	return &s.nodes
}

// valuesOf gives the values an index has of an entity, none when it does not cover it.
func (s *state) valuesOf(x *index, id uint64) []graph.Value {
	if r := s.entities(x.def.Relationship).having(id, x.keys); x.coversEntity(r) {
		return x.values(r, nil)
	}
	return nil
}
