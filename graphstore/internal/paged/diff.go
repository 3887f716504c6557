package paged

import (
	"iter"
	"math/bits"
)

// Diff yields in order the ids whose rows differ between two versions of a table. It skips what the versions share, so
// it takes time in proportion to the changes between them.
func (t *Table) Diff(other *Table) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for top := range max(len(t.root), len(other.root)) {
			a, b := t.top(top), other.top(top)
			for i := 0; i < fanout && a != b; i++ {
				x, y := a.child(i), b.child(i)
				for j := 0; j < fanout && x != y; j++ {
					first := uint64((top*fanout+i)*fanout+j) * SpanSize
					if x.child(j) != y.child(j) && !t.diffSpan(other, first, yield) {
						return
					}
				}
			}
		}
	}
}

func (t *Table) top(i int) *directory[directory[Span]] {
	if i >= len(t.root) {
		return nil
	}
	return t.root[i]
}

func (d *directory[T]) child(i int) *T {
	if d == nil {
		return nil
	}
	return d.children[i]
}

// noSpan stands for a span without rows.
var noSpan Span

func (t *Table) diffSpan(other *Table, first uint64, yield func(uint64) bool) bool {
	a, b := t.Span(first), other.Span(first)
	if a == nil {
		a = &noSpan
	}
	if b == nil {
		b = &noSpan
	}
	for i := range a.present {
		candidates, inBoth := a.present[i]|b.present[i], a.present[i]&b.present[i]
		if a.packed == b.packed {
			candidates &= a.changed[i] | b.changed[i]
		}
		for ; candidates != 0; candidates &= candidates - 1 {
			bit := bits.TrailingZeros64(candidates)
			id := first + uint64(64*i+bit)
			if (inBoth>>bit&1 == 0 || t.Get(id) != other.Get(id)) && !yield(id) {
				return false
			}
		}
	}
	return true
}
