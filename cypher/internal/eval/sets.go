package eval

import (
	"math/bits"

	"graticule/graph"
)

// DistinctSet is a set of values as DISTINCT sees them: numbers by value,
// entities by identity. Integers and entities are kept by their bits, anything
// else by its key.
type DistinctSet struct {
	ints        intSet
	nodes, rels IdSet
	others      map[string]struct{}
}

// add adds v. It tells whether it is new, and how many bytes it takes.
func (s *DistinctSet) add(v graph.Value, key *[]byte) (fresh bool, bytes int64) {
	switch v = graph.AsWhole(v); v.Kind() {
	case graph.KindInt:
		return s.ints.add(v.AsInt())
	case graph.KindNode:
		return s.nodes.Add(uint64(v.NodeID()))
	case graph.KindRel:
		return s.rels.Add(uint64(v.RelID()))
	}
	*key = graph.AppendKey((*key)[:0], v)
	return s.addKey(*key)
}

// Union adds all of another set. It tells how many were new, and how many bytes
// they take.
func (s *DistinctSet) Union(o *DistinctSet) (fresh, bytes int64) {
	count := func(isNew bool, n int64) {
		if bytes += n; isNew {
			fresh++
		}
	}
	if o.ints.zero {
		count(s.ints.add(0))
	}
	for _, i := range o.ints.slots {
		if i != 0 {
			count(s.ints.add(i))
		}
	}
	o.nodes.each(func(id uint64) { count(s.nodes.Add(id)) })
	o.rels.each(func(id uint64) { count(s.rels.Add(id)) })
	for key := range o.others {
		count(s.addKey([]byte(key)))
	}
	return fresh, bytes
}

// growth gives how many bytes the set will take at once when v is added: what is
// more than add tells afterwards.
func (s *DistinctSet) growth(v graph.Value) int64 {
	if k := v.Kind(); (k == graph.KindInt || k == graph.KindFloat) && 2*s.ints.n >= len(s.ints.slots) && len(s.ints.slots) > 0 {
		return int64(8 * 4 * len(s.ints.slots))
	}
	return 0
}

// has tells whether v is in the set.
func (s *DistinctSet) has(v graph.Value, key *[]byte) bool {
	switch v = graph.AsWhole(v); v.Kind() {
	case graph.KindInt:
		return s.ints.has(v.AsInt())
	case graph.KindNode:
		return s.nodes.Has(uint64(v.NodeID()))
	case graph.KindRel:
		return s.rels.Has(uint64(v.RelID()))
	}
	*key = graph.AppendKey((*key)[:0], v)
	_, ok := s.others[string(*key)]
	return ok
}

// addKey adds the key of one value or of several.
func (s *DistinctSet) addKey(key []byte) (fresh bool, bytes int64) {
	if _, ok := s.others[string(key)]; ok {
		return false, 0
	}
	if s.others == nil {
		s.others = map[string]struct{}{}
	}
	s.others[string(key)] = struct{}{}
	return true, int64(len(key)) + 48
}

// intSet is a set of integers: open addressing with linear probing, at most half full.
type intSet struct {
	slots []int64 // 0: free
	n     int
	zero  bool // 0 is in the set
}

func (s *intSet) add(i int64) (fresh bool, bytes int64) {
	if i == 0 {
		fresh, s.zero = !s.zero, true
		return fresh, 0
	}
	if 2*s.n >= len(s.slots) {
		old := s.slots
		s.slots = make([]int64, max(4, 4*len(old)))
		bytes = int64(8 * (len(s.slots) - len(old)))
		for _, x := range old {
			if x != 0 {
				s.slots[s.find(x)] = x
			}
		}
	}
	at := s.find(i)
	if s.slots[at] == i {
		return false, bytes
	}
	s.slots[at] = i
	s.n++
	return true, bytes
}

func (s *intSet) has(i int64) bool {
	if i == 0 {
		return s.zero
	}
	return len(s.slots) > 0 && s.slots[s.find(i)] == i
}

// find gives the place of i, or the free one where it belongs.
func (s *intSet) find(i int64) int {
	mask := len(s.slots) - 1
	h := uint64(i) * 0x9E3779B97F4A7C15 // Fibonacci hashing (Knuth, TAOCP 3, 6.4)
	at := int(h>>32) & mask
	for s.slots[at] != 0 && s.slots[at] != i {
		at = (at + 1) & mask
	}
	return at
}

// IdSet is a set of entity ids. It is a hash table for as long as that is smaller than a bitmap in pages.
type IdSet struct {
	pages  []*[idPage / 64]uint64
	sparse intSet // all ids while there are no pages, and then those from denseIDs on
	most   uint64 // of the ids below denseIDs in sparse
}

const idPage = 4096

// denseIDs is above the id of every stored entity, and below those of virtual ones and of constituents.
const denseIDs = 1 << 40

func (s *IdSet) Add(id uint64) (fresh bool, bytes int64) {
	p := id / idPage
	if p >= uint64(len(s.pages)) {
		if id >= denseIDs {
			return s.sparse.add(int64(id))
		}
		if s.pages == nil {
			if s.most = max(s.most, id); uint64(s.sparse.n) <= (s.most+idPage)/256 {
				return s.sparse.add(int64(id))
			}
			return s.addToBitmap(id)
		}
		n := max(p+1, uint64(len(s.pages)*2))
		bytes = int64(8 * (n - uint64(len(s.pages))))
		s.pages = append(s.pages, make([]*[idPage / 64]uint64, n-uint64(len(s.pages)))...)
	}
	page := s.pages[p]
	if page == nil {
		page = &[idPage / 64]uint64{}
		s.pages[p] = page
		bytes += idPage / 8
	}
	w, bit := &page[id%idPage/64], uint64(1)<<(id%64)
	fresh = *w&bit == 0
	*w |= bit
	return fresh, bytes
}

// addToBitmap is Add for the id that turns the set into a bitmap.
func (s *IdSet) addToBitmap(id uint64) (fresh bool, bytes int64) {
	old := *s
	*s = IdSet{pages: make([]*[idPage / 64]uint64, old.most/idPage+1)}
	fresh, bytes = !old.Has(id), int64(8*(len(s.pages)-len(old.sparse.slots)))
	add := func(id uint64) {
		_, n := s.Add(id)
		bytes += n
	}
	add(id)
	old.each(add)
	return fresh, max(bytes, 0)
}

func (s *IdSet) each(f func(id uint64)) {
	if s.sparse.zero {
		f(0)
	}
	for _, id := range s.sparse.slots {
		if id != 0 {
			f(uint64(id))
		}
	}
	for p, page := range s.pages {
		if page == nil {
			continue
		}
		for w, word := range page {
			for ; word != 0; word &= word - 1 {
				f(uint64(p*idPage + w*64 + bits.TrailingZeros64(word)))
			}
		}
	}
}

func (s *IdSet) Has(id uint64) bool {
	if id >= denseIDs || s.pages == nil {
		return s.sparse.has(int64(id))
	}
	p := id / idPage
	return p < uint64(len(s.pages)) && s.pages[p] != nil && s.pages[p][id%idPage/64]&(1<<(id%64)) != 0
}
