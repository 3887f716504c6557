package fulltext

import (
	"encoding/binary"

	"graticule/graphstore/internal/paged"
)

// A posting is the number of terms in a field of an entity, then the positions of one term in it, all as uvarints.
type posting string

func newPosting(length int32, positions []uint32) posting {
	b := binary.AppendUvarint(make([]byte, 0, 32), uint64(length))
	for _, at := range positions {
		b = binary.AppendUvarint(b, uint64(at))
	}
	return posting(b)
}

func (p posting) length() int32 {
	n, _ := paged.Uvarint(string(p), 0)
	return int32(n)
}

func (p posting) positions(yield func(uint64) bool) {
	for _, at := paged.Uvarint(string(p), 0); at < len(p); {
		var position uint64
		if position, at = paged.Uvarint(string(p), at); !yield(position) {
			return
		}
	}
}

func (p posting) frequency() (n int) {
	for range p.positions {
		n++
	}
	return n
}

// Place puts an empty index into a store's page file. Without it the index stays in memory.
func (x *Index) Place(f *paged.File) {
	x.postings, x.terms, x.docs = paged.NewTree(f), paged.NewTree(f), paged.NewTree(f)
}

// Postings returns the tree that a store may bulk load while it puts entities with new ids.
func (x *Index) Postings() *paged.Tree { return &x.postings }

// Encode adds the index to the manifest of its file.
func (x *Index) Encode(e *paged.Encoder) {
	e.Tree(&x.postings)
	e.Tree(&x.terms)
	e.Tree(&x.docs)
	for _, s := range x.stats {
		e.Uint(uint64(s.docs))
		e.Uint(uint64(s.terms))
	}
}

// Decode reads what Encode wrote into an empty index with the same analyzer and fields.
func (x *Index) Decode(d *paged.Decoder) {
	x.postings, x.terms, x.docs = d.Tree(), d.Tree(), d.Tree()
	for i := range x.stats {
		x.stats[i] = fieldStats{int64(d.Uint()), int64(d.Uint())}
	}
}
