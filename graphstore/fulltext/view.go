package fulltext

import "graticule/graphstore/internal/paged"

// View is the part of an index that a user may see. A search in it finds and scores as in an index of only that part.
type View struct {
	Visible func(field int, id uint64) bool
	// Statistics take a pass over all entities. If nil, Within sets them, for reuse while the view stays the same.
	Statistics *Statistics
}

// Statistics are the totals of a view that scores depend on.
type Statistics struct{ fields []fieldStats }

// Within returns the index as the view shows it. The result is only for searching.
func (x *Index) Within(v *View) *Index {
	part := *x
	part.visible = v.Visible
	if v.Statistics == nil {
		fields := make([]fieldStats, len(x.fields))
		for c := x.docs.Seek(""); c.Next(); {
			part.eachField(c.Uint64(0), c.Value(), func(field int, length int64) {
				fields[field].docs += min(length, 1)
				fields[field].terms += length
			})
		}
		v.Statistics = &Statistics{fields}
	}
	part.stats = v.Statistics.fields
	return &part
}

// eachField calls f for the visible fields in an entity's value in docs.
func (x *Index) eachField(id uint64, doc string, f func(field int, length int64)) {
	number := func() int {
		n, at := paged.Uvarint(doc, 0)
		doc = doc[at:]
		return int(n)
	}
	for doc != "" {
		field, length := number(), number()
		if x.visible(field, id) {
			f(field, int64(length))
		}
		for range number() {
			size := number()
			doc = doc[size:]
		}
	}
}

// shows reports whether any field of an entity is visible.
func (x *Index) shows(id uint64, doc string) bool {
	shown := false
	x.eachField(id, doc, func(int, int64) { shown = true })
	return shown
}

// visibleWith counts the visible entities with a term.
func (x *Index) visibleWith(field int, term string) (n int64) {
	x.eachPosting(field, term, func(uint64, posting) { n++ })
	return n
}
