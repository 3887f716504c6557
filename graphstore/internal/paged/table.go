package paged

import (
	"math/bits"
	"slices"
)

// Table maps ids to non-empty rows. Ids should be dense: the directory grows with the largest one. The zero value is
// an empty table in memory. Copy a table with Fork only.
type Table struct {
	file    *File
	owner   *owner
	root    []*directory[directory[Span]]
	len     int
	deltas  int      // bytes
	sweep   uint64   // number of the span at which trim continues
	crowded []uint64 // numbers of the spans that Settle packs
}

const (
	// SpanSize is the number of consecutive ids in a Span.
	SpanSize = 1024

	fanout        = 32
	spanDeltasMax = 64 // changed rows that a span keeps unpacked
	deltaOverhead = 24 // bytes per changed row besides its content
)

type directory[T any] struct {
	children [fanout]*T
	owner    *owner
}

func (d *directory[T]) ownedBy(o *owner) *directory[T] {
	switch {
	case d == nil:
		return &directory[T]{owner: o}
	case d.owner != o:
		return &directory[T]{children: d.children, owner: o}
	}
	return d
}

// NewTable returns an empty table whose pages belong to f.
func NewTable(f *File) Table { return Table{file: f} }

// Fork returns an independent copy in constant time.
func (t *Table) Fork() Table {
	t.owner.revoke()
	return *t
}

// Len returns the number of rows.
func (t *Table) Len() int { return t.len }

// Limit returns a number above every id.
func (t *Table) Limit() uint64 { return uint64(len(t.root)) * fanout * fanout * SpanSize }

// Span returns the span of an id, or nil if it has no rows. It is valid until the table changes.
func (t *Table) Span(id uint64) *Span {
	if top := id / (SpanSize * fanout * fanout); top < uint64(len(t.root)) && t.root[top] != nil {
		if d := t.root[top].children[id/(SpanSize*fanout)%fanout]; d != nil {
			return d.children[id/SpanSize%fanout]
		}
	}
	return nil
}

// Has reports whether there is a row. It loads no page.
func (t *Table) Has(id uint64) bool {
	s := t.Span(id)
	return s != nil && s.present.has(id)
}

// Get returns a row, or "".
func (t *Table) Get(id uint64) string {
	s := t.Span(id)
	switch {
	case s == nil || !s.present.has(id):
		return ""
	case s.Changed(id):
		return s.rows[s.rank(id)]
	}
	e := &s.packed.extents[s.packed.find(id)]
	return e.row(e.page.bytes(), int(id%SpanSize))
}

// nextSpan returns the first span whose number is at least n, or nil.
func (t *Table) nextSpan(n uint64) (uint64, *Span) {
	for n/(fanout*fanout) < uint64(len(t.root)) {
		top := t.root[n/(fanout*fanout)]
		if top == nil {
			n += fanout*fanout - n%(fanout*fanout)
		} else if d := top.children[n/fanout%fanout]; d == nil {
			n += fanout - n%fanout
		} else if s := d.children[n%fanout]; s == nil {
			n++
		} else {
			return n, s
		}
	}
	return 0, nil
}

// Next returns the first id at or after from. It loads no page.
func (t *Table) Next(from uint64) (id uint64, ok bool) {
	var one [1]uint64
	n := IDs(t, &from, one[:])
	return one[0], n == 1
}

// IDs fills buf with the ids from *at on, moves *at past them and returns their number. It loads no page.
func IDs[ID ~uint64](t *Table, at *uint64, buf []ID) int {
	n := 0
	for n < len(buf) {
		number, s := t.nextSpan(*at / SpanSize)
		if s == nil {
			break
		}
		for *at = max(*at, number*SpanSize); *at/SpanSize == number && n < len(buf); {
			n += Members(s.present[*at%SpanSize/64], at, buf[n:])
		}
	}
	return n
}

// Members fills buf from word, the bitmap of the 64 ids around *at, and moves *at to the first id left out.
func Members[ID ~uint64](word uint64, at *uint64, buf []ID) int {
	first, n := *at&^63, 0
	for word &= ^uint64(0) << (*at % 64); word != 0; word &= word - 1 {
		id := first + uint64(bits.TrailingZeros64(word))
		if n == len(buf) {
			*at = id
			return n
		}
		buf[n] = ID(id)
		n++
	}
	*at = first + 64
	return n
}

// slot returns the directory entry of a span, for changing it.
func (t *Table) slot(number uint64) **Span {
	if !t.owner.valid() {
		t.owner, t.root, t.crowded = &owner{}, slices.Clone(t.root), slices.Clip(t.crowded)
	}
	i := int(number / (fanout * fanout))
	if i >= len(t.root) {
		t.root = append(t.root, make([]*directory[directory[Span]], i+1-len(t.root))...)
	}
	t.root[i] = t.root[i].ownedBy(t.owner)
	d := &t.root[i].children[number/fanout%fanout]
	*d = (*d).ownedBy(t.owner)
	return &(*d).children[number%fanout]
}

// Set stores a row; "" deletes it. The table keeps the string.
func (t *Table) Set(id uint64, row string) {
	s := t.Span(id)
	had := s != nil && s.present.has(id)
	if !had && row == "" {
		return
	}
	if s == nil || s.owner != t.owner || !t.owner.valid() {
		slot := t.slot(id / SpanSize)
		s = s.copyFor(t.owner)
		*slot = s
	}
	if s.changed.has(id) {
		i := s.rank(id)
		t.deltas += len(row) - len(s.rows[i])
		s.rows[i] = row
	} else {
		t.deltas += len(row) + deltaOverhead
		s.wasteful = s.wasteful || had && s.frees(id, row)
		if s.insert(id, row); len(s.rows) == spanDeltasMax || s.wasteful {
			t.crowded = append(t.crowded, id/SpanSize)
		}
	}
	switch {
	case !had:
		s.present.flip(id)
		t.len++
	case row == "":
		s.present.flip(id)
		if t.len--; s.present == (spanBits{}) {
			t.pack(id/SpanSize, s)
		}
	}
	// Twice Settle's allowance, so that a small fork that is thrown away packs nothing.
	if limit := 2 * t.file.deltaMax(); t.deltas > limit {
		t.trim(limit)
	}
}

// Settle packs the spans that have many changes, or a large row that is gone. Call it on a version that will be forked often.
func (t *Table) Settle() {
	for _, number := range t.crowded {
		if s := t.Span(number * SpanSize); s != nil && (len(s.rows) >= spanDeltasMax || s.wasteful) {
			t.pack(number, s)
		}
	}
	t.crowded = nil
	t.trim(t.file.deltaMax())
}

// trim packs spans in turn until the deltas fit into limit.
func (t *Table) trim(limit int) {
	for t.deltas > limit {
		number, s := t.nextSpan(t.sweep)
		if s == nil {
			t.sweep = 0
			continue
		}
		if t.sweep = number + 1; len(s.rows) > 0 {
			t.pack(number, s)
		}
	}
}

func (t *Table) pack(number uint64, s *Span) {
	var next *Span
	slot := t.slot(number)
	if s.present != (spanBits{}) {
		next = &Span{owner: t.owner, present: s.present, packed: s.repack(t.file)}
	}
	*slot = next
	for _, row := range s.rows {
		t.deltas -= len(row) + deltaOverhead
	}
}
