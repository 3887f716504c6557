package consensus

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble takes a damaged or missing end of its manifest for an interrupted write. It then opens an older set of tables and
// deletes the newer ones, with the entries and votes in them. So from format level 3 on the name of an empty file says up
// to where the manifest was synced.
const (
	manifestCategory vfs.DiskWriteCategory = "pebble-manifest"

	manifestName   = "MANIFEST-%06d"
	manifestMarker = "synced-manifest.%06d.%d"
)

// syncedManifest is a manifest's number and length.
type syncedManifest struct {
	number uint32
	size   int64
}

func (m syncedManifest) name() string { return fmt.Sprintf(manifestMarker, m.number, m.size) }

// see takes over what the name of a file says, if that is a later marker.
func (m *syncedManifest) see(name string) {
	var n syncedManifest
	_, err := fmt.Sscanf(name, "synced-manifest.%d.%d", &n.number, &n.size)
	if err == nil && (n.number > m.number || n.number == m.number && n.size > m.size) {
		*m = n
	}
}

// checkManifest gives an error unless the marked manifest can be read as far as it was synced.
func (w *walFiles) checkManifest() error {
	path := w.path(manifestName, w.manifest.number)
	f, err := w.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // replaced by a later one, or Pebble will miss it
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	records := record.NewReader(f, 0)
	for records.Offset() < w.manifest.size {
		r, err := records.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, r)
		}
		if err != nil {
			return fmt.Errorf("%w: %s is damaged or was cut off: %v", ErrLogLost, path, err)
		}
	}
	return nil
}

// manifestFile is a manifest, which Pebble syncs after each record.
type manifestFile struct {
	vfs.File
	files   *walFiles
	written syncedManifest
}

func (f *manifestFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	f.written.size += int64(n)
	return n, err
}

func (f *manifestFile) Sync() error {
	err := f.File.Sync()
	if w := f.files; err == nil && w.marking.Load() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.moveMarker(w.manifest.name(), f.written.name()) {
			w.manifest = f.written
		}
	}
	return err
}
