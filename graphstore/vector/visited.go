package vector

import (
	"slices"
	"sync"
)

// visited is a set of nodes. Its bitmap is reused and only the touched words are cleared, so that a search costs what
// it visits and not the size of the graph.
type visited struct {
	words   []uint64
	touched []uint32
}

var visitedPool = sync.Pool{New: func() any { return new(visited) }}

func newVisited(nodes int) *visited {
	s := visitedPool.Get().(*visited)
	if n := (nodes + 63) / 64; n > len(s.words) {
		s.words = make([]uint64, n+n/4)
	}
	return s
}

// add reports whether the node is new.
func (s *visited) add(node uint32) bool {
	word, bit := &s.words[node/64], uint64(1)<<(node%64)
	if *word&bit != 0 {
		return false
	}
	*word |= bit
	s.touched = append(s.touched, node)
	return true
}

// addAll returns the new ones of nodes in buf. It has no branch on whether one is new, which would be unpredictable.
func (s *visited) addAll(nodes, buf []uint32) []uint32 {
	buf = slices.Grow(buf[:0], len(nodes))[:len(nodes)]
	n := 0
	for _, node := range nodes {
		word := &s.words[node/64]
		buf[n] = node
		n += int(^*word >> (node % 64) & 1)
		*word |= 1 << (node % 64)
	}
	s.touched = append(s.touched, buf[:n]...)
	return buf[:n]
}

func (s *visited) release() {
	for _, node := range s.touched {
		s.words[node/64] = 0
	}
	s.touched = s.touched[:0]
	visitedPool.Put(s)
}
