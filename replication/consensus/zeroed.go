package consensus

import (
	"errors"
	"os"
	"syscall"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// zeroedAhead is by how many bytes a file of the write-ahead log is filled with
	// zeros before they are needed. The sync after that takes longer.
	zeroedAhead = 1 << 20

	// tailSize is how many bytes one write of records may have.
	tailSize = 256 << 10

	// diskBlock is what a direct write must be a multiple of, in memory and on disk.
	diskBlock = 4096
)

// walCategory is how Pebble names its write-ahead log.
const walCategory vfs.DiskWriteCategory = "pebble-wal"

// zeroedLogs is the disk, on which a sync of the write-ahead log is one write of
// whole blocks past the page cache. It need not change a file's size, for that would
// write the file system's own journal as well and take about twice as long. Pebble
// expects zeros behind the last record: files are also reused and preallocated.
type zeroedLogs struct{ vfs.FS }

// Create makes a file.
func (z zeroedLogs) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := z.FS.Create(name, category)
	if err != nil || category != walCategory {
		return f, err
	}
	return newZeroedFile(f, name, 0), nil
}

// ReuseForWrite opens a file of the log that is no longer needed as a new one.
func (z zeroedLogs) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := z.FS.ReuseForWrite(oldname, newname, category)
	if err != nil || category != walCategory {
		return f, err
	}
	info, err := f.Stat()
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return newZeroedFile(f, newname, info.Size()), nil
}

// zeroedFile is written from its beginning to its end, by one goroutine. What was
// written stands in the file after the next sync.
type zeroedFile struct {
	vfs.File
	direct *os.File // the same file past the page cache; nil where that is not possible
	size   int64

	tail   []byte // whole blocks
	at     int64  // where tail begins in the file
	used   int    // how much of tail was written
	synced int    // how much of that stands in the file
}

func newZeroedFile(f vfs.File, name string, size int64) *zeroedFile {
	z := &zeroedFile{File: f, size: size / diskBlock * diskBlock, tail: blocks(tailSize)}
	if direct, err := os.OpenFile(name, os.O_WRONLY|directIO, 0); err == nil {
		z.direct = direct
	}
	return z
}

// blocks makes n bytes that begin at a multiple of diskBlock.
func blocks(n int) []byte {
	b := make([]byte, n+diskBlock)
	skip := diskBlock - int(uintptr(unsafe.Pointer(unsafe.SliceData(b)))%diskBlock)
	return b[skip : skip+n : skip+n]
}

var zeros = blocks(zeroedAhead)

// Write writes p behind what was written last. On a full disk it fails here, where
// a caller may make room and try again, not in the next sync.
func (f *zeroedFile) Write(p []byte) (int, error) {
	if err := f.fill(f.at + int64(f.used+len(p)) + diskBlock); err != nil {
		return 0, err
	}
	done := 0
	for {
		n := copy(f.tail[f.used:], p[done:])
		f.used += n
		if done += n; done == len(p) {
			return done, nil
		}
		if err := f.flush(); err != nil {
			return done, err
		}
	}
}

// fill lets the file hold zeros at least up to end. Its size is durable before records come near it, so that one which
// ends in its records was cut off (endsInRecords).
func (f *zeroedFile) fill(end int64) error {
	if f.size >= end {
		return nil
	}
	for f.size < end {
		n, err := f.writeAt(zeros, f.size)
		f.size += int64(n / diskBlock * diskBlock)
		if err != nil && f.size < end {
			return err
		}
	}
	return f.File.SyncData()
}

// flush writes what the file does not hold yet.
func (f *zeroedFile) flush() error {
	if f.used == f.synced {
		return nil
	}
	end := (f.used + diskBlock - 1) / diskBlock * diskBlock
	clear(f.tail[f.used:end])
	if _, err := f.writeAt(f.tail[:end], f.at); err != nil {
		return err
	}
	whole := f.used / diskBlock * diskBlock
	f.used = copy(f.tail, f.tail[whole:f.used])
	f.at, f.synced = f.at+int64(whole), f.used
	return nil
}

// writeAt writes whole blocks, through the page cache if the file system asks for it.
func (f *zeroedFile) writeAt(p []byte, at int64) (int, error) {
	if f.direct != nil {
		n, err := f.direct.WriteAt(p, at)
		if !errors.Is(err, syscall.EINVAL) {
			return n, err
		}
		err = f.direct.Close()
		f.direct = nil
		if err != nil {
			return 0, err
		}
	}
	return f.File.WriteAt(p, at)
}

// Preallocate does nothing: fill takes the space, and only as it is needed.
func (f *zeroedFile) Preallocate(_, _ int64) error { return nil }

// SyncData makes what was written durable.
func (f *zeroedFile) SyncData() error { return errors.Join(f.flush(), f.File.SyncData()) }

// Sync makes what was written durable.
func (f *zeroedFile) Sync() error { return errors.Join(f.flush(), f.File.Sync()) }

// SyncTo begins to write what was written to disk.
func (f *zeroedFile) SyncTo(length int64) (bool, error) {
	if err := f.flush(); err != nil {
		return false, err
	}
	return f.File.SyncTo(length)
}

// Close closes the file.
func (f *zeroedFile) Close() error {
	err := f.flush()
	if f.direct != nil {
		err = errors.Join(err, f.direct.Close())
	}
	return errors.Join(err, f.File.Close())
}
