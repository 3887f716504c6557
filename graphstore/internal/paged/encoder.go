package paged

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"
)

// Encoder writes a manifest: the directories and deltas of collections, among numbers and strings of the caller's.
type Encoder struct {
	file   *File
	out    *bufio.Writer
	blocks bitmap
	err    error
	visit  func(*page) // if set, is called in place of writing a page

	guard            func(written int64) error
	written, guarded int64 // bytes of pages written so far, and at the last call of guard
}

const guardInterval = 1 << 20

// Guard has check called with the bytes of pages written so far, after each MiB or so. Its error ends the manifest.
func (e *Encoder) Guard(check func(written int64) error) { e.guard = check }

// WriteManifest writes what encode describes to w, and makes all pages that it refers to durable. commit must then
// replace the previous manifest durably; only after it succeeds are that one's pages released. One call at a time.
func (f *File) WriteManifest(w io.Writer, encode func(*Encoder), commit func() error) error {
	// After a failed sync the kernel may have dropped the pages, and would report the next sync as a success.
	if f.syncErr != nil {
		return f.syncErr
	}
	device, err := f.open()
	if err != nil {
		return err
	}
	sum := crc32.New(castagnoli)
	e := &Encoder{file: f, out: bufio.NewWriterSize(io.MultiWriter(sum, w), 64<<10)} // a vfs.File may alter its input
	if encode(e); e.err != nil {
		return e.err
	}
	if err := e.out.Flush(); err != nil {
		return err
	}
	if _, err := w.Write(sum.Sum(nil)); err != nil {
		return err
	}
	if f.syncErr = device.Sync(); f.syncErr != nil {
		return f.syncErr
	}
	if err := commit(); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.space.durable = e.blocks
	f.space.rewind()
	f.signalChurn()
	return nil
}

// Uint writes a number.
func (e *Encoder) Uint(v uint64) {
	_, _ = e.out.Write(binary.AppendUvarint(e.out.AvailableBuffer(), v)) // Flush reports the error
}

// Int writes a number that is not negative.
func (e *Encoder) Int(v int) { e.Uint(uint64(v)) }

// String writes a string.
func (e *Encoder) String(s string) {
	e.Int(len(s))
	_, _ = e.out.WriteString(s) // Flush reports the error
}

func (e *Encoder) page(p *page) {
	if e.err != nil {
		return
	}
	defer p.keepAlive()
	if e.visit != nil {
		e.visit(p)
		return
	}
	if e.guard != nil && e.written-e.guarded >= guardInterval {
		if e.guarded, e.err = e.written, e.guard(e.written); e.err != nil {
			return
		}
	}
	f := p.frame
	f.mu.Lock()
	if f.block == unwritten {
		e.written += int64(p.size)
	}
	e.err = p.write()
	block, checksum := f.block, f.checksum
	f.mu.Unlock()
	if e.err != nil {
		return
	}
	// Until the outcome of the commit is known, a restart may find either manifest.
	e.file.mu.Lock()
	e.file.space.durable.set(block, blocksOf(p.size), true)
	e.file.mu.Unlock()
	e.blocks.set(block, blocksOf(p.size), true)
	e.Uint(uint64(block))
	e.Uint(uint64(p.size))
	e.Uint(uint64(checksum))
}

// Table writes a table of the file.
func (e *Encoder) Table(t *Table) {
	for number, s := t.nextSpan(0); s != nil; number, s = t.nextSpan(number + 1) {
		e.Uint(number + 1)
		for i := range s.present {
			e.Uint(s.present[i] + 1) // full and empty words take one byte
			e.Uint(s.changed[i])
		}
		for _, row := range s.rows {
			e.String(row)
		}
		var extents []extent
		if s.packed != nil {
			extents = s.packed.extents
		}
		e.Int(len(extents))
		for _, x := range extents {
			e.page(x.page)
			e.Int(int(x.first))
			e.Int(int(x.end))
		}
	}
	e.Uint(0)
}

// Tree writes a tree of the file.
func (e *Encoder) Tree(t *Tree) {
	if t.root != nil {
		e.leaves("", t.root)
	}
	e.Uint(0)
}

func (e *Encoder) leaves(bound string, n *node) {
	if n.children != nil {
		for i, c := range n.children {
			if i > 0 {
				bound = n.bounds[i-1]
			}
			e.leaves(bound, c.node)
		}
		return
	}
	if e.Int(n.packed + 1); n.packed > 0 {
		e.page(n.page)
	}
	e.String(bound)
	e.Int(len(n.edits))
	for _, x := range n.edits {
		e.String(x.key)
		e.String(x.value)
		e.Int(int(x.at))
		e.Int(int(x.growth + 1))
	}
}
