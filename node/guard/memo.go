package guard

import (
	"math"
	"math/bits"
	"sync/atomic"
)

// memo holds what was decided about the elements of one state of the graph. Transactions of a user on the
// same snapshot share one; a statement that has written has its own.
type memo struct {
	tables []tablePointer
	size   *memoSize
}

type tablePointer = atomic.Pointer[table]

// memoSize is common to a memo and those that it is carried over to, as they share pages. Races make it approximate.
type memoSize struct{ verdicts, blocks atomic.Int64 }

// verdict is two bits of a table.
type verdict uint32

const (
	undecided verdict = iota
	hidden
	visible

	verdictMask = 3
)

// A table is a radix tree over ids below 2^32; others are decided each time. It is safe for concurrent use.
type (
	table     [fanout]atomic.Pointer[directory]
	directory [fanout]atomic.Pointer[page]
	page      [pageIDs / wordIDs]uint32 // accessed atomically
)

const (
	fanout  = 512
	pageIDs = 1 << 14
	wordIDs = 16
	idsMax  = fanout * fanout * pageIDs

	blockSize = 4 << 10 // bytes of a table, a directory or a page
)

// loadOrMake counts what it makes in made.
func loadOrMake[T any](p *atomic.Pointer[T], made *int64) *T {
	if p.Load() == nil && p.CompareAndSwap(nil, new(T)) {
		*made++
	}
	return p.Load()
}

// emptyPage stands for the pages that do not exist. Nothing is written to it.
var emptyPage page

func (t *table) pageOf(id uint64) *page {
	if t != nil && id < idsMax {
		if d := t[id/(fanout*pageIDs)].Load(); d != nil {
			if p := d[id/pageIDs%fanout].Load(); p != nil {
				return p
			}
		}
	}
	return &emptyPage
}

func shift(id uint64) uint64 { return id % wordIDs * 2 }

func (p *page) get(id uint64) verdict {
	return verdict(atomic.LoadUint32(&p[id%pageIDs/wordIDs])>>shift(id)) & verdictMask
}

func (t *table) get(id uint64) verdict { return t.pageOf(id).get(id) }

func (t *table) forget(id uint64) {
	if p := t.pageOf(id); p != &emptyPage {
		atomic.AndUint32(&p[id%pageIDs/wordIDs], ^(verdictMask << shift(id)))
	}
}

// without returns a table for a state in which the ascending ids have changed. It shares the pages that have none of
// them with t, because whatever either writes there is true of both.
func without[ID ~uint64](t *table, ids []ID, size *memoSize) *table {
	if len(ids) == 0 {
		return t
	}
	next := (*table)(copyPointers((*[fanout]atomic.Pointer[directory])(t)))
	var d *directory
	var forgotten int64
	for i, id := range ids {
		top, number := uint64(id)/(fanout*pageIDs), uint64(id)/pageIDs
		if uint64(id) >= idsMax || next[top].Load() == nil {
			continue
		}
		if i == 0 || uint64(ids[i-1])/(fanout*pageIDs) != top {
			d = (*directory)(copyPointers((*[fanout]atomic.Pointer[page])(next[top].Load())))
			next[top].Store(d)
		}
		p := d[number%fanout].Load()
		if p == nil {
			continue
		}
		if i == 0 || uint64(ids[i-1])/pageIDs != number {
			p = p.clone()
			d[number%fanout].Store(p)
		}
		if p.get(uint64(id)) != undecided {
			p[uint64(id)%pageIDs/wordIDs] &^= verdictMask << shift(uint64(id))
			forgotten++
		}
	}
	size.verdicts.Add(-forgotten)
	return next
}

func copyPointers[T any](from *[fanout]atomic.Pointer[T]) *[fanout]atomic.Pointer[T] {
	to := new([fanout]atomic.Pointer[T])
	for i := range from {
		if p := from[i].Load(); p != nil {
			to[i].Store(p)
		}
	}
	return to
}

func (p *page) clone() *page {
	c := new(page)
	for i := range p {
		c[i] = atomic.LoadUint32(&p[i])
	}
	return c
}

// knownVisible reports whether all ids have the verdict visible.
func knownVisible[ID ~uint64](t *table, ids []ID) bool {
	number, p := uint64(math.MaxUint64), &emptyPage
	for _, id := range ids {
		if uint64(id)/pageIDs != number {
			number, p = uint64(id)/pageIDs, t.pageOf(uint64(id))
		}
		if p.get(uint64(id)) != visible {
			return false
		}
	}
	return true
}

// keepVisible moves the visible ids to the front, up to the first without a verdict. It returns how many they are, and
// the place of that one.
func keepVisible[ID ~uint64](t *table, ids []ID) (kept, known int) {
	number, p := uint64(math.MaxUint64), &emptyPage
	for i, id := range ids {
		if uint64(id)/pageIDs != number {
			number, p = uint64(id)/pageIDs, t.pageOf(uint64(id))
		}
		v := p.get(uint64(id))
		if v == undecided {
			return kept, i
		}
		ids[kept] = id
		kept += int(v - hidden)
	}
	return kept, len(ids)
}

// countVisible counts the ids with the verdict visible, unless one of them has none.
func countVisible[ID ~uint64](t *table, ids []ID) (n int64, known bool) {
	for _, id := range ids {
		v := t.get(uint64(id))
		if v == undecided {
			return 0, false
		}
		n += int64(v - hidden)
	}
	return n, true
}

// record stores verdicts, with one write for each run of ids that share a word.
func record[ID ~uint64](r *reader, t *table, ids []ID, seen []bool) {
	if t == nil {
		return
	}
	var verdicts, blocks int64
	for i := 0; i < len(ids); {
		first, word := uint64(ids[i]), uint32(0)
		for ; i < len(ids) && uint64(ids[i])/wordIDs == first/wordIDs; i++ {
			v := hidden
			if seen[i] {
				v = visible
			}
			word |= uint32(v) << shift(uint64(ids[i]))
		}
		if first < idsMax {
			d := loadOrMake(&t[first/(fanout*pageIDs)], &blocks)
			p := loadOrMake(&d[first/pageIDs%fanout], &blocks)
			at := &p[first%pageIDs/wordIDs]
			verdicts += int64(bits.OnesCount32(word &^ atomic.LoadUint32(at)))
			atomic.OrUint32(at, word)
		}
	}
	r.memo.size.verdicts.Add(verdicts)
	r.grow(blocks)
}

// recall unmarks the ids that are known to be hidden, and appends the marked ones without a verdict, and their places.
func recall[ID ~uint64](t *table, ids []ID, marks []bool, open []ID, places []int32) ([]ID, []int32) {
	number, p := uint64(math.MaxUint64), &emptyPage
	for i, id := range ids {
		if !marks[i] {
			continue
		}
		if uint64(id)/pageIDs != number {
			number, p = uint64(id)/pageIDs, t.pageOf(uint64(id))
		}
		v := p.get(uint64(id))
		if marks[i] = v != hidden; v == undecided {
			open, places = append(open, id), append(places, int32(i))
		}
	}
	return open, places
}
