package admission

import (
	"hash/maphash"
	"sync/atomic"
)

// heavyStreak is after how many heavy runs in a row a statement waits from its start. With fewer, one whose cost
// depends on its parameters would often wait for nothing.
const heavyStreak = 3

// costTable remembers which statements were heavy. A collision only forgets one.
type costTable struct {
	slots [4096]atomic.Pointer[cost]
}

type cost struct {
	key    uint64
	streak int
	bytes  int64 // that it kept, with more weight on the largest runs
}

var costSeed = maphash.MakeSeed()

func (*costTable) key(database, text string) uint64 {
	return maphash.String(costSeed, database)*31 + maphash.String(costSeed, text)
}

func (c *costTable) slot(key uint64) *atomic.Pointer[cost] { return &c.slots[key%uint64(len(c.slots))] }

func (c *costTable) lookup(key uint64) (bytes int64, heavy bool) {
	if known := c.slot(key).Load(); known != nil && known.key == key {
		return known.bytes, known.streak >= heavyStreak
	}
	return 0, false
}

func (c *costTable) record(key uint64, heavy bool, bytes int64) {
	slot := c.slot(key)
	switch known := slot.Load(); {
	case known != nil && known.key == key && heavy:
		slot.Store(&cost{key, known.streak + 1, max(bytes, (known.bytes+bytes)/2)})
	case known != nil && known.key == key:
		slot.Store(nil)
	case heavy:
		slot.Store(&cost{key, 1, bytes})
	}
}
