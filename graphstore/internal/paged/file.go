package paged

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
)

// ErrClosed means that a page was needed from, or had to be written to, a file that is closed.
var ErrClosed = errors.New("the page file is closed")

// A Fault is the panic of a read whose page cannot be loaded.
type Fault struct{ Err error }

func (f *Fault) Error() string { return f.Err.Error() }
func (f *Fault) Unwrap() error { return f.Err }

// Catch, when deferred, turns a Fault into an error. Other panics continue.
func Catch(err *error) {
	switch p := recover().(type) {
	case nil:
	case *Fault:
		*err = p
	default:
		panic(p)
	}
}

// Device is what a File stores its pages on.
type Device interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Sync() error
}

// FileConfig describes a File.
type FileConfig struct {
	Cache *Cache
	// Open opens or creates the device. It is called when the first page is written or a manifest is read.
	Open func() (Device, error)
	// OnFault hears of a page that cannot be read and returns the error for the Fault. It may be nil.
	OnFault func(error) error
	// Churn, if set, is signalled without blocking whenever Usage may have changed by much. See PollChurn.
	Churn chan<- struct{}
}

// File holds the pages of some collections. A nil *File keeps them in memory.
type File struct {
	cfg  FileConfig
	refs atomic.Int64 // the owner's, and one per Acquire

	syncErr error // only WriteManifest uses it

	ioMu   sync.RWMutex // read-locked during I/O; taken before mu
	sealed bool         // no more writes
	closed bool

	mu          sync.Mutex
	device      Device
	space       space
	writeErr    error
	collections int
}

// NewFile returns an empty file with one reference, which Release gives up.
func NewFile(cfg FileConfig) *File {
	f := &File{cfg: cfg}
	f.refs.Store(1)
	return f
}

// Acquire keeps the file readable until Release. It fails once the last reference is gone.
func (f *File) Acquire() bool {
	for {
		n := f.refs.Load()
		if n == 0 || f.refs.CompareAndSwap(n, n+1) {
			return n > 0
		}
	}
}

// Release drops a reference; the last one closes the device.
func (f *File) Release() {
	if f.refs.Add(-1) > 0 {
		return
	}
	f.SetCollections(0)
	f.ioMu.Lock()
	defer f.ioMu.Unlock()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sealed, f.closed = true, true
	// The callbacks may lead to the collections, and a page that its own cleanup can reach is never collected.
	f.cfg.Open, f.cfg.OnFault = nil, nil
	f.cfg.Cache.fileBytes.Add(-f.space.end * blockSize)
	f.cfg.Cache.liveBytes.Add(-f.space.used * blockSize)
	if f.device != nil {
		_ = f.device.Close() // whatever has to last was synced with its manifest
	}
}

// Seal ends all writing, so that another File may take the device over. Unwritten pages stay in memory.
func (f *File) Seal() {
	f.ioMu.Lock()
	defer f.ioMu.Unlock()
	f.sealed = true
}

// Detach prepares for the removal of the device's name: the file keeps working but never calls Open again.
func (f *File) Detach() {
	f.ioMu.Lock()
	defer f.ioMu.Unlock()
	if !f.sealed {
		_, err := f.open()
		f.sealed = err != nil
	}
}

// SetCollections declares how many large collections use the file. They share the cache's allowance for deltas.
func (f *File) SetCollections(n int) {
	f.mu.Lock()
	more := n - f.collections
	f.collections = n
	f.mu.Unlock()
	f.cfg.Cache.addCollections(more)
}

// Size returns the length of the file in bytes, including holes.
func (f *File) Size() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.space.end * blockSize
}

// Err returns the error of the latest write, if it failed and the cache is over its limit. Bulk loads stop on it,
// since their pages would pile up in memory.
func (f *File) Err() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	err := f.writeErr
	f.mu.Unlock()
	if err != nil && f.cfg.Cache.Stats().Used > f.cfg.Cache.limit {
		return err
	}
	return nil
}

// Evicting reports whether the cache has ever been full. From then on, callers copy small strings that they keep: a
// substring would hold its whole page in memory after eviction.
func (f *File) Evicting() bool { return f != nil && f.cfg.Cache.evicting.Load() }

// WorkBytes returns how much memory one bulk operation may use for sorting.
func (f *File) WorkBytes() int {
	const least, most = 64 << 10, 8 << 20
	if f == nil {
		return most
	}
	return int(min(max(f.cfg.Cache.limit/16, least), most))
}

func (f *File) deltaMax() int {
	if f == nil {
		return deltaBytesMax
	}
	return int(f.cfg.Cache.deltaMax.Load())
}

func (f *File) fault(err error) *Fault {
	f.mu.Lock()
	onFault := f.cfg.OnFault
	f.mu.Unlock()
	if onFault != nil {
		err = onFault(err)
	}
	return &Fault{err}
}

func (f *File) open() (Device, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.device == nil {
		d, err := f.cfg.Open()
		if err != nil {
			f.writeErr = err
			return nil, err
		}
		f.device = d
	}
	return f.device, nil
}

// read needs no mu: the device was set before any page had a block.
func (f *File) read(b []byte, block int64) error {
	f.ioMu.RLock()
	defer f.ioMu.RUnlock()
	if f.closed {
		return ErrClosed
	}
	if n, err := f.device.ReadAt(b, block*blockSize); n < len(b) {
		return err
	}
	return nil
}

func (f *File) write(b []byte) (block int64, err error) {
	f.ioMu.RLock()
	defer f.ioMu.RUnlock()
	if f.sealed {
		return 0, ErrClosed
	}
	d, err := f.open()
	if err != nil {
		return 0, err
	}
	n := blocksOf(uint32(len(b)))
	f.mu.Lock()
	block = f.space.find(n)
	f.claim(block, n)
	f.collectIfGrown()
	f.mu.Unlock()

	_, err = d.WriteAt(b, block*blockSize)

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.writeErr = err; err != nil {
		f.unclaim(block, n)
		return 0, err
	}
	f.cfg.Cache.written.Add(int64(len(b)))
	return block, nil
}

// claim marks blocks as used. The caller holds mu.
func (f *File) claim(block, n int64) {
	f.space.live.set(block, n, true)
	f.space.backed.set(block, n, true)
	f.space.used += n
	f.cfg.Cache.liveBytes.Add(n * blockSize)
	f.resize(max(f.space.end, block+n))
	f.churned(n)
}

// unclaim undoes claim. The caller holds mu.
func (f *File) unclaim(block, n int64) {
	f.space.free(block, n)
	if !f.closed {
		f.cfg.Cache.liveBytes.Add(-n * blockSize)
		f.space.churn += n // for PollChurn
	}
}

// resize moves the end of the file. The caller holds mu.
func (f *File) resize(end int64) {
	f.cfg.Cache.fileBytes.Add((end - f.space.end) * blockSize)
	f.space.end = end
}

func (f *File) free(block int64, size uint32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.unclaim(block, blocksOf(size))
}
