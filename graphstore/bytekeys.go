package graphstore

import (
	"slices"

	"github.com/cespare/xxhash/v2"

	"graticule/graph"
)

// A byte array equals the list of its signed bytes, but the two have different order keys, and those are stored in
// indexes and hashed into footprints. So a writer uses the key of what it stores, and a reader asks for both.

// listKeyMax is the longest byte array that is also looked for as a list, whose key is 17 times as long.
const listKeyMax = 4 << 20

func isSequence(v graph.Value) bool { return v.Kind() == graph.KindList || v.Kind() == graph.KindBytes }

// otherKey returns the order key of the list that equals a byte array, or the reverse; nil if there is none.
func otherKey(v graph.Value) []byte {
	b, ok := graph.EqualBytes(v)
	switch {
	case !ok || len(b) > listKeyMax:
		return nil
	case v.Kind() == graph.KindList:
		return appendOrder(nil, graph.Bytes(b))
	}
	key := append(make([]byte, 0, 17*len(b)+2), orderList)
	for _, x := range b {
		key = appendOrder(key, graph.Int(int64(int8(x))))
	}
	return append(key, 0)
}

// keyDigest is valueHash for a value's order key.
func keyDigest(key []byte) uint64 { return xxhash.Sum64(key) }

// readValue notes a read of the entities with a label or type whose property equals v.
func (tx *Tx) readValue(token uint64, key graph.KeyID, v graph.Value) {
	tx.fp.read(mix(fpValue, token, tx.keyHash(key), valueHash(v)))
	if other := otherKey(v); other != nil {
		tx.fp.read(mix(fpValue, token, tx.keyHash(key), keyDigest(other)))
	}
}

// prefixes returns the keys under which the set has entries whose first properties equal the values. Absent ones are
// dropped at each property, so their number does not double with each.
func (r *rangeSet) prefixes(values []graph.Value) []string {
	found := []string{""}
	for _, v := range values {
		var longer []string
		for _, key := range [][]byte{appendOrder(nil, v), otherKey(v)} {
			for _, prefix := range found {
				if p := prefix + string(key); len(key) > 0 && r.some(rangeBounds{p, successor(p)}) {
					longer = append(longer, p)
				}
			}
		}
		found = longer
	}
	return found
}

// eachEqual calls f for the entities whose properties equal the values, until it returns false.
func (r *rangeSet) eachEqual(values []graph.Value, f func(id uint64) bool) {
	if slices.ContainsFunc(values, isSequence) {
		more := true
		for _, key := range r.prefixes(values) {
			if r.each(key, func(id uint64) bool { more = f(id); return more }); !more {
				return
			}
		}
		return
	}
	key := make([]byte, 0, keyRoom)
	for _, v := range values {
		n := len(key)
		if key = appendOrder(key, v); len(key) == n {
			return
		}
	}
	r.each(string(key), f)
}

// seekSequences is seek for a query with lists or byte arrays. The keys of byte arrays do not sort as lists do, so a
// range yields all of them, and the caller checks each.
func (r *rangeSet) seekSequences(q graph.RangeQuery) idCursor {
	prefixes := r.prefixes(q.Equal)
	q.Equal = nil
	class := func(c byte) rangeBounds { return rangeBounds{string([]byte{c}), string([]byte{c + 1})} }
	var ranges []rangeBounds
	if q.Low.Kind() == graph.KindBytes || q.High.Kind() == graph.KindBytes {
		ranges = append(ranges, class(orderList))
	} else if b, ok := boundsOf(q); ok {
		ranges = append(ranges, b)
	}
	if isSequence(q.Low) || isSequence(q.High) {
		ranges = append(ranges, class(orderBytes))
	}
	var all chainedCursor
	for _, p := range prefixes {
		for _, b := range ranges {
			within := rangeBounds{p + b.low, p + b.high}
			if b.high == "" {
				within.high = successor(p)
			}
			all = append(all, &indexCursor{tree: &r.tree, bounds: within, descending: q.Descending})
		}
	}
	return &all
}

// chainedCursor reads cursors one after another.
type chainedCursor []*indexCursor

func (c *chainedCursor) next(buf []uint64) (n int) {
	for n < len(buf) && len(*c) > 0 {
		if n += (*c)[0].next(buf[n:]); (*c)[0].done {
			*c = (*c)[1:]
		}
	}
	return n
}
