package simhost

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ample is the free space of a disk that was not filled.
const ample = 100 << 30

// Disk is the volume of one process. It writes through to real files, and remembers how to take back what was not
// synced.
type Disk struct {
	vfs.FS

	state monitor
	files map[uint64]*unsynced // by inode
	free  uint64
	hung  bool
}

// NewDisk returns a disk with ample room.
func NewDisk() *Disk { return &Disk{FS: vfs.Default, files: map[uint64]*unsynced{}, free: ample} }

// SetFree sets the free space that the disk reports; below 0 it is ample. Writes do not change it, and never fail.
func (d *Disk) SetFree(bytes int64) {
	_ = d.state.update(func() {
		if d.free = uint64(bytes); bytes < 0 {
			d.free = ample
		}
	})
}

// Hang makes syncs wait, or lets them go on. Those of the graph stores never wait: the stores hold mutexes meanwhile,
// and the clock of a bubble stands still while a goroutine waits for a mutex.
func (d *Disk) Hang(hung bool) { _ = d.state.update(func() { d.hung = hung }) }

// GetDiskUsage implements vfs.FS.
func (d *Disk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	d.state.Lock()
	defer d.state.Unlock()
	return vfs.DiskUsage{AvailBytes: d.free, TotalBytes: ample, UsedBytes: ample - d.free}, nil
}

// Create implements vfs.FS.
func (d *Disk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, category)
	return d.track(name, f, err)
}

// OpenReadWrite implements vfs.FS.
func (d *Disk) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	f, err := d.FS.OpenReadWrite(name, category, options...)
	return d.track(name, f, err)
}

// ReuseForWrite implements vfs.FS.
func (d *Disk) ReuseForWrite(oldName, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.ReuseForWrite(oldName, name, category)
	return d.track(name, f, err)
}

// Unwrap implements vfs.FS.
func (d *Disk) Unwrap() vfs.FS { return d.FS }

func (d *Disk) track(name string, f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(name)
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	d.state.Lock()
	defer d.state.Unlock()
	u := d.files[inode(info)]
	if u == nil || u.name != name || info.Size() == 0 {
		u = &unsynced{name: name, size: info.Size()}
		d.files[inode(info)] = u
	}
	return &file{File: f, disk: d, unsynced: u, hangs: !strings.Contains(name, "/databases/")}, nil
}

func inode(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

// unsynced is what a power cut takes from one file.
type unsynced struct {
	name string

	mu          sync.Mutex
	size        int64 // at the last sync
	overwritten []extent
}

type extent struct {
	offset int64
	data   []byte
}

// undo returns the content of the file at its last sync, given the present one.
func (u *unsynced) undo(content []byte) []byte {
	u.mu.Lock()
	defer u.mu.Unlock()
	content = content[:min(u.size, int64(len(content)))]
	for i := len(u.overwritten) - 1; i >= 0; i-- {
		if e := u.overwritten[i]; e.offset < int64(len(content)) {
			copy(content[e.offset:], e.data)
		}
	}
	return content
}

type file struct {
	vfs.File
	disk     *Disk
	unsynced *unsynced
	hangs    bool
	position int64
}

func (f *file) Write(b []byte) (int, error) {
	n, err := f.WriteAt(b, f.position)
	f.position += int64(n)
	return n, err
}

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	u := f.unsynced
	u.mu.Lock()
	defer u.mu.Unlock()
	if offset < u.size {
		old := make([]byte, min(int64(len(b)), u.size-offset))
		n, err := f.ReadAt(old, offset)
		if err != nil && err != io.EOF {
			return 0, err
		}
		u.overwritten = append(u.overwritten, extent{offset, old[:n]})
	}
	return f.File.WriteAt(b, offset)
}

func (f *file) Sync() error {
	f.disk.state.Lock()
	for f.hangs && f.disk.hung {
		f.disk.state.wait(time.Time{})
	}
	f.disk.state.Unlock()
	u := f.unsynced
	u.mu.Lock()
	defer u.mu.Unlock()
	info, err := f.Stat()
	if err == nil {
		u.size, u.overwritten = info.Size(), nil
	}
	return err
}

func (f *file) SyncData() error              { return f.Sync() }
func (*file) SyncTo(int64) (bool, error)     { return false, nil }
func (*file) Preallocate(int64, int64) error { return nil }

// Image copies a folder as a process that is killed now leaves it. After a power cut, files that are still under the
// name that they were written to have lost all that was not synced. The process must be blocked meanwhile.
func (d *Disk) Image(from, to string, powerCut bool) error {
	d.state.Lock()
	defer d.state.Unlock()
	copied := map[uint64]string{}
	return filepath.Walk(from, func(name string, info fs.FileInfo, err error) error {
		target := filepath.Join(to, strings.TrimPrefix(name, from))
		switch {
		case err != nil:
			return err
		case info.IsDir():
			return os.MkdirAll(target, 0o700)
		case copied[inode(info)] != "":
			return os.Link(copied[inode(info)], target)
		}
		content, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		if u := d.files[inode(info)]; powerCut && u != nil && u.name == name {
			content = u.undo(content)
		}
		copied[inode(info)] = target
		return os.WriteFile(target, content, 0o600)
	})
}

// CopyFolder copies a folder that no process writes to.
func CopyFolder(from, to string) error { return NewDisk().Image(from, to, false) }
