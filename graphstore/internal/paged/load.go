package paged

import (
	"bytes"
	"container/heap"
	"slices"
)

// BeginLoad makes an empty tree collect what is Set, in any order, for an external merge sort. Until EndLoad the tree
// reads as empty and must not be forked. A key that is set twice must have the same value both times.
func (t *Tree) BeginLoad() { t.bulk = &sorter{file: t.file} }

// EndLoad builds the tree. It calls check now and then, and gives up on its error.
func (t *Tree) EndLoad(check func() error) error {
	s := t.bulk
	t.bulk = nil
	s.flush()
	heap.Init(&s.runs)
	w := newLeafWriter(t, leafPageMax)
	last := ""
	for n := 0; len(s.runs) > 0; n++ {
		if n%4096 == 0 {
			if err := check(); err != nil {
				return err
			}
		}
		r := s.runs[0]
		if n == 0 || r.key != last {
			w.add("", r.key, r.value)
		}
		if last = r.key; r.next() {
			heap.Fix(&s.runs, 0)
		} else {
			heap.Pop(&s.runs)
		}
	}
	t.root = t.rootOf(w.finish())
	return nil
}

// A sorter cuts entries into sorted runs.
type sorter struct {
	file    *File
	buf     []byte
	entries []entryBounds
	runs    runHeap
}

func (s *sorter) add(key, value string) {
	start := len(s.buf)
	s.buf = append(append(s.buf, key...), value...)
	s.entries = append(s.entries, entryBounds{uint32(start), uint32(start + len(key)), uint32(len(s.buf))})
	if len(s.buf)+12*len(s.entries) >= s.file.WorkBytes() {
		s.flush()
	}
}

func (s *sorter) flush() {
	slices.SortFunc(s.entries, func(a, b entryBounds) int {
		return bytes.Compare(s.buf[a.start:a.value], s.buf[b.start:b.value])
	})
	r := &run{rest: NewQueue(s.file)}
	for _, e := range s.entries {
		r.rest.Push(s.buf[e.start:e.value])
		r.rest.Push(s.buf[e.value:e.end])
	}
	if r.next() {
		s.runs = append(s.runs, r)
	}
	s.buf, s.entries = s.buf[:0], s.entries[:0]
}

type run struct {
	key, value string
	rest       *Queue
}

func (r *run) next() (ok bool) {
	r.key, _ = r.rest.Pop()
	r.value, ok = r.rest.Pop()
	return ok
}

type runHeap []*run

func (h runHeap) Len() int           { return len(h) }
func (h runHeap) Less(i, j int) bool { return h[i].key < h[j].key }
func (h runHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *runHeap) Push(x any)        { *h = append(*h, x.(*run)) }
func (h *runHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
