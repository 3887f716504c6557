package backup

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// WriteDocument writes a backup that holds one small file instead of a store. It stages the file under tempDir.
func WriteDocument(w io.Writer, m Meta, name string, content []byte, tempDir string) (err error) {
	dir, err := os.MkdirTemp(tempDir, "backup-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
		return err
	}
	return Write(w, m, dir)
}

// ReadDocument verifies a backup written by WriteDocument and returns its file, which may have at most limit bytes.
func ReadDocument(r io.Reader, name string, limit int64) (content []byte, err error) {
	_, err = read(r, func(files io.Reader) error {
		archive := tar.NewReader(files)
		header, err := archive.Next()
		if err != nil {
			return err
		}
		if header.Name != name || header.Size > limit {
			return fmt.Errorf("expected %s of at most %d bytes, found %q of %d", name, limit, header.Name, header.Size)
		}
		if content, err = io.ReadAll(archive); err != nil {
			return err
		}
		if _, err := archive.Next(); !errors.Is(err, io.EOF) {
			return fmt.Errorf("expected nothing after %s", name)
		}
		return nil
	})
	return content, err
}
