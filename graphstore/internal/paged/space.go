package paged

import "math/bits"

// blockSize is the unit of allocation in a file.
const blockSize = 512

func blocksOf(size uint32) int64 { return (int64(size) + blockSize - 1) / blockSize }

// space tracks the blocks of a file. A block is free when no reachable page has it and a restart would not need it.
type space struct {
	live    bitmap
	durable bitmap // blocks of the manifest on disk
	backed  bitmap // blocks that may take space on the device
	end     int64

	used    int64 // number of live blocks
	settled int64 // the least that used has been since garbage was last collected for this file
	churn   int64 // blocks claimed or freed since FileConfig.Churn was signalled

	// Searches are next-fit, with a position per size class so that a large request does not skip small holes.
	// They start over when enough was freed to pay for another pass.
	next  [64]int64
	freed int64
}

// find returns the first of n consecutive free blocks, which may reach past the end.
func (s *space) find(n int64) int64 {
	if s.freed > s.end/32 {
		s.rewind()
	}
	next := &s.next[sizeClass(n)]
	start := *next
	for at := start; at < start+n && at < s.end; {
		used := (s.live.word(at/64) | s.durable.word(at/64)) >> (at % 64)
		if used&1 == 0 {
			at += min(int64(bits.TrailingZeros64(used)), 64-at%64)
		} else {
			at += int64(bits.TrailingZeros64(^used))
			start = at
		}
	}
	*next = start + n
	return start
}

// sizeClass is exact for ordinary pages and logarithmic above.
func sizeClass(n int64) int {
	if n <= 32 {
		return int(n)
	}
	return 32 + bits.Len64(uint64(n))
}

func (s *space) rewind() { s.next, s.freed = [64]int64{}, 0 }

func (s *space) free(block, n int64) {
	s.live.set(block, n, false)
	s.freed += n
	s.used -= n
	s.settled = min(s.settled, s.used)
}

// A unit is the run of blocks that a file system can free: 4 KiB, and one byte of a bitmap.
const unitBlocks = 8

// loose returns, for 64 blocks, those of the units that are wholly free and may take space.
func (s *space) loose(word int64) uint64 {
	return wholeUnits(s.backed.word(word)) &^ wholeUnits(s.live.word(word)|s.durable.word(word))
}

// wholeUnits sets all bits of each byte that has one set.
func wholeUnits(w uint64) uint64 {
	w |= w >> 4
	w |= w >> 2
	w |= w >> 1
	return w & 0x0101010101010101 * 0xff
}

// nextLoose returns the first run of loose units at or after from, of at most limit blocks; n is 0 if there is none.
func (s *space) nextLoose(from, limit int64) (block, n int64) {
	for at := from; at < s.end && n < limit; {
		switch w := s.loose(at/64) >> (at % 64); {
		case w&1 == 1:
			if n == 0 {
				block = at
			}
			at, n = at+unitBlocks, n+unitBlocks
		case n > 0:
			return block, n
		default:
			at += min(int64(bits.TrailingZeros64(w)), 64-at%64)
		}
	}
	return block, n
}

// needed returns the end of the last block that is not free.
func (s *space) needed() int64 {
	for i := (s.end - 1) / 64; i >= 0; i-- {
		if w := s.live.word(i) | s.durable.word(i); w != 0 {
			return i*64 + int64(bits.Len64(w))
		}
	}
	return 0
}

type bitmap []uint64

func (b bitmap) word(i int64) uint64 {
	if i < int64(len(b)) {
		return b[i]
	}
	return 0
}

func (b *bitmap) set(from, n int64, on bool) {
	for int64(len(*b))*64 < from+n {
		*b = append(*b, 0)
	}
	for n > 0 {
		width := min(n, 64-from%64)
		mask := ^uint64(0) >> (64 - width) << (from % 64)
		if on {
			(*b)[from/64] |= mask
		} else {
			(*b)[from/64] &^= mask
		}
		from, n = from+width, n-width
	}
}
