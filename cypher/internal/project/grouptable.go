package project

import (
	"hash/maphash"

	"graticule/graph"
)

// groupTable finds groups by the values of their keys: open addressing with linear probing, at most half full.
type groupTable struct {
	slots []groupSlot
	n     int
	seed  maphash.Seed
	salt  uint64

	key  []byte // of the values that were looked up last
	hash uint64 // of key
}

type groupSlot struct {
	hash  uint64
	group *group // nil: free
}

// get returns the group of the values, or nil.
func (t *groupTable) get(values []graph.Value) *group {
	if t.slots == nil {
		t.slots, t.seed = make([]groupSlot, 2), maphash.MakeSeed()
		t.salt = maphash.Bytes(t.seed, nil)
	}
	t.encode(values)
	mask := uint64(len(t.slots) - 1)
	for at := t.hash & mask; ; at = (at + 1) & mask {
		if s := t.slots[at]; s.group == nil || s.hash == t.hash && string(s.group.key) == string(t.key) {
			return s.group
		}
	}
}

// encode sets key and hash. The hash of a single integer or entity is a bijection of its bits, so its kind suffices as
// the key.
func (t *groupTable) encode(values []graph.Value) {
	t.key = t.key[:0]
	if len(values) == 1 {
		if v := graph.AsWhole(values[0]); v.Kind() == graph.KindInt || v.Kind() == graph.KindNode {
			bits := uint64(v.NodeID())
			if v.Kind() == graph.KindInt {
				bits = uint64(v.AsInt())
			}
			bits = (bits ^ t.salt) * golden
			bits = (bits ^ bits>>32) * golden
			t.key, t.hash = append(t.key, byte(v.Kind())), bits^bits>>32
			return
		}
	}
	for _, v := range values {
		t.key = graph.AppendKey(t.key, v)
	}
	t.hash = maphash.Bytes(t.seed, t.key)
}

// golden is 2^64 divided by the golden ratio, and odd.
const golden = 0x9E3779B97F4A7C15

// put adds the group of the values that get did not find.
func (t *groupTable) put(g *group) {
	if t.n++; 2*t.n > len(t.slots) {
		old := t.slots
		t.slots = make([]groupSlot, 2*len(old))
		for _, s := range old {
			if s.group != nil {
				t.place(s)
			}
		}
	}
	t.place(groupSlot{t.hash, g})
}

func (t *groupTable) place(s groupSlot) {
	mask := uint64(len(t.slots) - 1)
	at := s.hash & mask
	for t.slots[at].group != nil {
		at = (at + 1) & mask
	}
	t.slots[at] = s
}

// slab hands out parts of larger allocations.
type slab[T any] []T

// slabValues bounds an allocation that serves several groups.
const slabValues = 512

// take returns n zero values. Allocations grow with the number of groups so far.
func (s *slab[T]) take(n, groups int) []T {
	if len(*s) < n {
		*s = make([]T, max(n, min(n*(groups/4), slabValues)))
	}
	out := (*s)[:n:n]
	*s = (*s)[n:]
	return out
}
