package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"graticule/internal/durable"
)

// tableInMemoryMax is the largest table that Check holds in memory. A table's index stands at its end, so it cannot be
// verified as it streams by.
const tableInMemoryMax = 128 << 20

// Check reads a whole backup and keeps nothing of it. It verifies the backup's checksum and every block of the tables
// inside, which may have been damaged before that checksum was made.
func Check(r io.Reader) (Meta, error) {
	var c checker
	m, err := read(r, c.archive)
	switch {
	case c.failure != nil:
		return m, c.failure
	case err == nil && c.store && c.damage != nil:
		return m, fmt.Errorf("the backup cannot be restored: %w", c.damage)
	}
	return m, err
}

type checker struct {
	store   bool  // the files are those of a store; its marker follows the tables
	damage  error // of the first table that has any
	failure error // of this machine, not of the backup
	table   bytes.Buffer
}

func (c *checker) archive(files io.Reader) error {
	for t := tar.NewReader(files); ; {
		h, err := t.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			c.store = c.store || durable.MarksStore(h.Name)
			err = c.file(h, t)
		}
		if err != nil {
			return fmt.Errorf("read archive: %w", err)
		}
	}
}

func (c *checker) file(h *tar.Header, content io.Reader) error {
	switch {
	case c.damage != nil || !durable.IsTable(h.Name):
		_, err := io.Copy(io.Discard, content)
		return err
	case h.Size <= tableInMemoryMax:
		c.table.Reset()
		if _, err := c.table.ReadFrom(content); err != nil {
			return err
		}
		return c.verify(h, bytes.NewReader(c.table.Bytes()))
	}
	f, err := os.CreateTemp("", "graticule-table-")
	if err != nil {
		return c.fail(h, err)
	}
	defer func() { _, _ = f.Close(), os.Remove(f.Name()) }()
	if _, err := io.Copy(f, content); err != nil {
		if own := new(*os.PathError); errors.As(err, own) && (*own).Path == f.Name() {
			return c.fail(h, err)
		}
		return err
	}
	return c.verify(h, f)
}

func (c *checker) verify(h *tar.Header, table io.ReaderAt) error {
	switch err := durable.VerifyTable(context.Background(), h.Name, table, h.Size); {
	case errors.Is(err, durable.ErrDamaged):
		c.damage = err
	case err != nil:
		return c.fail(h, err)
	}
	return nil
}

func (c *checker) fail(h *tar.Header, err error) error {
	c.failure = fmt.Errorf("verify a table of %d MiB in a temporary file (set TMPDIR to choose its folder): %w", h.Size>>20, err)
	return c.failure
}
