package graphstore

import (
	"graticule/graphstore/internal/paged"
	"graticule/graphstore/vector"
)

// Pages of version 1 differ only in their full-text and vector indexes. An index that is left out of the state here is
// built anew by loadWith.

// decodeVersion1 reads an index and reports whether it is of any use.
func decodeVersion1(body structure, d *paged.Decoder) bool {
	if v, ok := body.(*vectorSet); ok {
		v.decodeWith(d, (*vector.Graph).DecodeVersion1)
		v.old = true
		return true
	}
	body.decode(d)
	_, analyzed := body.(*textSet)
	return !analyzed
}

// checkOldVectorIndexes keeps those without equal vectors, as reading a graph is far quicker than building it.
func (s *state) checkOldVectorIndexes() {
	for id, x := range s.indexes {
		if v, ok := x.body.(*vectorSet); ok && v.old {
			v.old = false
			for _, g := range v.graphs {
				if g.LinksCopies() {
					delete(s.indexes, id)
				}
			}
		}
	}
}
