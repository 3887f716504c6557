package paged

import (
	"math/bits"
	"sync/atomic"

	"graticule/internal/headroom"
)

// tablePageMax is the size of a table's pages, except for those that hold one larger row.
const tablePageMax = 16<<10 - 2

// Span is the rows of SpanSize consecutive ids: those packed into pages, overlaid by those changed since.
type Span struct {
	packed  *packed // nil until first packed
	rows    []string
	owner   *owner
	present spanBits
	changed spanBits              // ids that are in rows, in order; "" there is a deletion
	below   [SpanSize / 64]uint16 // how many of them come before each word

	wasteful bool // a page holds only a large row that was deleted or has shrunk
}

type spanBits [SpanSize / 64]uint64

func (b *spanBits) has(id uint64) bool { return b[id%SpanSize/64]&(1<<(id%64)) != 0 }
func (b *spanBits) flip(id uint64)     { b[id%SpanSize/64] ^= 1 << (id % 64) }

// rank counts the changed ids below id.
func (s *Span) rank(id uint64) int {
	word := id % SpanSize / 64
	return int(s.below[word]) + bits.OnesCount64(s.changed[word]&(1<<(id%64)-1))
}

// frees reports whether replacing the packed row of id leaves a page of its own mostly unused.
func (s *Span) frees(id uint64, row string) bool {
	size := int(s.packed.extents[s.packed.find(id)].page.size)
	return size > tablePageMax && len(row) < size/2
}

// insert adds the row of an id that has not changed yet.
func (s *Span) insert(id uint64, row string) {
	i := s.rank(id)
	if s.rows = append(s.rows, row); i < len(s.rows)-1 {
		copy(s.rows[i+1:], s.rows[i:])
		s.rows[i] = row
	}
	s.changed.flip(id)
	for word := id%SpanSize/64 + 1; word < SpanSize/64; word++ {
		s.below[word]++
	}
}

func (s *Span) copyFor(o *owner) *Span {
	if s == nil {
		return &Span{owner: o}
	}
	c := *s
	c.owner, c.rows = o, append(make([]string, 0, len(s.rows)+1), s.rows...)
	return &c
}

// Changed reports whether the row of id may differ from the packed one.
func (s *Span) Changed(id uint64) bool { return len(s.rows) > 0 && s.changed.has(id) }

// Clean reports whether all rows are packed.
func (s *Span) Clean() bool { return len(s.rows) == 0 }

// packed is the pages of a span. Versions of the span share it until it is packed again.
type packed struct {
	extents []extent
	hints   [SpanSize / hintStep]uint16 // the first extent that ends after each multiple of hintStep
	memos   atomic.Pointer[memo]
	demand  atomic.Int32
}

const hintStep = 32

// An extent is a page with the rows of slots [first, end): a 16-bit start offset for each, then the rows.
type extent struct {
	page       *page
	first, end uint16
}

func (e *extent) row(data string, slot int) string {
	at := 2 * (slot - int(e.first))
	if slot+1 == int(e.end) {
		return data[uint16At(data, at):]
	}
	return data[uint16At(data, at):uint16At(data, at+2)]
}

func newPacked(extents []extent) *packed {
	p := &packed{extents: extents}
	i := 0
	for h := range p.hints {
		for i < len(extents) && int(extents[i].end) <= h*hintStep {
			i++
		}
		p.hints[h] = uint16(i)
	}
	return p
}

// find returns the index of the extent of id, which must have a packed row.
func (p *packed) find(id uint64) int {
	i := int(p.hints[id%SpanSize/hintStep])
	for uint64(p.extents[i].end) <= id%SpanSize {
		i++
	}
	return i
}

// repack merges the changes into the pages that they fall into, and keeps the other pages.
func (s *Span) repack(f *File) *packed {
	old := []extent{{}}
	if s.packed != nil {
		old = s.packed.extents
	}
	extents := make([]extent, 0, len(old))
	var rows [SpanSize]string
	from, delta := 0, 0
	for i, e := range old {
		to, deltaEnd := SpanSize, len(s.rows)
		if i+1 < len(old) {
			to = int(old[i+1].first)
			deltaEnd = s.rank(uint64(to))
		}
		if delta == deltaEnd {
			extents, from = append(extents, e), to
			continue
		}
		data := ""
		for slot := from; slot < to; slot++ {
			if s.changed.has(uint64(slot)) {
				rows[slot] = s.rows[delta]
				delta++
			} else if s.present.has(uint64(slot)) {
				if data == "" {
					data = e.page.bytes()
				}
				rows[slot] = e.row(data, slot)
			}
		}
		extents = appendExtents(extents, f, rows[:to], from)
		clear(rows[from:to])
		from = to
	}
	return newPacked(extents)
}

// appendExtents packs rows[from:] into pages of about equal size.
func appendExtents(extents []extent, f *File, rows []string, from int) []extent {
	total := 0
	for _, row := range rows[from:] {
		total += 2 + len(row)
	}
	target := evenSize(total, tablePageMax)
	for from < len(rows) {
		if rows[from] == "" {
			from++
			continue
		}
		end, size := from+1, 2+len(rows[from])
		for end < len(rows) && size < target && size+2+len(rows[end]) <= tablePageMax {
			size += 2 + len(rows[end])
			end++
		}
		for rows[end-1] == "" {
			end, size = end-1, size-2
		}
		padding := (end - from) % 2 * 2 // rows of 32-bit words stay aligned
		headroom.MakeRoom(size)
		b := make([]byte, 2*(end-from)+padding, size+padding)
		for i, row := range rows[from:end] {
			putUint16(b, 2*i, len(b))
			b = append(b, row...)
		}
		extents = append(extents, extent{f.newPage(b, unwritten), uint16(from), uint16(end)})
		from = end
	}
	return extents
}
