package paged

// Gather appends the rows of ids to rows, in a table whose rows all have the same size and no gaps between their ids.
// It is Get for ids at random: it finds all pages before it loads any, and computes where a row lies in its page.
func Gather(t *Table, size int, ids []uint32, rows []string) []string {
	var extents [PrefetchMax]*extent
	for len(ids) > 0 {
		some, first := ids[:min(len(ids), PrefetchMax)], len(rows)
		for i, id := range some {
			extents[i] = nil
			if s, id := t.Span(uint64(id)), uint64(id); s.Changed(id) {
				rows = append(rows, s.rows[s.rank(id)])
			} else {
				extents[i], rows = &s.packed.extents[s.packed.find(id)], append(rows, "")
			}
		}
		for i, e := range extents[:len(some)] {
			if e != nil {
				data := e.page.bytes()
				rows[first+i] = data[len(data)-(int(e.end)-int(some[i]%SpanSize))*size:][:size]
			}
		}
		ids = ids[len(some):]
	}
	return rows
}
