package graphstore

import "math/bits"

// idSet is a set of ids, as words of 64. A transaction mostly meets consecutive ids, so the word that changed last is
// kept out of the map. The zero value is empty.
type idSet[ID ~uint64] struct {
	words  map[ID]uint64
	number ID // of word
	word   uint64
}

func (s *idSet[ID]) empty() bool { return s.word == 0 }

func (s *idSet[ID]) add(id ID) {
	if id/64 != s.number && !s.empty() {
		if s.words == nil {
			s.words = map[ID]uint64{}
		}
		s.words[s.number] = s.word
		s.word = s.words[id/64]
	}
	s.number = id / 64
	s.word |= 1 << (id % 64)
}

func (s *idSet[ID]) has(id ID) bool {
	if id/64 == s.number {
		return s.word&(1<<(id%64)) != 0
	}
	return s.words != nil && s.words[id/64]&(1<<(id%64)) != 0
}

// all yields the ids in no particular order.
func (s *idSet[ID]) all(yield func(ID) bool) {
	each := func(number ID, word uint64) bool {
		for word != 0 && yield(64*number+ID(bits.TrailingZeros64(word))) {
			word &= word - 1
		}
		return word == 0
	}
	for number, word := range s.words {
		if number != s.number && !each(number, word) {
			return
		}
	}
	each(s.number, s.word)
}
