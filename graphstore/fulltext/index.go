package fulltext

import (
	"encoding/binary"

	"graticule/graphstore/internal/paged"
)

// Index holds the terms of entities with the given fields.
type Index struct {
	analyzer *Analyzer
	fields   []string
	postings paged.Tree // field, term, 0, id: a posting
	terms    paged.Tree // field, term: how many entities have it
	docs     paged.Tree // id: for each field it has, the field, its length, and its distinct terms with their count
	stats    []fieldStats

	visible func(field int, id uint64) bool // nil unless the index is Within a view
}

// fieldStats are what scores need to know of a field.
type fieldStats struct {
	docs  int64 // entities with a term in the field
	terms int64 // terms in it in all
}

// New makes an empty index.
func New(analyzer *Analyzer, fields []string) *Index {
	return &Index{analyzer: analyzer, fields: fields, stats: make([]fieldStats, len(fields))}
}

// Fork gives a copy to change.
func (x *Index) Fork() *Index {
	c := *x
	c.postings, c.terms, c.docs = x.postings.Fork(), x.terms.Fork(), x.docs.Fork()
	c.stats = append([]fieldStats(nil), x.stats...)
	return &c
}

// Len gives the number of entities in the index.
func (x *Index) Len() int { return x.docs.Len() }

// termKey is the key of a term among the terms of all fields.
func termKey(field int, term string) string {
	return string([]byte{byte(field >> 8), byte(field)}) + term
}

func postingKey(field int, term string, id uint64) string {
	return string(binary.BigEndian.AppendUint64(append([]byte(termKey(field, term)), 0), id))
}

// Put files the texts of an entity, by field; a field without texts is not there.
func (x *Index) Put(id uint64, texts [][]string) {
	x.Remove(id)
	var doc []byte
	for f, values := range texts {
		if len(values) == 0 {
			continue
		}
		positions := map[string][]uint32{}
		var order []string
		base, length := uint32(0), int32(0)
		for _, text := range values {
			last := uint32(0)
			for _, t := range x.analyzer.Terms(text) {
				if positions[t.Text] == nil {
					order = append(order, t.Text)
				}
				positions[t.Text] = append(positions[t.Text], base+t.Position)
				last = t.Position
				length++
			}
			base += last
		}
		for _, n := range []int{f, int(length), len(order)} {
			doc = binary.AppendUvarint(doc, uint64(n))
		}
		x.stats[f].docs += int64(min(length, 1))
		x.stats[f].terms += int64(length)
		for _, term := range order {
			x.postings.Set(postingKey(f, term, id), string(newPosting(length, positions[term])))
			x.countTerm(f, term, 1)
			doc = append(binary.AppendUvarint(doc, uint64(len(term))), term...)
		}
	}
	if doc != nil {
		x.docs.Set(paged.IDKey(id), string(doc))
	}
}

// Remove takes an entity out.
func (x *Index) Remove(id uint64) {
	doc, ok := x.docs.Get(paged.IDKey(id))
	if !ok {
		return
	}
	x.docs.Delete(paged.IDKey(id))
	number := func() int {
		n, at := paged.Uvarint(doc, 0)
		doc = doc[at:]
		return int(n)
	}
	for doc != "" {
		f, length := number(), int64(number())
		x.stats[f].docs -= min(length, 1)
		x.stats[f].terms -= length
		for range number() {
			size := number()
			x.postings.Delete(postingKey(f, doc[:size], id))
			x.countTerm(f, doc[:size], -1)
			doc = doc[size:]
		}
	}
}

// docsWith gives the number of entities with a term.
func (x *Index) docsWith(field int, term string) int64 {
	if x.visible != nil {
		return x.visibleWith(field, term)
	}
	value, ok := x.terms.Get(termKey(field, term))
	if !ok {
		return 0
	}
	n, _ := paged.Uvarint(value, 0)
	return int64(n)
}

func (x *Index) countTerm(field int, term string, more int64) {
	if n := x.docsWith(field, term) + more; n > 0 {
		x.terms.Set(termKey(field, term), string(binary.AppendUvarint(make([]byte, 0, 10), uint64(n))))
	} else {
		x.terms.Delete(termKey(field, term))
	}
}

// eachPosting calls f for the entities with a term in ascending order of ids.
func (x *Index) eachPosting(field int, term string, f func(id uint64, p posting)) {
	prefix := termKey(field, term) + "\x00"
	c := x.postings.Seek(prefix)
	for c.Next() && c.HasPrefix(prefix) {
		if c.KeyLen() == len(prefix)+8 && (x.visible == nil || x.visible(field, c.Uint64(0))) {
			f(c.Uint64(0), posting(c.Value()))
		}
	}
}

// eachTerm calls f for the terms of a field from one on, in order, until it gives false.
func (x *Index) eachTerm(field int, from string, f func(term string, docs int64) bool) {
	c, prefix := x.terms.Seek(termKey(field, from)), termKey(field, "")
	for c.Next() && c.HasPrefix(prefix) {
		if n, _ := paged.Uvarint(c.Value(), 0); !f(c.Key()[len(prefix):], int64(n)) {
			return
		}
	}
}
