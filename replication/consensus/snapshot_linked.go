package consensus

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/internal/durable"
	"graticule/replication"
	"graticule/replication/internal/transfer"
)

// A linked snapshot is a checkpoint as the state machine made it, whose tables are hard links to those of the store.
// Taking one costs what is new since the last, and it is packed only when it is sent.
const (
	linkedFolder  = "files"
	linkedVersion = 1
)

// linkedMeta names two equal files: the members of the group may stand nowhere else.
var linkedMeta = [...]string{"manifest", "manifest.copy"}

// linkedFile describes a file of a linked snapshot.
type linkedFile struct {
	Name   string
	Size   int64
	CRC    uint32 `json:",omitempty"` // Castagnoli; a table has checksums of its own instead
	Shared bool   `json:",omitempty"` // with the store, when the snapshot was taken
}

func listFiles(dir string) ([]linkedFile, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := make([]linkedFile, len(entries))
	for i, e := range entries {
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		files[i] = linkedFile{Name: e.Name(), Size: info.Size(), Shared: hasOtherName(info)}
	}
	return files, nil
}

func hasOtherName(info os.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && stat.Nlink > 1
}

// archiveSize returns how many bytes replication.Pack writes for the files.
func archiveSize(files []linkedFile) int64 {
	const block = 512
	size := int64(2 * block)
	var header bytes.Buffer
	for _, f := range files {
		header.Reset()
		_ = tar.NewWriter(&header).WriteHeader(&tar.Header{Name: f.Name, Mode: 0o600, Size: f.Size}) // else Pack fails too
		size += int64(header.Len()) + (f.Size+block-1)/block*block
	}
	return size
}

// Vital is a state machine that cannot open, and so cannot repair itself, if certain tables are damaged.
type Vital interface {
	// VitalTables returns their file names. Snapshots copy these instead of sharing them, so they should be small.
	VitalTables() []string
}

func (k *snapshotSink) link(dir string) error {
	if err := k.store.unshare(dir); err != nil {
		return fmt.Errorf("copy a table: %w", err)
	}
	return k.adopt(dir, false)
}

// unshare replaces the vital tables of a checkpoint by copies, as far as there is room.
func (s *snapshotStore) unshare(dir string) error {
	if s.vital == nil {
		return nil
	}
	for _, name := range s.vital.VitalTables() {
		path := filepath.Join(dir, name)
		info, err := os.Stat(path)
		if errors.Is(err, os.ErrNotExist) { // newer than the checkpoint
			continue
		} else if err != nil {
			return err
		}
		if !hasOtherName(info) || s.room.Fits(info.Size()) != nil {
			continue
		}
		if err := vfs.Copy(vfs.Default, path, path+unfinished); err != nil {
			return err
		}
		if err := os.Rename(path+unfinished, path); err != nil {
			return err
		}
	}
	return nil
}

// adopt moves the checkpoint in dir into the snapshot. It verifies the tables that the previous snapshot does not have;
// the scrub reads the others. The tables of a received checkpoint are about to be shared with the store.
func (k *snapshotSink) adopt(dir string, received bool) (err error) {
	snap, previous := k.snap, k.store.newest()
	snap.linked = true
	if err := os.Rename(dir, snap.content()); err != nil {
		return err
	}
	if snap.Files, err = listFiles(snap.content()); err != nil {
		return err
	}
	for i, f := range snap.Files {
		path := filepath.Join(snap.content(), f.Name)
		snap.Files[i].Shared = f.Shared || received && durable.IsTable(f.Name)
		switch {
		case !durable.IsTable(f.Name):
			if snap.Files[i].CRC, err = checksumFile(path); err == nil {
				err = durable.Sync(path)
			}
		case previous == nil || !sameFile(path, filepath.Join(previous.content(), f.Name)):
			err = durable.VerifyTableFile(k.store.life, vfs.Default, path)
		}
		if err != nil {
			return err
		}
	}
	snap.Size = archiveSize(snap.Files)
	meta, err := snap.encodeLinkedMeta()
	if err != nil {
		return err
	}
	for _, name := range linkedMeta {
		err = errors.Join(err, durable.Replace(filepath.Join(snap.dir, name), meta, 0o600))
	}
	return errors.Join(err, durable.Sync(snap.content()), durable.Sync(filepath.Dir(dir)))
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

func checksumFile(path string) (uint32, error) {
	sum := crc32.New(castagnoli)
	_, err := hashFile(sum, path)
	return sum.Sum32(), err
}

func (snap *storedSnapshot) encodeLinkedMeta() ([]byte, error) {
	text, err := json.Marshal(snap)
	body := append([]byte{linkedVersion}, text...)
	return append(binary.BigEndian.AppendUint32(nil, crc32.Checksum(body, castagnoli)), body...), err
}

func (snap *storedSnapshot) decodeLinkedMeta(b []byte) error {
	switch {
	case len(b) < 5 || binary.BigEndian.Uint32(b) != crc32.Checksum(b[4:], castagnoli):
		return &durable.FileError{Path: snap.dir, Err: errChecksum}
	case b[4] > linkedVersion:
		return fmt.Errorf("snapshot of version %d: %w", b[4], replication.ErrNewer)
	}
	return json.Unmarshal(b[5:], snap)
}

func (snap *storedSnapshot) readLinkedMeta() (err error) {
	for _, name := range linkedMeta {
		var b []byte
		if b, err = os.ReadFile(filepath.Join(snap.dir, name)); err == nil {
			err = snap.decodeLinkedMeta(b)
		}
		if !durable.Damaged(err) {
			break
		}
	}
	return err
}

// verifyLinked checks all but the content of the tables, which is verified as they are packed or restored.
func (snap *storedSnapshot) verifyLinked() error {
	files, err := listFiles(snap.content())
	if err != nil {
		return err
	}
	if len(files) != len(snap.Files) {
		return &durable.FileError{Path: snap.content(), Err: fmt.Errorf("it has %d files, not %d", len(files), len(snap.Files))}
	}
	for i, f := range files {
		path := filepath.Join(snap.content(), f.Name)
		if !durable.IsTable(f.Name) {
			if f.CRC, err = checksumFile(path); err != nil {
				return err
			}
		}
		if want := snap.Files[i]; f.Name != want.Name || f.Size != want.Size || f.CRC != want.CRC {
			return &durable.FileError{Path: path, Err: errChecksum}
		}
	}
	return nil
}

// copied returns the bytes that taking the snapshot had to write.
func (snap *storedSnapshot) copied() (size int64) {
	if !snap.linked {
		return snap.Size
	}
	for _, f := range snap.Files {
		if !f.Shared {
			size += f.Size
		}
	}
	return size
}

// pinned returns the bytes of the tables that the store has deleted since.
func (snap *storedSnapshot) pinned() (size int64) {
	for _, f := range snap.Files {
		if !f.Shared {
			continue
		}
		if info, err := os.Stat(filepath.Join(snap.content(), f.Name)); err == nil && !hasOtherName(info) {
			size += f.Size
		}
	}
	return size
}

// cloneCheckpoint makes a checkpoint that shares the tables of another. The other files are copied: whoever opens the
// clone may write to them.
func cloneCheckpoint(from, to string) error {
	files, err := os.ReadDir(from)
	if err == nil {
		err = durable.Folder(to)
	}
	for i := 0; i < len(files) && err == nil; i++ {
		name, clone := files[i].Name(), vfs.Copy
		if durable.IsTable(name) {
			clone = vfs.LinkOrCopy
		}
		err = clone(vfs.Default, filepath.Join(from, name), filepath.Join(to, name))
	}
	if err != nil {
		return fmt.Errorf("clone checkpoint: %w", err)
	}
	return durable.Sync(to)
}

// packed streams the checkpoint in dir as an archive.
func packed(dir string) io.ReadCloser {
	archive, stop := transfer.Archive(dir)
	return stopper{archive, stop}
}

type stopper struct {
	io.Reader
	stop context.CancelFunc
}

func (s stopper) Close() error { s.stop(); return nil }
