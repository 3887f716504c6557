package durable

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// IsTable reports whether a file of a Pebble store is a table, which never changes once it is complete.
func IsTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// MarksStore reports whether a folder with a file of this name is a Pebble store.
func MarksStore(name string) bool { return strings.HasPrefix(name, "marker.manifest.") }

// Tables lists the tables of the Pebble store or checkpoint in dir. Any other folder has none.
func Tables(files vfs.FS, dir string) ([]string, error) {
	names, err := files.List(dir)
	if err != nil || !slices.ContainsFunc(names, MarksStore) {
		return nil, err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !IsTable(name) })
	slices.Sort(names)
	return names, nil
}

// VerifyTables verifies every table of the checkpoint in dir. It passes a checkpoint that is no Pebble store.
func VerifyTables(ctx context.Context, dir string) error {
	names, err := Tables(vfs.Default, dir)
	for i := 0; i < len(names) && err == nil; i++ {
		err = VerifyTableFile(ctx, vfs.Default, vfs.Default.PathJoin(dir, names[i]))
	}
	return err
}

// VerifyTableFile is VerifyTable for a file.
func VerifyTableFile(ctx context.Context, files vfs.FS, path string) error {
	f, err := files.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return VerifyTable(ctx, path, f, info.Size())
}

// VerifyTable reads a table whole and compares each block with its checksum. Bytes that are wrong, or that the device
// cannot read, give a *FileError. Other errors of r, and the end of ctx, are returned as they are.
func VerifyTable(ctx context.Context, path string, r io.ReaderAt, size int64) (err error) {
	in := &tableBytes{ctx: ctx, r: r, size: size}
	defer func() {
		if p := recover(); p != nil { // Pebble panics on some tables that it did not write
			err = fmt.Errorf("%v", p)
		}
		if in.err != nil {
			err = in.err
		} else if err != nil {
			err = &FileError{Path: path, Err: err}
		}
	}()
	var options pebble.Options
	options.EnsureDefaults()
	table, err := sstable.NewReader(ctx, in, options.MakeReaderOptions())
	if err != nil {
		return err
	}
	return errors.Join(table.ValidateBlockChecksums(), table.Close())
}

// readAhead is how much of a table is read at once. Its blocks have about 4 KiB, and are verified in order.
const readAhead = 256 << 10

// tableBytes is an objstorage.Readable for one sequential reader.
type tableBytes struct {
	ctx  context.Context
	r    io.ReaderAt
	size int64
	err  error // says nothing about the table

	window []byte
	from   int64
}

func (t *tableBytes) ReadAt(_ context.Context, p []byte, off int64) error {
	end := off + int64(len(p))
	if off < 0 || end > t.size {
		return io.ErrUnexpectedEOF
	}
	if off < t.from || end > t.from+int64(len(t.window)) {
		if t.err = context.Cause(t.ctx); t.err != nil {
			return t.err
		}
		n := int(min(max(int64(len(p)), readAhead), t.size-off))
		t.window, t.from = slices.Grow(t.window[:0], n)[:n], off
		if got, err := t.r.ReadAt(t.window, off); got < n {
			if t.window = t.window[:0]; !errors.Is(err, io.EOF) && !Unreadable(err) {
				t.err = err
			}
			return err
		}
	}
	copy(p, t.window[off-t.from:])
	return nil
}

func (t *tableBytes) Close() error { return nil }
func (t *tableBytes) Size() int64  { return t.size }

func (t *tableBytes) NewReadHandle(objstorage.ReadBeforeSize) objstorage.ReadHandle {
	h := objstorage.MakeNoopReadHandle(t)
	return &h
}

// Unreadable reports whether a read failed because the device or its file system has lost the bytes.
func Unreadable(err error) bool {
	var e *fs.PathError
	return errors.As(err, &e) && e.Op == "read" && (errors.Is(err, syscall.EIO) || errors.Is(err, syscall.EBADMSG))
}
