package paged

import (
	"fmt"
	"hash/crc32"
	"runtime"
	"sync"
	"sync/atomic"
	"unsafe"
	"weak"

	"graticule/internal/headroom"
)

// A page is an immutable, non-empty byte string that is resident, in its file, or both. Only collections hold strong
// references to it, so a superseded page is freed together with the last snapshot that contains it.
type page struct {
	data  atomic.Pointer[byte] // nil while evicted
	size  uint32
	used  atomic.Bool
	frame *frame // nil without a file: always resident
}

// A frame is the cache's and the file's record of a page. It outlives the page until release has run.
type frame struct {
	file *File
	size uint32

	mu       sync.Mutex // held while the page is read, written or evicted
	checksum uint32
	block    int64 // first block in the file, or unwritten, or disposable
	page     weak.Pointer[page]

	// Guarded by Cache.mu.
	list       *frameList
	prev, next *frame
	evictedAt  int64
}

const (
	unwritten  = -1
	disposable = -2 // the content can be computed again: eviction discards it
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// newPage takes ownership of b.
func (f *File) newPage(b []byte, block int64) *page {
	p := &page{size: uint32(len(b))}
	p.data.Store(&b[0])
	if f != nil {
		f.track(p, block, 0)
		p.frame.page = weak.Make(p)
		f.cfg.Cache.admit(p.frame)
	}
	return p
}

func (f *File) track(p *page, block int64, checksum uint32) {
	p.frame = &frame{file: f, size: p.size, block: block, checksum: checksum}
	runtime.AddCleanup(p, (*frame).release, p.frame)
}

func (f *frame) release() {
	f.file.cfg.Cache.forget(f)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.block >= 0 {
		f.file.free(f.block, f.size)
		f.block = disposable // a scrub may still hold the frame
	}
}

// keepAlive keeps release from running before this call.
func (p *page) keepAlive() { runtime.KeepAlive(p) }

// bytes returns the content; "" for a disposable page that was evicted.
func (p *page) bytes() string {
	if data := p.data.Load(); data != nil && p.used.Load() {
		return unsafe.String(data, p.size)
	}
	return p.load()
}

func (p *page) load() string {
	p.used.Store(true)
	if data := p.data.Load(); data != nil {
		return unsafe.String(data, p.size)
	}
	defer p.keepAlive()
	f := p.frame
	headroom.MakeRoom(int(p.size)) // which may evict pages, so before any lock
	data, missed, err := p.read()
	switch {
	case err != nil:
		panic(f.file.fault(err))
	case data == nil:
		return ""
	case missed:
		c := f.file.cfg.Cache
		c.misses.Add(1)
		c.read.Add(int64(p.size))
		c.admit(f)
	}
	return unsafe.String(data, p.size)
}

func (p *page) read() (data *byte, missed bool, err error) {
	f := p.frame
	f.mu.Lock()
	defer f.mu.Unlock()
	if data := p.data.Load(); data != nil || f.block == disposable {
		return data, false, nil
	}
	b := make([]byte, p.size)
	if err := f.file.read(b, f.block); err != nil {
		return nil, false, fmt.Errorf("read page at offset %d: %w", f.block*blockSize, err)
	}
	if crc32.Checksum(b, castagnoli) != f.checksum {
		return nil, false, fmt.Errorf("page at offset %d has a wrong checksum", f.block*blockSize)
	}
	if f.page == (weak.Pointer[page]{}) {
		f.page = weak.Make(p)
	}
	p.data.Store(&b[0])
	return &b[0], true, nil
}

// write puts the page into its file unless it is there. The caller holds frame.mu.
func (p *page) write() error {
	f := p.frame
	if f.block != unwritten {
		return nil
	}
	b := unsafe.Slice(p.data.Load(), p.size)
	block, err := f.file.write(b)
	if err == nil {
		f.block, f.checksum = block, crc32.Checksum(b, castagnoli)
	}
	return err
}

func (p *page) evict() error {
	p.frame.mu.Lock()
	defer p.frame.mu.Unlock()
	err := p.write()
	if err == nil {
		p.data.Store(nil)
	}
	return err
}
