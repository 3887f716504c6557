package graphstore

import "graticule/graphstore/internal/paged"

// Pages of versions 1 and 2 differ only in their vector indexes, and those of version 1 in their full-text indexes too.
// An index that is left out of the state here is built anew by loadWith.

// decodeOld reads an index and reports whether it is of any use.
func decodeOld(body structure, d *paged.Decoder, version int) bool {
	if v, ok := body.(*vectorSet); ok {
		v.DecodeOld(d, version)
		v.version = version
		return true
	}
	body.decode(d)
	_, analyzed := body.(*textSet)
	return !analyzed || version > 1
}

// checkOldVectorIndexes keeps those that link no equal vectors. They answer while successors with codes are built.
func (s *state) checkOldVectorIndexes() {
	for id, x := range s.indexes {
		v, ok := x.body.(*vectorSet)
		if !ok || v.version == 0 {
			continue
		}
		if v.version == 1 && v.LinksCopies() {
			delete(s.indexes, id)
		} else {
			v.Renew(vectorSource{s, x})
		}
		v.version = 0
	}
}
