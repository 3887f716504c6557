package paged

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
	"sync"
)

const (
	leafPageMax    = 12 << 10 // bytes before prefix compression, except for a page with one larger entry
	leafEditsMax   = 96
	copiedEditsMax = 32 // a leaf with more is packed instead of copied for another version
	editOverhead   = 48 // bytes per edit besides its strings
	prefixMax      = 255
)

// An edit is a change to a leaf that is not packed yet. Edits are sorted by key.
type edit struct {
	key, value string
	at         int32 // number of packed entries below key
	growth     int32 // what it adds to the length of the leaf
}

const (
	deleted  = -1
	replaced = 0
	inserted = 1
)

func (e *edit) size() int { return len(e.key) + len(e.value) + editOverhead }

func (n *node) findEdit(key string) (int, bool) {
	low, high := 0, len(n.edits)
	for low < high {
		if mid := (low + high) / 2; n.edits[mid].key < key {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low, low < len(n.edits) && n.edits[low].key == key
}

func (n *node) edit(op operation, key, value string) {
	e := edit{key: key, value: value}
	var isPacked bool
	i, found := n.findEdit(key)
	if found {
		old := n.edits[i]
		e.at, isPacked = old.at, old.growth != inserted
		n.len, n.deltas, n.edits = n.len-int(old.growth), n.deltas-old.size(), slices.Delete(n.edits, i, i+1)
	} else {
		v := n.view()
		at, ok := v.find(key)
		e.at, isPacked = int32(at), ok
	}
	switch {
	case op == opDelete && !isPacked:
		return
	case op == opDelete:
		e.growth = deleted
	case isPacked:
		e.growth = replaced
	default:
		e.growth = inserted
	}
	n.len, n.deltas, n.edits = n.len+int(e.growth), n.deltas+e.size(), slices.Insert(n.edits, i, e)
}

// A leafView reads a leaf's page: a 16-bit start offset per entry, the prefix that all keys share, and the entries.
// An entry is the length of the rest of its key, that rest, and the value.
type leafView struct {
	data, prefix string
	len          int
}

func (n *node) view() leafView {
	if n.page == nil {
		return leafView{}
	}
	data := n.page.bytes()
	return leafView{data, data[2*n.packed : uint16At(data, 0)], n.packed}
}

func (v *leafView) entry(i int) (suffix, value string) {
	size, at := Uvarint(v.data, uint16At(v.data, 2*i))
	end := len(v.data)
	if i+1 < v.len {
		end = uint16At(v.data, 2*i+2)
	}
	return v.data[at : at+int(size)], v.data[at+int(size) : end]
}

// find returns the number of entries below key, and whether key is there.
func (v *leafView) find(key string) (int, bool) {
	rest, ok := strings.CutPrefix(key, v.prefix)
	if !ok {
		if key < v.prefix {
			return 0, false
		}
		return v.len, false
	}
	low, high := 0, v.len
	for low < high {
		mid := (low + high) / 2
		size, at := Uvarint(v.data, uint16At(v.data, 2*mid))
		switch order := strings.Compare(v.data[at:at+int(size)], rest); {
		case order == 0:
			return mid, true
		case order < 0:
			low = mid + 1
		default:
			high = mid
		}
	}
	return low, false
}

// A leafWriter packs ascending entries into leaves.
type leafWriter struct {
	tree    *Tree
	target  int
	buf     []byte
	entries []entryBounds
	last    []byte // key at the end of the previous leaf
	leaves  []sibling
}

// entryBounds locates a key, buf[start:value], and its value, buf[value:end].
type entryBounds struct{ start, value, end uint32 }

const entryOverhead = 3 // offset and length

var leafWriters = sync.Pool{New: func() any { return new(leafWriter) }}

func newLeafWriter(t *Tree, target int) *leafWriter {
	w := leafWriters.Get().(*leafWriter)
	w.tree, w.target, w.last = t, target, w.last[:0]
	return w
}

func (w *leafWriter) add(prefix, suffix, value string) {
	size := len(w.buf) + entryOverhead*len(w.entries)
	if size >= w.target || size+len(prefix)+len(suffix)+len(value) > leafPageMax {
		w.flush()
	}
	start := len(w.buf)
	w.buf = append(append(append(w.buf, prefix...), suffix...), value...)
	w.entries = append(w.entries, entryBounds{uint32(start), uint32(len(w.buf) - len(value)), uint32(len(w.buf))})
}

func (w *leafWriter) flush() {
	n := len(w.entries)
	if n == 0 {
		return
	}
	first, last := w.buf[:w.entries[0].value], w.buf[w.entries[n-1].start:w.entries[n-1].value]
	shared := min(commonPrefix(first, last), prefixMax)
	size := 2*n + len(w.buf) - (n-1)*shared
	for _, e := range w.entries {
		size += (bits.Len32((e.value-e.start-uint32(shared))|1) + 6) / 7
	}
	b := append(make([]byte, 2*n, size), first[:shared]...)
	for i, e := range w.entries {
		putUint16(b, 2*i, len(b))
		start := e.start + uint32(shared)
		b = append(binary.AppendUvarint(b, uint64(e.value-start)), w.buf[start:e.end]...)
	}
	leaf := sibling{node: &node{owner: w.tree.owner, page: w.tree.file.newPage(b, unwritten), packed: n, len: n}}
	if len(w.leaves) > 0 {
		leaf.bound = string(first[:commonPrefix(w.last, first)+1])
	}
	w.leaves, w.last = append(w.leaves, leaf), append(w.last[:0], last...)
	w.buf, w.entries = w.buf[:0], w.entries[:0]
}

func (w *leafWriter) finish() []sibling {
	w.flush()
	leaves := w.leaves
	if w.tree, w.leaves = nil, nil; cap(w.buf) <= 4*leafPageMax {
		leafWriters.Put(w)
	}
	return leaves
}

func commonPrefix(a, b []byte) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// repack returns leaves without edits that hold the entries of n.
func (t *Tree) repack(n *node) []sibling {
	c := Cursor{root: n, leaf: n, view: n.view()}
	total := len(c.view.data) + n.packed*len(c.view.prefix) + n.deltas
	w := newLeafWriter(t, evenSize(total, leafPageMax))
	for c.Next() {
		w.add(c.prefix, c.suffix, c.value)
	}
	return w.finish()
}
