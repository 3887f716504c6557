package room

import (
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// backoffFS delays new tables after a write has found no space. Pebble repeats a failed flush or compaction at once,
// which on a full disk would take a core and flood the log. It creates tables without holding its mutex.
type backoffFS struct {
	vfs.FS
	watch *Watch
}

func (fs backoffFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if at := fs.watch.failed.Load(); at != nil && strings.HasSuffix(name, ".sst") {
		time.Sleep(time.Until(at.Add(fs.watch.cfg.Every)))
	}
	return fs.FS.Create(name, category)
}

func (w *Watch) noSpace() {
	w.failed.Store(new(time.Now()))
	w.Release()
}
