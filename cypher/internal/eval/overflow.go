package eval

import (
	"errors"
	"hash/maphash"

	"graticule/graph"
	"graticule/internal/spill"
)

// Operators that keep rows write them to temporary files when there is no memory
// left. Sorting writes sorted runs and merges them. What looks rows up by a key
// (grouping, DISTINCT) keeps its table and puts off rows whose key is not in it:
// they are parted by hashes of their keys, and each part is treated alone, with
// a new table. A record of a row put off begins with the row's place among those
// that came, so that results come in the order they would have without.

const (
	Partitions = 16 // of the rows put off
	levelsMax  = 6  // of partitions of partitions
	spillLeast = 64 << 10
)

// Outgrown tells whether an operator that holds so many bytes shall go on in
// files: before it takes what others need.
func (r *Run) Outgrown(held int64) bool {
	return r.Disk != nil && held > r.Share
}

// Spills tells whether an operator that holds so many bytes can go on in files after err.
func (r *Run) Spills(err error, held int64) bool {
	return r.Disk != nil && errors.Is(err, errMemory) && held >= min(spillLeast, r.Share)
}

// Full words an error of the disk as one of memory.
func (r *Run) Full(err error) error {
	if errors.Is(err, spill.ErrFull) {
		return OutOfMemory(0, r.Disk.Max, r.Disk.Used(), "The space for temporary files")
	}
	return err
}

// Overflow holds the rows that an operator put off.
type Overflow struct {
	r     *Run
	level int
	seed  maphash.Seed
	files [Partitions]*spill.File
}

func NewOverflow(r *Run, level int) *Overflow {
	return &Overflow{r: r, level: level, seed: maphash.MakeSeed()}
}

// Put puts off a record, which begins with its place, by its key.
func (o *Overflow) Put(key []byte, record []graph.Value) error {
	if o.level >= levelsMax {
		return OutOfMemory(0, o.r.LimitBytes, o.r.Memory.Used(), "Rows with many different keys were parted too often;")
	}
	at := maphash.Bytes(o.seed, key) % Partitions
	if o.files[at] == nil {
		f, err := o.r.Create()
		if err != nil {
			return err
		}
		o.files[at] = f
	}
	if err := o.files[at].Append(record); err != nil {
		return o.r.Full(err)
	}
	return o.r.Alive()
}

// Create makes a file that is closed at the latest when the run ends.
func (r *Run) Create() (*spill.File, error) {
	f, err := r.Disk.Create()
	if err == nil {
		r.files = append(r.files, f)
	}
	return f, err
}

// CloseFiles removes all files of the run.
func (r *Run) CloseFiles() {
	for _, f := range r.files {
		f.Close()
	}
	r.files = nil
}

// Drain treats the parts one after the other: treat takes the records of one and
// gives those that come of it in the order of their places. All of them go to
// emit in that order.
func (o *Overflow) Drain(treat func(next func() ([]graph.Value, error), give func([]graph.Value) error) error, emit func([]graph.Value) error) error {
	var done []*spill.File
	for i, f := range o.files {
		if f == nil {
			continue
		}
		rows, err := f.Reader()
		if err != nil {
			return err
		}
		out, err := o.r.Create()
		if err != nil {
			return err
		}
		if err := treat(rows.Next, func(record []graph.Value) error { return o.r.Full(out.Append(record)) }); err != nil {
			return err
		}
		f.Close()
		o.files[i] = nil
		done = append(done, out)
	}
	return o.r.Disk.Merge(done, ByPlace, emit)
}

func ByPlace(a, b []graph.Value) int {
	switch x, y := a[0].AsInt(), b[0].AsInt(); {
	case x < y:
		return -1
	case x > y:
		return 1
	}
	return 0
}

// Dedup finds the first of records with equal keys.
type Dedup struct {
	R     *Run
	level int
	Set   DistinctSet
	Key   []byte
	held  int64
	late  *Overflow
}

// count counts bytes that a set takes. It gives false when there is no memory for
// them: then values are put off from now on.
func (d *Dedup) count(bytes int64) (bool, error) {
	err := d.R.Grow(bytes)
	switch {
	case err == nil:
		if d.held += bytes; !d.R.Outgrown(d.held) {
			return true, nil
		}
	case !d.R.Spills(err, d.held):
		return false, err
	}
	d.late = NewOverflow(d.R, d.level)
	return false, nil
}

// Value tells whether v is new to set, which may be one of several: prefix says
// of which. What cannot be told yet is put off with the record that late gives.
func (d *Dedup) Value(set *DistinctSet, v graph.Value, prefix func(dst []byte) []byte, late func() []graph.Value) (fresh bool, err error) {
	if d.late == nil {
		if n := set.growth(v); n > roomAsked { // asked before it is made
			if ok, err := d.count(n); err != nil {
				return false, err
			} else if ok {
				d.R.Shrink(n)
				d.held -= n
			}
		}
	}
	if d.late == nil {
		fresh, bytes := set.add(v, &d.Key)
		if bytes > 0 {
			_, err = d.count(bytes)
		}
		return fresh, err
	}
	if set.has(v, &d.Key) {
		return false, nil
	}
	d.Key = d.Key[:0]
	if prefix != nil {
		d.Key = prefix(d.Key)
	}
	d.Key = graph.AppendKey(d.Key, v)
	return false, d.late.Put(d.Key, late())
}

// Keyed is value for the key of several values.
func (d *Dedup) Keyed(key []byte, late func() []graph.Value) (fresh bool, err error) {
	if d.late == nil {
		fresh, bytes := d.Set.addKey(key)
		if bytes > 0 {
			_, err = d.count(bytes)
		}
		return fresh, err
	}
	if _, ok := d.Set.others[string(key)]; ok {
		return false, nil
	}
	return false, d.late.Put(key, late())
}

// close gives the memory back.
func (d *Dedup) close() {
	d.R.Shrink(d.held)
	d.Set, d.held = DistinctSet{}, 0
}

// Drain gives the records put off whose keys are new, in the order of their
// places; key makes the key of a record.
func (d *Dedup) Drain(key func(dst []byte, record []graph.Value) []byte, emit func([]graph.Value) error) error {
	d.close()
	if d.late == nil {
		return nil
	}
	return d.late.Drain(func(next func() ([]graph.Value, error), give func([]graph.Value) error) error {
		inner := Dedup{R: d.R, level: d.level + 1}
		var buf []byte
		for {
			record, err := next()
			if err != nil {
				return err
			}
			if record == nil {
				return inner.Drain(key, give)
			}
			buf = key(buf[:0], record)
			fresh, err := inner.Keyed(buf, func() []graph.Value { return record })
			if err != nil {
				return err
			}
			if fresh {
				if err := give(record); err != nil {
					return err
				}
			}
		}
	}, emit)
}

// RowBuffer keeps frames in the order they came.
type RowBuffer struct {
	R    *Run
	rows []Frame
	held int64
	file *spill.File // what does not fit
}

func (b *RowBuffer) Add(f Frame) error {
	if b.file == nil {
		var before Frame
		if len(b.rows) > 0 {
			before = b.rows[len(b.rows)-1]
		}
		n := FrameSize(f, before)
		err := b.R.Grow(n)
		if err == nil {
			b.held += n
			if b.rows = append(b.rows, append(Frame(nil), f...)); !b.R.Outgrown(b.held) {
				return nil
			}
			b.file, err = b.R.Create()
			return err
		}
		if !b.R.Spills(err, b.held) {
			return err
		}
		if b.file, err = b.R.Create(); err != nil {
			return err
		}
	}
	if err := b.file.Append(f); err != nil {
		return b.R.Full(err)
	}
	return b.R.Alive()
}

// Each hands all rows on, as often as it is called. The frames may be changed
// when there is no second time.
func (b *RowBuffer) Each(push func(Frame) error) error {
	for _, f := range b.rows {
		if err := push(f); err != nil {
			return err
		}
	}
	if b.file == nil {
		return nil
	}
	rows, err := b.file.Reader()
	if err != nil {
		return err
	}
	var f Frame
	for {
		record, err := rows.Next()
		if err != nil || record == nil {
			return err
		}
		f = append(f[:0], record...)
		if err := push(f); err != nil {
			return err
		}
	}
}

// Close gives all rows up.
func (b *RowBuffer) Close() {
	b.R.Shrink(b.held)
	b.rows, b.held = nil, 0
	if b.file != nil {
		b.file.Close()
		b.file = nil
	}
}
