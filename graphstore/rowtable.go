package graphstore

import (
	"encoding/binary"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// rowTable holds the nodes or the relationships by id. A row that consists mostly of long values, such as texts or
// embeddings, is kept whole in long, and the main table has a summary with those values elided. Traversals and filters
// then neither load them nor have them take up the cache.
type rowTable struct {
	paged.Table
	long paged.Table
}

const (
	longValue = 256    // encoded bytes
	elided    = "\xff" // no value has this kind
)

func newRowTable(f *paged.File) rowTable { return rowTable{paged.NewTable(f), paged.NewTable(f)} }

func (t *rowTable) fork() rowTable { return rowTable{t.Fork(), t.long.Fork()} }

// get returns a whole row.
func (t *rowTable) get(id uint64) row {
	if t.long.Len() > 0 {
		if r := t.long.Get(id); r != "" {
			return row(r)
		}
	}
	return row(t.Get(id))
}

// summary returns a row in which long values may be elided.
func (t *rowTable) summary(id uint64) row { return row(t.Get(id)) }

// having returns a row in which the values of keys are not elided.
func (t *rowTable) having(id uint64, keys []graph.KeyID) row {
	r := t.summary(id)
	if t.long.Len() > 0 && slices.ContainsFunc(keys, func(k graph.KeyID) bool { return r.encoded(k) == elided }) {
		return row(t.long.Get(id))
	}
	return r
}

// encoded returns the encoded value of a property, or "".
func (t *rowTable) encoded(id uint64, key graph.KeyID) string {
	if value := t.summary(id).encoded(key); value != elided {
		return value
	}
	return row(t.long.Get(id)).encoded(key)
}

// next returns the first row at or after id.
func (t *rowTable) next(id uint64) (uint64, row, bool) {
	if id, ok := t.Next(id); ok {
		return id, t.get(id), true
	}
	return 0, "", false
}

// put stores a whole row; "" deletes it.
func (t *rowTable) put(id uint64, r row) {
	if summary := r.summarize(); summary != "" {
		t.long.Set(id, string(r))
		r = summary
	} else if t.long.Len() > 0 {
		t.long.Set(id, "")
	}
	t.Set(id, string(r))
}

// summarize returns r with its long values elided, or "" if that saves less than two thirds.
func (r row) summarize() row {
	size := len(r)
	if size < longValue {
		return ""
	}
	for _, value := range r.properties {
		if len(value) >= longValue {
			size -= len(value)
		}
	}
	if size > len(r)/3 {
		return ""
	}
	b := append(make([]byte, 0, size), r[:len(r)-len(r.props())]...)
	for key, value := range r.properties {
		if len(value) >= longValue {
			value = elided
		}
		b = appendBytes(binary.AppendUvarint(b, uint64(key)), value)
	}
	return row(paged.String(b))
}
