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

func (d directory) List(ctx context.Context) ([]string, error) { return namesOf(d.Files(ctx)) }

func (d directory) Files(context.Context) (files []File, _ error) {
	entries, err := os.ReadDir(d.Locate("."))
	for _, e := range entries {
		if e.IsDir() {
			continue
		}
		f := File{Name: e.Name()}
		if info, err := e.Info(); err == nil { // otherwise only its name is known
			f.Size, f.Modified = info.Size(), info.ModTime()
		}
		files = append(files, f)
	}
	return files, err
}

func (d directory) Delete(_ context.Context, name string) error { return os.Remove(d.Locate(name)) }
