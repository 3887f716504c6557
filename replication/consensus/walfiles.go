package consensus

import (
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const walName = "%06d.log"

// walMarker is the name of an empty file that says which file of the write-ahead log was last synced. Without it a
// file that was emptied or removed looks like one that was never written. It is written from format level 3 on.
const walMarker = "synced-wal.%06d"

// walFiles is the log store's file system. It follows the files of the write-ahead log, to wipe and to mark them.
type walFiles struct {
	vfs.FS
	dir     string
	marking atomic.Bool

	mu     sync.Mutex // held while a file of the log is made, reused, removed or marked
	newest uint32
	marked uint32 // 0 without a marker
	wiping bool

	manifest syncedManifest // as marked (manifest.go)
}

// walNumber returns the number of a file of the write-ahead log, or 0 for any other.
func walNumber(name string) uint32 { return numberIn(name, walName) }

// numberIn returns the number from which format makes name, or 0.
func numberIn(name, format string) uint32 {
	number, _ := strconv.ParseUint(strings.TrimFunc(name, func(r rune) bool { return r < '0' || r > '9' }), 10, 32)
	if fmt.Sprintf(format, number) != name {
		return 0
	}
	return uint32(number)
}

func openWALFiles(disk vfs.FS, dir string) (*walFiles, error) {
	w := &walFiles{FS: disk, dir: dir}
	names, err := disk.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return w, nil // a new log store
	}
	for _, name := range names {
		w.newest, w.marked = max(w.newest, walNumber(name)), max(w.marked, numberIn(name, walMarker))
		w.manifest.see(name)
	}
	w.marking.Store(w.marked > 0)
	return w, err
}

func (w *walFiles) path(format string, number uint32) string {
	return w.PathJoin(w.dir, fmt.Sprintf(format, number))
}

// Create makes a file.
func (w *walFiles) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category != walCategory {
		f, err := w.FS.Create(name, category)
		if category == manifestCategory && err == nil {
			f = &manifestFile{File: f, files: w, written: syncedManifest{number: numberIn(w.PathBase(name), manifestName)}}
		}
		return f, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	f, err := w.FS.Create(name, category)
	return w.begin(f, name, err)
}

// ReuseForWrite turns an obsolete file of the write-ahead log into the next one.
func (w *walFiles) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.wiping {
		if err := w.empty(oldname); err != nil {
			return nil, err
		}
	}
	f, err := w.FS.ReuseForWrite(oldname, newname, category)
	return w.begin(f, newname, err)
}

// Remove removes a file.
func (w *walFiles) Remove(name string) error {
	if walNumber(w.PathBase(name)) > 0 {
		w.mu.Lock()
		defer w.mu.Unlock()
	}
	return w.FS.Remove(name)
}

func (w *walFiles) begin(f vfs.File, name string, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	w.newest = walNumber(w.PathBase(name))
	return &markedFile{File: f, files: w, number: w.newest}, nil
}

func (w *walFiles) empty(name string) error {
	f, err := w.FS.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return f.Close()
}

// wipe removes everything written so far from the files of the write-ahead log. flush must make them obsolete.
func (w *walFiles) wipe(flush func() error) error {
	w.mu.Lock()
	w.wiping = true
	obsolete := w.newest
	w.mu.Unlock()
	err := flush()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.wiping = false; err != nil {
		return err
	}
	names, err := w.List(w.dir)
	for _, name := range names {
		if number := walNumber(name); number > 0 && number <= obsolete {
			err = errors.Join(err, w.empty(w.PathJoin(w.dir, name)))
		}
	}
	return err
}

// mark moves the marker to a file that holds synced records.
func (w *walFiles) mark(number uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if number > w.marked && w.moveMarker(fmt.Sprintf(walMarker, w.marked), fmt.Sprintf(walMarker, number)) {
		w.marked = number
	}
}

// moveMarker renames a marker, or makes it. It is not synced, and errors do not count: one that lags only detects less.
func (w *walFiles) moveMarker(from, to string) (moved bool) {
	from, to = w.PathJoin(w.dir, from), w.PathJoin(w.dir, to)
	return w.Rename(from, to) == nil || w.empty(to) == nil
}

// markedFile is a file of the write-ahead log, which one goroutine writes and syncs.
type markedFile struct {
	vfs.File
	files           *walFiles
	number          uint32
	written, marked bool
}

func (f *markedFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	f.written = f.written || n > 0
	return n, err
}

func (f *markedFile) Sync() error     { return f.synced(f.File.Sync()) }
func (f *markedFile) SyncData() error { return f.synced(f.File.SyncData()) }

func (f *markedFile) synced(err error) error {
	if err == nil && f.written && !f.marked && f.files.marking.Load() {
		f.marked = true
		f.files.mark(f.number)
	}
	return err
}
