package transfer

import (
	"fmt"
	"io"
	"os"

	"graticule/replication"
)

// Archive streams dir as replication.Pack writes it, until stop is called.
func Archive(dir string) (archive io.Reader, stop func()) {
	r, w := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = w.CloseWithError(replication.Pack(w, dir))
	}()
	return r, func() { _ = r.Close(); <-done }
}

// Unpack is Decode for a plain archive, which servers send at format level 1. It starts over, and reads r to its end.
func Unpack(r io.Reader, dir string, progress func(bytes int) error) error {
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("clear partial copy: %w", err)
	}
	if err := replication.Unpack(io.TeeReader(r, reporter(progress)), dir); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, r)
	return err
}

type reporter func(int) error

func (r reporter) Write(b []byte) (int, error) { return len(b), r(len(b)) }

// Size returns the bytes of the files in dir.
func Size(dir string) (size int64, err error) {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		info, err := f.Info()
		if err != nil {
			return 0, err
		}
		size += info.Size()
	}
	return size, err
}
