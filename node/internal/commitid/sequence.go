package commitid

import (
	"math/rand/v2"
	"sync/atomic"
)

const (
	// StartBits is the size of the upper part of a number, which counts the starts of the server.
	StartBits = 24
	countBits = 64 - StartBits

	// gapMax bounds a random step. It leaves three quarters of a start's numbers for its commits.
	gapMax = 1 << (countBits - 2)
)

// Sequence hands out increasing numbers. Replicas forget a server's lowest numbers first, so they must not fall.
type Sequence struct {
	last atomic.Uint64
}

// Start begins the numbers of the nth start of the server.
func (s *Sequence) Start(n uint64) { s.last.Store(n<<countBits + rand.Uint64N(gapMax)) }

// Next returns a new number above applied, the highest of this server that the database is known to hold.
func (s *Sequence) Next(applied uint64) uint64 {
	for {
		last := s.last.Load()
		next := last + 1
		if applied > last { // from a run that the folder has forgotten, and this replica may not have seen its end
			next = applied + 1 + rand.Uint64N(gapMax)
		}
		if s.last.CompareAndSwap(last, next) {
			return next
		}
	}
}
