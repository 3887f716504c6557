package graphstore

import (
	"encoding/binary"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// A rangeSet maps the order keys of an entity's properties, followed by its id
// in eight bytes, to nothing: a sorted set.
type rangeSet struct {
	tree paged.Tree
}

func newRangeSet() *rangeSet { return &rangeSet{} }

func (r *rangeSet) fork() structure { return &rangeSet{r.tree.Fork()} }

func (r *rangeSet) place(f *paged.File) {
	r.tree = paged.NewTree(f)
}

func (r *rangeSet) unread() []*paged.Tree { return []*paged.Tree{&r.tree} }

func (r *rangeSet) encode(e *paged.Encoder) {
	e.Tree(&r.tree)
}

func (r *rangeSet) decode(d *paged.Decoder) {
	r.tree = d.Tree()
}

func (r *rangeSet) len() int { return r.tree.Len() }

func (r *rangeSet) holds(values []graph.Value) bool { return all(values) }

func (r *rangeSet) change(id uint64, before, after []graph.Value) {
	old, had := rangeEntry(before, id)
	entry, has := rangeEntry(after, id)
	if had && has && old == entry {
		return
	}
	if had {
		r.tree.Delete(old)
	}
	if has {
		r.tree.Set(entry, "")
	}
}

// rangeEntry gives the key of an entity, ok=false when the set does not hold it.
func rangeEntry(values []graph.Value, id uint64) (string, bool) {
	if len(values) == 0 {
		return "", false
	}
	b := make([]byte, 0, keyRoom)
	for _, v := range values {
		n := len(b)
		if b = appendOrder(b, v); len(b) == n {
			return "", false
		}
	}
	return string(binary.BigEndian.AppendUint64(b, id)), true
}

func idOf(entry string) uint64 { return binary.BigEndian.Uint64([]byte(entry[len(entry)-8:])) }

// bounds turns a query into a half-open range of order keys; ok=false when nothing can match.
func (q rangeBounds) match(entry string) bool {
	return entry >= q.low && (q.high == "" || entry < q.high)
}

type rangeBounds struct{ low, high string }

func boundsOf(q graph.RangeQuery) (rangeBounds, bool) {
	var prefix []byte
	for _, v := range q.Equal {
		n := len(prefix)
		if prefix = appendOrder(prefix, v); len(prefix) == n {
			return rangeBounds{}, false
		}
	}
	switch {
	case q.HasPrefix:
		text := orderText(q.Prefix)
		p := string(prefix) + string(orderString) + string(text[:len(text)-2])
		return rangeBounds{p, successor(p)}, true
	case q.Low.IsNull() && q.High.IsNull():
		return rangeBounds{string(prefix), successor(string(prefix))}, true
	}
	bound := q.Low
	if bound.IsNull() {
		bound = q.High
	}
	class := orderClass(bound)
	if class == 0 || (!q.Low.IsNull() && !q.High.IsNull() && orderClass(q.High) != class) {
		return rangeBounds{}, false
	}
	b := rangeBounds{low: string(append(slices.Clone(prefix), class)), high: string(append(slices.Clone(prefix), class+1))}
	if !q.Low.IsNull() {
		b.low = string(appendOrder(slices.Clone(prefix), q.Low))
		if !q.LowIncl {
			b.low = successor(b.low)
		}
	}
	if !q.High.IsNull() {
		b.high = string(appendOrder(slices.Clone(prefix), q.High))
		if q.HighIncl {
			b.high = successor(b.high)
		}
	}
	return b, true
}

// successor gives the smallest string after all strings that begin with s; "" means no bound.
func successor(s string) string {
	for i := len(s) - 1; i >= 0; i-- {
		if s[i] != 0xff {
			return s[:i] + string([]byte{s[i] + 1})
		}
	}
	return ""
}

// seek collects the ids in range, in value order, into a cursor's buffer.
func (r *rangeSet) seek(q graph.RangeQuery) idCursor {
	if isSequence(q.Low) || isSequence(q.High) || slices.ContainsFunc(q.Equal, isSequence) {
		return r.seekSequences(q)
	}
	c := &indexCursor{tree: &r.tree, descending: q.Descending}
	var ok bool
	if c.bounds, ok = boundsOf(q); !ok {
		c.done = true
	}
	return c
}

// An indexCursor walks a range; each batch narrows the bounds and enters the tree anew.
type indexCursor struct {
	tree       *paged.Tree
	bounds     rangeBounds
	done       bool
	descending bool
}

func (c *indexCursor) next(buf []uint64) int {
	if c.done || len(buf) == 0 {
		return 0
	}
	if c.descending {
		return c.previous(buf)
	}
	at := c.tree.Seek(c.bounds.low)
	for n := range buf {
		if !at.Next() || c.bounds.high != "" && !at.Below(c.bounds.high) {
			c.done = true
			return n
		}
		buf[n] = at.Uint64(0)
	}
	c.bounds.low = at.Key() + "\x00"
	return len(buf)
}

// previous reads the last entries of the range forwards, and fills buf backwards.
func (c *indexCursor) previous(buf []uint64) int {
	end := c.tree.Len()
	if c.bounds.high != "" {
		end = c.tree.Rank(c.bounds.high)
	}
	n := max(0, min(len(buf), end-c.tree.Rank(c.bounds.low)))
	at := c.tree.SeekRank(end - n)
	for i := range n {
		if at.Next(); i == 0 {
			c.bounds.high = at.Key()
		}
		buf[n-1-i] = at.Uint64(0)
	}
	c.done = n < len(buf)
	return n
}

// exactly gives the ids whose properties equal values, at most limit.
func (r *rangeSet) exactly(values []graph.Value, limit int) []uint64 {
	var out []uint64
	r.eachEqual(values, func(id uint64) bool {
		out = append(out, id)
		return len(out) < limit
	})
	return out
}

// each calls f for the entities whose order keys together are key, until it gives false.
func (r *rangeSet) each(key string, f func(id uint64) bool) {
	c := r.tree.Seek(key)
	for c.Next() && c.KeyLen() == len(key)+8 && c.HasPrefix(key) {
		if !f(c.Uint64(0)) {
			return
		}
	}
}
