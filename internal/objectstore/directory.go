package objectstore

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// directory is a Folder on the local file system.
type directory string

func (d directory) Locate(name string) string { return filepath.Join(string(d), name) }

func (d directory) Put(_ context.Context, name string, r io.Reader) error {
	dir := d.Locate(".")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	part, err := os.CreateTemp(dir, "*.part")
	if err != nil {
		return err
	}
	_, err = io.Copy(part, r)
	if err = errors.Join(err, part.Sync(), part.Close()); err == nil {
		err = os.Rename(part.Name(), d.Locate(name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(part.Name()))
	}
	// The rename must be durable before a caller deletes older files.
	parent, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(parent.Sync(), parent.Close())
}

func (d directory) Get(_ context.Context, name string) (io.ReadCloser, error) {
	return os.Open(d.Locate(name))
}

func (d directory) List(context.Context) ([]string, error) {
	entries, err := os.ReadDir(d.Locate("."))
	var names []string
	for _, e := range entries {
		if !e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}

func (d directory) Delete(_ context.Context, name string) error { return os.Remove(d.Locate(name)) }
