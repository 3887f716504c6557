package paged

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"unsafe"
)

type counter int64

func (c *counter) Write(b []byte) (int, error) { *c += counter(len(b)); return len(b), nil }

// eachPage visits the pages that encode describes, loading none, and writes the rest of their manifest to w.
func (f *File) eachPage(w io.Writer, encode func(*Encoder), visit func(*page)) {
	e := &Encoder{file: f, out: bufio.NewWriter(w), visit: visit}
	encode(e)
	_ = e.out.Flush() // w does not fail
}

// ManifestCost returns about how many bytes WriteManifest would write.
func (f *File) ManifestCost(encode func(*Encoder)) int64 {
	const reference = 12 // bytes that name a page
	var n counter
	f.eachPage(&n, encode, func(p *page) {
		p.frame.mu.Lock()
		defer p.frame.mu.Unlock()
		if n += reference; p.frame.block == unwritten {
			n += counter(p.size)
		}
	})
	return int64(n)
}

// A Scrub verifies pages on their device. It keeps none of them alive, so it may take long.
type Scrub struct {
	frames []placedFrame
	buf    []byte
}

type placedFrame struct {
	*frame
	at int64
}

// NewScrub returns a scrub of the written pages that encode describes.
func (f *File) NewScrub(encode func(*Encoder)) *Scrub {
	s := &Scrub{}
	f.eachPage(io.Discard, encode, func(p *page) {
		p.frame.mu.Lock()
		defer p.frame.mu.Unlock()
		if p.frame.block >= 0 {
			s.frames = append(s.frames, placedFrame{p.frame, p.frame.block})
		}
	})
	slices.SortFunc(s.frames, func(a, b placedFrame) int { return cmp.Compare(a.at, b.at) })
	return s
}

// ErrRewritten wraps the damage of a page that was also in memory, and has been written again from there.
var ErrRewritten = errors.New("written again from memory")

// Next verifies one page and returns the bytes read, or io.EOF after the last. Damage gives ErrRewritten or a *Fault.
func (s *Scrub) Next() (int, error) {
	if len(s.frames) == 0 {
		return 0, io.EOF
	}
	f := s.frames[0].frame
	s.frames = s.frames[1:]
	n, err := s.verify(f)
	if err != nil && !errors.Is(err, ErrRewritten) && !errors.Is(err, ErrClosed) {
		return n, f.file.fault(err)
	}
	return n, err
}

// scrubChunk bounds the memory for a page that holds one large row.
const scrubChunk = 256 << 10

func (s *Scrub) verify(f *frame) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.block < 0 { // released since
		return 0, nil
	}
	var sum uint32
	var err error
	for at := 0; at < int(f.size) && err == nil; at += scrubChunk {
		n := min(int(f.size)-at, scrubChunk)
		s.buf = slices.Grow(s.buf[:0], n)[:n]
		err = f.file.read(s.buf, f.block+int64(at)/blockSize)
		sum = crc32.Update(sum, castagnoli, s.buf)
	}
	switch {
	case err != nil:
		err = fmt.Errorf("read page at offset %d: %w", f.block*blockSize, err)
	case sum != f.checksum:
		err = fmt.Errorf("page at offset %d has a wrong checksum", f.block*blockSize)
	}
	if err != nil && f.rewrite() {
		err = fmt.Errorf("%v; %w", err, ErrRewritten)
	}
	return int(f.size), err
}

// rewrite writes a resident page over its blocks. The caller holds mu.
func (f *frame) rewrite() bool {
	p := f.page.Value()
	if p == nil || p.data.Load() == nil {
		return false
	}
	b := unsafe.Slice(p.data.Load(), p.size)
	f.file.ioMu.RLock()
	defer f.file.ioMu.RUnlock()
	if f.file.sealed || crc32.Checksum(b, castagnoli) != f.checksum {
		return false
	}
	_, err := f.file.device.WriteAt(b, f.block*blockSize)
	return err == nil
}
