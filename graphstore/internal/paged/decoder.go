package paged

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"math/bits"
)

// ErrManifest means that a manifest is damaged or refers to pages past the end of its file.
var ErrManifest = errors.New("the page manifest is damaged or does not match its file")

// Decoder reads what an Encoder wrote, in the same order. After an error it returns zeros.
type Decoder struct {
	file *File
	size int64
	b    []byte
	err  error
}

// spansMax bounds the directory that a manifest can ask for: 2^42 ids.
const spansMax = 1 << 32

// ReadManifest restores collections into a new File whose device has size bytes. It loads no page, and decode must
// not create any. After an error the File must be discarded.
func (f *File) ReadManifest(b []byte, size int64, decode func(*Decoder) error) error {
	end := len(b) - crc32.Size
	if end < 0 || crc32.Checksum(b[:end], castagnoli) != binary.BigEndian.Uint32(b[end:]) {
		return ErrManifest
	}
	if _, err := f.open(); err != nil {
		return err
	}
	d := &Decoder{file: f, size: size, b: b[:end]}
	if err := decode(d); err != nil {
		return err
	}
	if len(d.b) > 0 {
		return ErrManifest
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.resize((size + blockSize - 1) / blockSize)
	f.space.backed.set(0, f.space.end, true)
	f.space.settled = f.space.used
	return d.err
}

// File returns the file that the collections belong to.
func (d *Decoder) File() *File { return d.file }

func (d *Decoder) fail() { d.b, d.err = nil, ErrManifest }

func (d *Decoder) upTo(limit uint64) uint64 {
	v, n := binary.Uvarint(d.b)
	if n <= 0 || v > limit {
		d.fail()
		return 0
	}
	d.b = d.b[n:]
	return v
}

// Uint reads a number.
func (d *Decoder) Uint() uint64 { return d.upTo(math.MaxUint64) }

// Int reads a number.
func (d *Decoder) Int() int { return int(d.upTo(math.MaxInt)) }

// Count reads the number of the items that follow, each of at least one byte.
func (d *Decoder) Count() int {
	n := d.Int()
	if n > len(d.b) {
		d.fail()
		return 0
	}
	return n
}

// Text reads what Encoder.String wrote.
func (d *Decoder) Text() string {
	n := d.Count()
	s := string(d.b[:n])
	d.b = d.b[n:]
	return s
}

func (d *Decoder) page() *page {
	block := int64(d.upTo(uint64(d.size / blockSize)))
	p := &page{size: uint32(d.upTo(math.MaxUint32))}
	checksum := uint32(d.upTo(math.MaxUint32))
	if p.size == 0 || block*blockSize+int64(p.size) > d.size {
		d.fail()
		return nil
	}
	f := d.file
	f.track(p, block, checksum)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.claim(block, blocksOf(p.size))
	f.space.durable.set(block, blocksOf(p.size), true)
	return p
}

// Table reads a table.
func (d *Decoder) Table() Table {
	t := NewTable(d.file)
	for next := d.upTo(spansMax); next > 0; next = d.upTo(spansMax) {
		s, changed := &Span{}, 0
		for i := range s.present {
			s.present[i], s.changed[i] = d.Uint()-1, d.Uint()
			t.len += bits.OnesCount64(s.present[i])
			s.below[i] = uint16(changed)
			changed += bits.OnesCount64(s.changed[i])
		}
		s.rows = make([]string, changed)
		for i := range s.rows {
			s.rows[i] = d.Text()
			t.deltas += len(s.rows[i]) + deltaOverhead
		}
		if extents := make([]extent, d.upTo(SpanSize)); len(extents) > 0 {
			for i := range extents {
				extents[i] = extent{d.page(), uint16(d.upTo(SpanSize)), uint16(d.upTo(SpanSize))}
			}
			s.packed = newPacked(extents)
		}
		*t.slot(next - 1) = s
		if changed >= spanDeltasMax {
			t.crowded = append(t.crowded, next-1)
		}
	}
	return t
}

// Tree reads a tree.
func (d *Decoder) Tree() Tree {
	t := NewTree(d.file)
	var leaves []sibling
	for next := d.upTo(leafPageMax); next > 0; next = d.upTo(leafPageMax) {
		n := &node{packed: int(next - 1), len: int(next - 1)}
		if n.packed > 0 {
			n.page = d.page()
		}
		leaves = append(leaves, sibling{d.Text(), n})
		n.edits = make([]edit, d.upTo(leafEditsMax))
		for i := range n.edits {
			n.edits[i] = edit{d.Text(), d.Text(), int32(d.upTo(next - 1)), int32(d.upTo(2)) - 1}
			n.len += int(n.edits[i].growth)
			n.deltas += n.edits[i].size()
		}
	}
	t.root = t.rootOf(leaves)
	return t
}
