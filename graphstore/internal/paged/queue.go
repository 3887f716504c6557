package paged

import "encoding/binary"

// Queue holds the temporary records of a bulk operation, first in, first out. They reach the disk only if the cache
// has no room for them.
type Queue struct {
	file  *File
	head  string
	pages []*page
	tail  []byte
}

const queuePageSize = 16 << 10

// NewQueue returns an empty queue whose pages belong to f.
func NewQueue(f *File) *Queue { return &Queue{file: f} }

// Push appends a copy of a record.
func (q *Queue) Push(record []byte) {
	if len(q.tail) > 0 && len(q.tail)+len(record)+binary.MaxVarintLen32 > queuePageSize {
		q.pages = append(q.pages, q.file.newPage(q.tail, unwritten))
		q.tail = make([]byte, 0, queuePageSize)
	}
	q.tail = append(binary.AppendUvarint(q.tail, uint64(len(record))), record...)
}

// Pop removes the oldest record.
func (q *Queue) Pop() (record string, ok bool) {
	switch {
	case q.head != "":
	case len(q.pages) > 0:
		q.head = q.pages[0].bytes()
		q.pages[0], q.pages = nil, q.pages[1:]
	case len(q.tail) > 0:
		q.head, q.tail = String(q.tail), nil
	default:
		return "", false
	}
	size, at := Uvarint(q.head, 0)
	record, q.head = q.head[at:at+int(size)], q.head[at+int(size):]
	return record, true
}
