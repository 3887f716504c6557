package guard

import (
	"sync"
	"sync/atomic"
	"time"

	"graticule/graphstore"
)

const (
	// sweepInterval is how long an unused item is kept at least, and half of how long at most. It holds its snapshot.
	sweepInterval = time.Minute
	// shelvedMax bounds the verdicts on all shelves of the process.
	shelvedMax = 64 << 20 / blockSize
)

var shelvedBlocks atomic.Int64

// shelf keeps what a user's statements have worked out for later ones: the memo, and totals.
type shelf struct {
	mu       sync.Mutex
	items    map[any]*item
	sweeping bool
	blocks   int64 // its part of shelvedBlocks
}

type item struct {
	snapshot graphstore.Snapshot // that the value is true of
	value    any
	idle     bool // it has not been used since the last sweep
}

// memoKey is the key of the memo.
type memoKey struct{}

// get returns an item, of whichever snapshot; the value is nil if there is none.
func (s *shelf) get(key any, wanted graphstore.Snapshot) (any, graphstore.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	it := s.items[key]
	if it == nil {
		return nil, graphstore.Snapshot{}
	}
	it.idle = it.idle && it.snapshot != wanted
	return it.value, it.snapshot
}

// put keeps a value unless there is one of the same or a later snapshot. It returns the value to use for snapshot.
func (s *shelf) put(key any, snapshot graphstore.Snapshot, value any) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch it := s.items[key]; {
	case it == nil:
	case it.snapshot == snapshot:
		return it.value
	case snapshot.Precedes(it.snapshot):
		return value
	}
	if s.items == nil {
		s.items = map[any]*item{}
	}
	s.items[key] = &item{snapshot: snapshot, value: value}
	s.weigh()
	if !s.sweeping {
		s.sweeping = true
		time.AfterFunc(sweepInterval, s.sweep)
	}
	return value
}

// grown must be called when a shared memo has grown.
func (s *shelf) grown() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.weigh()
}

// weigh accounts for the memo, and drops it if it has grown beyond what is left. The caller holds mu.
func (s *shelf) weigh() {
	var blocks int64
	if it := s.items[memoKey{}]; it != nil {
		blocks = it.value.(*memo).size.blocks.Load()
	}
	if shelvedBlocks.Add(blocks-s.blocks) > shelvedMax && blocks > s.blocks {
		delete(s.items, memoKey{})
		shelvedBlocks.Add(-blocks)
		blocks = 0
	}
	s.blocks = blocks
}

func (s *shelf) sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, it := range s.items {
		if it.idle {
			delete(s.items, key)
		}
		it.idle = true
	}
	s.weigh()
	if s.sweeping = len(s.items) > 0; s.sweeping {
		time.AfterFunc(sweepInterval, s.sweep)
	}
}
