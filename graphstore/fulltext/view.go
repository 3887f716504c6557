package fulltext

import (
	"slices"

	"graticule/graphstore/internal/paged"
)

// View is the part of an index that a user may see. A search in it finds and scores as in an index of only that part.
type View struct {
	Visible    func(field int, id uint64) bool
	Statistics *Statistics // of that part; if nil, Within takes a pass over all entities
}

// Statistics are the totals of a view that scores depend on. They never change.
type Statistics struct{ fields []fieldStats }

// Within returns the index as the view shows it. The result is only for searching.
func (x *Index) Within(v *View) *Index {
	statistics := v.Statistics
	if statistics == nil {
		statistics = x.StatisticsOfAll(v.Visible)
	}
	part := *x
	part.visible, part.stats = v.Visible, statistics.fields
	return &part
}

// StatisticsOfAll returns the statistics of all visible fields.
func (x *Index) StatisticsOfAll(visible func(field int, id uint64) bool) *Statistics {
	s := &Statistics{make([]fieldStats, len(x.fields))}
	for c := x.docs.Seek(""); c.Next(); {
		eachField(c.Uint64(0), c.Value(), visible, s.add)
	}
	return s
}

// StatisticsOf returns the statistics of the visible fields of some entities, which need not be in the index.
func (x *Index) StatisticsOf(ids []uint64, visible func(field int, id uint64) bool) *Statistics {
	s := &Statistics{make([]fieldStats, len(x.fields))}
	for _, id := range ids {
		doc, _ := x.docs.Get(paged.IDKey(id))
		eachField(id, doc, visible, s.add)
	}
	return s
}

func (s *Statistics) add(field int, length int64) {
	s.fields[field].docs += min(length, 1)
	s.fields[field].terms += length
}

// Replace returns the statistics with another part in the place of one that they include.
func (s *Statistics) Replace(gone, come *Statistics) *Statistics {
	next := &Statistics{slices.Clone(s.fields)}
	for i := range next.fields {
		next.fields[i].docs += come.fields[i].docs - gone.fields[i].docs
		next.fields[i].terms += come.fields[i].terms - gone.fields[i].terms
	}
	return next
}

// eachField calls f for the visible fields in an entity's value in docs.
func eachField(id uint64, doc string, visible func(field int, id uint64) bool, f func(field int, length int64)) {
	number := func() int {
		n, at := paged.Uvarint(doc, 0)
		doc = doc[at:]
		return int(n)
	}
	for doc != "" {
		field, length := number(), number()
		if visible(field, id) {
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
	eachField(id, doc, x.visible, func(int, int64) { shown = true })
	return shown
}

// visibleWith counts the visible entities with a term.
func (x *Index) visibleWith(field int, term string) (n int64) {
	x.eachPosting(field, term, func(uint64, posting) { n++ })
	return n
}
