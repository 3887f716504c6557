package transfer

import (
	"archive/tar"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"

	"graticule/internal/durable"
)

// ErrMalformed means bytes that are not a valid transfer.
var ErrMalformed = errors.New("malformed store copy")

const (
	blockKept    = 0
	blockFollows = 1

	// syncInterval bounds unsynced bytes: one huge sync would stall the raft logs on the same volume.
	syncInterval = 16 << 20
)

// Encode writes the files of an archive made by replication.Pack, except for the blocks in have. It writes once per
// block, kept or not, so the receiver hears from it steadily.
func Encode(w io.Writer, archive io.Reader, have Inventory) error {
	files := tar.NewReader(archive)
	buf := make([]byte, 1+blockSize)
	for {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			_, err = w.Write([]byte{0})
			return err
		} else if err != nil {
			return fmt.Errorf("read checkpoint: %w", err)
		}
		if h.Name == "" || len(h.Name) > math.MaxUint8 {
			return fmt.Errorf("%w: file name %q", ErrMalformed, h.Name)
		}
		header := append([]byte{byte(len(h.Name))}, h.Name...)
		if _, err := w.Write(binary.BigEndian.AppendUint64(header, uint64(h.Size))); err != nil {
			return err
		}
		for offset := int64(0); offset < h.Size; offset += blockSize {
			record := buf[:1+min(blockSize, h.Size-offset)]
			if _, err := io.ReadFull(files, record[1:]); err != nil {
				return fmt.Errorf("read checkpoint: %w", err)
			}
			if record[0] = blockFollows; have.has(h.Name, offset, record[1:]) {
				record = append(record[:0], blockKept)
			}
			if _, err := w.Write(record); err != nil {
				return err
			}
		}
	}
}

// Decode makes dir hold exactly the files of a transfer, durably. It must not have changed since List. After an error
// dir keeps what has arrived. progress is called with the size of each block, and may stop the transfer.
func Decode(r io.Reader, dir string, progress func(bytes int) error) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	d := decoder{r: r, buf: make([]byte, blockSize), progress: progress}
	received := map[string]bool{}
	for {
		name, size, err := d.header()
		if err != nil {
			return fmt.Errorf("receive store copy: %w", err)
		}
		if name == "" {
			return removeOthers(dir, received)
		}
		if name != filepath.Base(name) || !filepath.IsLocal(name) || size < 0 || received[name] {
			return fmt.Errorf("%w: file %q of %d bytes", ErrMalformed, name, size)
		}
		received[name] = true
		f, err := os.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_WRONLY, 0o600)
		if err == nil {
			err = errors.Join(d.fill(f, size), f.Close())
		}
		if err != nil {
			return fmt.Errorf("receive %s: %w", name, err)
		}
	}
}

type decoder struct {
	r        io.Reader
	buf      []byte
	progress func(int) error
}

// next returns the next n bytes, valid until the following call.
func (d decoder) next(n int) ([]byte, error) {
	_, err := io.ReadFull(d.r, d.buf[:n])
	return d.buf[:n], err
}

// header returns the next file's name and size, or "" at the end.
func (d decoder) header() (string, int64, error) {
	b, err := d.next(1)
	if err != nil || b[0] == 0 {
		return "", 0, err
	}
	n := int(b[0])
	b, err = d.next(n + 8)
	return string(b[:n]), int64(binary.BigEndian.Uint64(b[n:])), err
}

func (d decoder) fill(f *os.File, size int64) error {
	before, err := f.Stat()
	if err != nil {
		return err
	}
	for offset := int64(0); offset < size; offset += blockSize {
		n := min(blockSize, size-offset)
		b, err := d.next(1)
		switch {
		case err != nil:
		case b[0] == blockFollows:
			if b, err = d.next(int(n)); err == nil {
				_, err = f.WriteAt(b, offset)
			}
		case b[0] != blockKept || offset+n > before.Size():
			err = fmt.Errorf("%w: no block at offset %d", ErrMalformed, offset)
		}
		if err == nil && (offset+n)%syncInterval == 0 {
			err = f.Sync()
		}
		if err == nil {
			err = d.progress(int(n))
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(f.Truncate(size), f.Sync())
}

// removeOthers removes what only an earlier checkpoint had.
func removeOthers(dir string, keep map[string]bool) error {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if !keep[f.Name()] {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	return errors.Join(err, durable.Sync(dir))
}
