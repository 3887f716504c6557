package graphstore

import (
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// tokenKind tells the three token spaces apart.
type tokenKind byte

const (
	labelToken tokenKind = iota
	typeToken
	keyToken
	tokenKinds
)

// tokens is one token space: names by id, ids by name, and each name's hash for footprints. Ids are dense from 0 and
// never reused.
//
// A fork copies a table before it adds to it. So that a new name does not cost a copy of all others, a large space
// keeps its newest names in a second table, of about the square root of its size.
type tokens struct {
	tokenTable
	recent tokenTable // continues the ids of the first
}

type tokenTable struct {
	names []string
	ids   map[string]uint32
	hash  []uint64
	owned bool // the map and slices belong to this fork
}

// flatTokensMax is the size up to which a space is one table.
const flatTokensMax = 256

func (t *tokenTable) add(name string, id uint32) {
	if !t.owned {
		t.names, t.hash, t.ids, t.owned = slices.Clone(t.names), slices.Clone(t.hash), maps.Clone(t.ids), true
		if t.ids == nil {
			t.ids = map[string]uint32{}
		}
	}
	t.names = append(t.names, name)
	t.hash = append(t.hash, xxhash.Sum64String(name))
	t.ids[name] = id
}

func (t *tokens) len() int { return len(t.names) + len(t.recent.names) }

// all returns the names by id. The caller must not change them.
func (t *tokens) all() []string { return append(slices.Clip(t.names), t.recent.names...) }

func (t *tokens) id(name string) (uint32, bool) {
	id, ok := t.ids[name]
	if !ok {
		id, ok = t.recent.ids[name]
	}
	return id, ok
}

func (t *tokens) name(id uint32) string {
	switch {
	case int(id) < len(t.names):
		return t.names[id]
	case int(id) < t.len():
		return t.recent.names[int(id)-len(t.names)]
	}
	return ""
}

func (t *tokens) hashOf(id uint32) uint64 {
	if int(id) < len(t.hash) {
		return t.hash[id]
	}
	return t.recent.hash[int(id)-len(t.hash)]
}

func (t *tokens) ensure(name string) (id uint32, created bool) {
	if id, ok := t.id(name); ok {
		return id, false
	}
	id = uint32(t.len())
	if n := len(t.recent.names); !t.owned && id >= flatTokensMax && n*n < 2*len(t.names) {
		t.recent.add(name, id)
		return id, true
	}
	for _, older := range t.recent.names {
		t.add(older, uint32(len(t.names)))
	}
	t.recent = tokenTable{}
	t.add(name, id)
	return id, true
}

func (t *tokens) fork() tokens {
	c := *t
	c.owned, c.recent.owned = false, false
	return c
}
