package paged

import (
	"runtime"
	"unsafe"
)

// PrefetchMax is how many rows Prefetch takes at once.
const PrefetchMax = 32

// Prefetch brings the start of some rows into the processor's cache. A row at random costs two dependent cache misses;
// taken in stages, those of different rows overlap. It loads no page.
func Prefetch[ID ~uint64](t *Table, ids []ID) {
	var data [PrefetchMax]string
	var offsets [PrefetchMax]int
	n := 0
	for _, id := range ids[:min(len(ids), PrefetchMax)] {
		s := t.Span(uint64(id))
		if s == nil || !s.present.has(uint64(id)) || s.Changed(uint64(id)) {
			continue
		}
		e := &s.packed.extents[s.packed.find(uint64(id))]
		if p := e.page.data.Load(); p != nil {
			data[n], offsets[n] = unsafe.String(p, e.page.size), 2*(int(id%SpanSize)-int(e.first))
			n++
		}
	}
	for i := range n {
		offsets[i] = uint16At(data[i], offsets[i])
	}
	const line = 64
	var sum byte
	for i, d := range data[:n] {
		sum += d[offsets[i]] + d[min(offsets[i]+line, len(d)-1)] + d[min(offsets[i]+2*line, len(d)-1)]
	}
	runtime.KeepAlive(sum)
}
