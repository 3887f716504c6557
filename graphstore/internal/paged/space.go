package paged

import "math/bits"

// blockSize is the unit of allocation in a file.
const blockSize = 512

func blocksOf(size uint32) int64 { return (int64(size) + blockSize - 1) / blockSize }

// space tracks the blocks of a file. A block is free when no reachable page has it and a restart would not need it.
type space struct {
	live    bitmap
	durable bitmap // blocks of the manifest on disk
	end     int64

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
