package objectstore

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"graticule/internal/durable"
)

// Tree is a directory with its subdirectories, or a prefix in a bucket. Names are paths with slashes.
type Tree interface {
	// Put stores everything r yields. The file appears only if r ends with io.EOF.
	Put(ctx context.Context, name string, r io.Reader) error
	// Write is Put in one request.
	Write(ctx context.Context, name string, content []byte) error
	// Create is Write that fails with fs.ErrExist instead of replacing a file, on servers that can tell. It alone
	// makes the root of a local tree, so that writing to a shared folder that is not mounted fails.
	Create(ctx context.Context, name string, content []byte) error
	// Get opens a file for reading. The error for a missing one matches fs.ErrNotExist.
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// Walk returns the files below dir whose names sort after the given one, in that order.
	Walk(ctx context.Context, dir, after string) ([]File, error)
	// WalkTo is Walk that ends with the first name that does not sort before last, unless that is empty.
	WalkTo(ctx context.Context, dir, after, last string) ([]File, error)
	// Delete removes a file, if it is there.
	Delete(ctx context.Context, name string) error
	// Locate returns the path or URI of a file.
	Locate(name string) string
}

// File is an entry of a Tree.
type File struct {
	Name string
	Size int64
	// Modified is when it was stored, by the clock of the storage; zero if that does not tell.
	Modified time.Time
}

// CleanURI checks a file://, s3:// or gs:// URI and returns one spelling for all that name the same Tree.
func CleanURI(uri string) (string, error) {
	u, err := url.Parse(uri)
	switch {
	case err != nil || !slices.Contains([]string{"file", "s3", "gs"}, u.Scheme):
		return "", errors.New("expected s3://bucket/path, gs://bucket/path or file:///path")
	case u.Scheme != "file":
		if _, err := parse(uri); err != nil {
			return "", err
		}
	case u.Host != "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" || path.Clean(u.Path) == "/" || !path.IsAbs(u.Path):
		return "", errors.New("a file URI has three slashes and then only the path of a folder: file:///path")
	}
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: strings.TrimSuffix(path.Clean("/"+u.Path), "/")}).String(), nil
}

// OpenTree opens a local path, or a URI that CleanURI accepts.
func (o Options) OpenTree(ctx context.Context, location string) (Tree, error) {
	if !IsURI(location) {
		return localTree{directory(location)}, nil
	}
	clean, err := CleanURI(location)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(clean)
	if err != nil {
		return nil, err
	}
	if u.Scheme == "file" {
		return localTree{directory(u.Path)}, nil
	}
	b, err := o.openBucket(ctx, u.Scheme, u.Host, strings.Trim(u.Path, "/"))
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (b *bucket) Write(ctx context.Context, name string, content []byte) error {
	return b.write(ctx, name, content, minio.PutObjectOptions{})
}

func (b *bucket) Create(ctx context.Context, name string, content []byte) error {
	var options minio.PutObjectOptions
	options.SetMatchETagExcept("*")
	var refusal minio.ErrorResponse
	err := b.write(ctx, name, content, options)
	switch errors.As(err, &refusal); refusal.StatusCode {
	case http.StatusPreconditionFailed, http.StatusConflict:
		return fmt.Errorf("write %s: %w", b.Locate(name), fs.ErrExist)
	case http.StatusNotImplemented:
		return b.Write(ctx, name, content)
	}
	return err
}

func (b *bucket) write(ctx context.Context, name string, content []byte, options minio.PutObjectOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sum := md5.Sum(content)
	options.DisableContentSha256 = true
	err := b.call(ctx, func(ctx context.Context, client *minio.Core) error {
		_, err := client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(content), int64(len(content)),
			base64.StdEncoding.EncodeToString(sum[:]), "", options)
		return err
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", b.Locate(name), err)
	}
	return nil
}

func (b *bucket) Walk(ctx context.Context, dir, after string) ([]File, error) {
	return b.WalkTo(ctx, dir, after, "")
}

// sortedProof is how many names in order show that a server lists in order, which some do not.
const sortedProof = 32

func (b *bucket) WalkTo(ctx context.Context, dir, after, last string) (files []File, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	options := minio.ListObjectsOptions{Prefix: b.prefix + dir + "/", Recursive: true}
	if after != "" {
		options.StartAfter = b.prefix + after
	}
	err = b.call(ctx, func(ctx context.Context, client *minio.Core) error {
		files = nil
		sorted := true
		for object := range client.ListObjectsIter(ctx, b.name, options) {
			if object.Err != nil {
				return object.Err
			}
			if name := strings.TrimPrefix(object.Key, b.prefix); name > after {
				sorted = sorted && (len(files) == 0 || files[len(files)-1].Name < name)
				files = append(files, File{name, object.Size, object.LastModified})
				if sorted && last != "" && name >= last && len(files) >= sortedProof {
					break
				}
			}
		}
		return ctx.Err() // a cancelled listing just ends
	})
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", b.Locate(dir), err)
	}
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	if i := slices.IndexFunc(files, func(f File) bool { return f.Name >= last }); last != "" && i >= 0 {
		files = files[:i+1]
	}
	return files, nil
}

type localTree struct{ directory }

func (t localTree) Put(ctx context.Context, name string, r io.Reader) error {
	if err := t.makeFolder(path.Dir(name)); err != nil {
		return err
	}
	return directory(t.Locate(path.Dir(name))).Put(ctx, path.Base(name), r)
}

// makeFolder durably makes a folder below the root, which must exist.
func (t localTree) makeFolder(dir string) error {
	_, err := os.Stat(t.Locate(dir))
	if dir == "." || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := t.makeFolder(path.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(t.Locate(dir), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.Sync(t.Locate(path.Dir(dir)))
}

func (t localTree) Write(ctx context.Context, name string, content []byte) error {
	return t.Put(ctx, name, bytes.NewReader(content))
}

func (t localTree) Create(ctx context.Context, name string, content []byte) error {
	if err := durable.Folder(t.Locate(".")); err != nil {
		return err
	}
	staged := fmt.Sprintf("%s.%x.part", name, md5.Sum(content))
	if err := t.Write(ctx, staged, content); err != nil {
		return err
	}
	defer func() { _ = os.Remove(t.Locate(staged)) }()
	err := os.Link(t.Locate(staged), t.Locate(name))
	if err != nil && !errors.Is(err, fs.ErrExist) { // some shared file systems have no links
		if _, err = os.Lstat(t.Locate(name)); err == nil {
			return fs.ErrExist
		}
		err = os.Rename(t.Locate(staged), t.Locate(name))
	}
	if err != nil {
		return err
	}
	return durable.Sync(filepath.Dir(t.Locate(name)))
}

func (t localTree) Walk(ctx context.Context, dir, after string) ([]File, error) {
	return t.WalkTo(ctx, dir, after, "")
}

func (t localTree) WalkTo(ctx context.Context, dir, after, last string) (files []File, _ error) {
	if _, err := os.Stat(t.Locate(".")); err != nil {
		return nil, err
	}
	err := fs.WalkDir(os.DirFS(t.Locate(".")), dir, func(name string, e fs.DirEntry, err error) error {
		var info fs.FileInfo
		switch {
		case err != nil:
		case e.IsDir() && name < after && !strings.HasPrefix(after, name+"/"):
			return fs.SkipDir
		case !e.IsDir() && name > after:
			if info, err = e.Info(); err == nil {
				if files = append(files, File{name, info.Size(), info.ModTime()}); last != "" && name >= last {
					return fs.SkipAll
				}
			}
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) { // never made, or deleted meanwhile
			return ctx.Err()
		}
		return fmt.Errorf("list %s: %w", t.Locate(dir), err)
	})
	return files, err
}

func (t localTree) Delete(ctx context.Context, name string) error {
	if err := t.directory.Delete(ctx, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	dir := path.Dir(name)
	for dir != "." && os.Remove(t.Locate(dir)) == nil { // only empty ones go
		dir = path.Dir(dir)
	}
	return nil
}
