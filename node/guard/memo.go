package guard

import (
	"math"
	"sync"
	"sync/atomic"
	"weak"
)

// memo holds what was decided about the elements of one state of the graph. Read-only transactions of a user on the
// same snapshot share one; a statement that may write has its own.
type memo struct {
	snapshot any // nil if it is not shared
	tables   []atomic.Pointer[table]
	totals   sync.Map // counts and statistics over all that is seen; only if it is shared
}

// memoOf returns the memo of a snapshot. Without create it returns nil rather than make one.
func (p *policy) memoOf(snapshot any, create bool) *memo {
	if snapshot != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		if m := p.latest.Value(); m != nil && m.snapshot == snapshot {
			return m
		}
	}
	if !create {
		return nil
	}
	m := &memo{snapshot: snapshot, tables: make([]atomic.Pointer[table], p.tables)}
	if snapshot != nil {
		p.latest = weak.Make(m)
	}
	return m
}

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
	page      [pageIDs / wordIDs]atomic.Uint32
)

const (
	fanout  = 512
	pageIDs = 1 << 14
	wordIDs = 16
)

func loadOrMake[T any](p *atomic.Pointer[T]) *T {
	if p.Load() == nil {
		p.CompareAndSwap(nil, new(T))
	}
	return p.Load()
}

// emptyPage stands for the pages that do not exist. Nothing is written to it.
var emptyPage page

func (t *table) pageOf(id uint64) *page {
	if t != nil && id < fanout*fanout*pageIDs {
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
	return verdict(p[id%pageIDs/wordIDs].Load()>>shift(id)) & verdictMask
}

func (t *table) get(id uint64) verdict { return t.pageOf(id).get(id) }

func (t *table) forget(id uint64) {
	if p := t.pageOf(id); p != &emptyPage {
		p[id%pageIDs/wordIDs].And(^(verdictMask << shift(id)))
	}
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

// record stores verdicts, with one write for each run of ids that share a word.
func record[ID ~uint64](t *table, ids []ID, seen []bool) {
	for i := 0; t != nil && i < len(ids); {
		first, bits := uint64(ids[i]), uint32(0)
		for ; i < len(ids) && uint64(ids[i])/wordIDs == first/wordIDs; i++ {
			v := hidden
			if seen[i] {
				v = visible
			}
			bits |= uint32(v) << shift(uint64(ids[i]))
		}
		if first < fanout*fanout*pageIDs {
			d := loadOrMake(&t[first/(fanout*pageIDs)])
			loadOrMake(&d[first/pageIDs%fanout])[first%pageIDs/wordIDs].Or(bits)
		}
	}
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
