package paged

// A memo is something computed from the packed rows of a span, such as a column of one field. It counts against the
// cache and is discarded on eviction.
type memo struct {
	key  uint32
	page *page
	next *memo
}

// Memo returns what SetMemo stored under key, or "". It says nothing about rows that are Changed.
func (s *Span) Memo(key uint32) string {
	if s.packed == nil {
		return ""
	}
	for m := s.packed.memos.Load(); m != nil; m = m.next {
		if m.key == key {
			return m.page.bytes()
		}
	}
	return ""
}

// WorthMemo records n reads that found no memo, and reports whether such reads have now cost about as much as
// computing one. If so, EachPacked and SetMemo may be called.
func (s *Span) WorthMemo(n int) bool {
	if s.packed == nil || len(s.rows) > SpanSize/2 {
		return false
	}
	if n < SpanSize/4 && s.packed.demand.Add(int32(n)) < SpanSize {
		return false
	}
	s.packed.demand.Store(0)
	return true
}

// EachPacked visits the packed rows, including those changed since.
func (s *Span) EachPacked(visit func(slot int, row string)) {
	for _, e := range s.packed.extents {
		data := e.page.bytes()
		for slot := int(e.first); slot < int(e.end); slot++ {
			if row := e.row(data, slot); row != "" {
				visit(slot, row)
			}
		}
	}
}

// SetMemo takes ownership of b. Readers may call it concurrently; a memo that loses the race is computed again.
func (s *Span) SetMemo(f *File, key uint32, b []byte) {
	memos := &memo{key: key, page: f.newPage(b, disposable)}
	for m := s.packed.memos.Load(); m != nil; m = m.next {
		if m.key != key && m.page.data.Load() != nil {
			memos.next = &memo{m.key, m.page, memos.next}
		}
	}
	s.packed.memos.Store(memos)
}
