package txn

import (
	"errors"
	"slices"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/internal/spill"
	"graticule/status"
)

// bufferedBytes is how much of an update's result waits in memory for its commit; the rest waits in a temporary file.
const bufferedBytes = 8 << 20

// ErrLargeReply ends a forwarded statement before its commit, so that its own server runs it.
var ErrLargeReply = errors.New("the result does not fit into one message")

// rowBuffer holds the rows of an update.
type rowBuffer struct {
	total  int64
	rows   [][]graph.Value
	memory exec.Account // of rows, which outlive the transaction

	file    *spill.File // the rows after those; nil if there are none
	reader  *spill.Reader
	fetched int64 // from file
}

// bufferRows runs a statement to its end. After an error the buffer is empty.
func bufferRows(scope *Scope, fetch func(limit int64, emit func([]graph.Value) error) (bool, error)) (*rowBuffer, error) {
	b := &rowBuffer{memory: exec.Account{Pool: scope.Memory.Pool, Limit: scope.Memory.Limit}}
	bytes := int64(0)
	_, err := fetch(-1, func(row []graph.Value) (err error) {
		b.total++
		if b.file == nil {
			size := exec.SizeOf(row)
			if bytes += size; bytes <= bufferedBytes && b.memory.Take(size) == nil {
				b.rows = append(b.rows, slices.Clone(row))
				return nil
			}
			if scope.SingleReply {
				return ErrLargeReply
			}
			if b.file, err = scope.Disk.Create(); err != nil {
				return err
			}
		}
		return b.file.Append(row)
	})
	if err == nil && b.file != nil { // flushes, so that a full disk fails the statement before its commit
		b.reader, err = b.file.Reader()
	}
	if errors.Is(err, spill.ErrFull) {
		err = status.New(status.MemoryPoolOutOfMemory, "51N72",
			"The rows of the update need more space than graticule.temporary_files.max allows.")
	}
	if err != nil {
		b.drop()
	}
	return b, err
}

// left counts the rows that were not fetched.
func (b *rowBuffer) left() int64 {
	if b.file == nil {
		return int64(len(b.rows))
	}
	return int64(len(b.rows)) + b.file.Count() - b.fetched
}

// peek visits those rows without fetching them.
func (b *rowBuffer) peek(visit func([]graph.Value)) error {
	for _, row := range b.rows {
		visit(row)
	}
	if b.file == nil {
		return nil
	}
	reader, err := b.file.Reader()
	for i := int64(0); err == nil && i < b.file.Count(); i++ {
		var row []graph.Value
		if row, err = reader.Next(); err == nil && i >= b.fetched {
			visit(slices.Clone(row))
		}
	}
	return err
}

// fetch is Result.Fetch.
func (b *rowBuffer) fetch(limit int64, emit func([]graph.Value) error) (more bool, err error) {
	for n := int64(0); (limit < 0 || n < limit) && b.left() > 0 && err == nil; n++ {
		var row []graph.Value
		if len(b.rows) > 0 {
			row, b.rows = b.rows[0], b.rows[1:]
		} else {
			row, err = b.reader.Next()
			b.fetched++
		}
		if err == nil {
			err = emit(row)
		}
	}
	if b.left() == 0 {
		b.drop()
	}
	return err == nil && b.left() > 0, err
}

// drop gives the rows up. b may be nil.
func (b *rowBuffer) drop() {
	if b == nil {
		return
	}
	if b.file != nil {
		b.file.Close()
	}
	b.rows, b.file, b.reader = nil, nil, nil
	b.memory.Close()
}
