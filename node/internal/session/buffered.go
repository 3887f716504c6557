package session

import (
	"errors"
	"slices"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/internal/spill"
	"graticule/status"
)

// bufferedBytes is how much of an update's result waits in memory for its commit; the rest waits in a temporary file.
const bufferedBytes = 8 << 20

// errLargeReply ends a forwarded statement before its commit, so that its own server runs it.
var errLargeReply = errors.New("the result does not fit into one message")

// bufferedResult is the outcome of an update.
type bufferedResult struct {
	rows    [][]graph.Value
	summary bolt.Summary
	memory  exec.Account // of rows

	file    *spill.File // the rows after those; nil if there are none
	reader  *spill.Reader
	fetched int64 // from file
}

// buffer carries a statement out and keeps its rows.
func (t *tx) buffer(cur *cypher.Cursor) (*bufferedResult, error) {
	r := &bufferedResult{memory: exec.Account{Pool: t.memory.Pool, Limit: t.memory.Limit}}
	total := int64(0)
	_, err := cur.Fetch(-1, func(row []graph.Value) (err error) {
		if r.file == nil {
			size := exec.SizeOf(row)
			if total += size; total <= bufferedBytes && r.memory.Take(size) == nil {
				r.rows = append(r.rows, slices.Clone(row))
				return nil
			}
			if t.s.oneReply {
				return errLargeReply
			}
			if r.file, err = t.n.Disk.Create(); err != nil {
				return err
			}
		}
		return r.file.Append(row)
	})
	if err == nil && r.file != nil { // flushes, so that a full disk fails the statement before its commit
		r.reader, err = r.file.Reader()
	}
	if errors.Is(err, spill.ErrFull) {
		err = status.New(status.MemoryPoolOutOfMemory, "51N72",
			"The rows of the update need more space than graticule.temporary_files.max allows.")
	}
	return r, err
}

// left counts the rows that were not fetched.
func (r *bufferedResult) left() int64 {
	if r.file == nil {
		return int64(len(r.rows))
	}
	return int64(len(r.rows)) + r.file.Count() - r.fetched
}

// peek gives those rows without fetching them.
func (r *bufferedResult) peek(each func([]graph.Value)) error {
	for _, row := range r.rows {
		each(row)
	}
	if r.file == nil {
		return nil
	}
	reader, err := r.file.Reader()
	for i := int64(0); err == nil && i < r.file.Count(); i++ {
		var row []graph.Value
		if row, err = reader.Next(); err == nil && i >= r.fetched {
			each(slices.Clone(row))
		}
	}
	return err
}

// drop gives the rows up.
func (r *bufferedResult) drop() {
	if r.file != nil {
		r.file.Close()
	}
	r.rows, r.file, r.reader = nil, nil, nil
	r.memory.Close()
}

// Fetch hands at most limit rows on (limit < 0: all) and tells whether there are more.
func (r *bufferedResult) Fetch(limit int64, emit func([]graph.Value) error) (more bool, err error) {
	for n := int64(0); (limit < 0 || n < limit) && r.left() > 0 && err == nil; n++ {
		var row []graph.Value
		if len(r.rows) > 0 {
			row, r.rows = r.rows[0], r.rows[1:]
		} else {
			row, err = r.reader.Next()
			r.fetched++
		}
		if err == nil {
			err = emit(row)
		}
	}
	if r.left() == 0 {
		r.drop()
	}
	return err == nil && r.left() > 0, err
}
