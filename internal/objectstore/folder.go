package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"graticule/internal/host"
)

// IdleTimeout is how long a transfer may make no progress by default. A stalled request is tried once more.
const IdleTimeout = 90 * time.Second

// Options say how buckets are reached. The zero value uses a default transport and IdleTimeout.
type Options struct {
	Transport   http.RoundTripper
	IdleTimeout time.Duration
	Host        *host.Host // dials unless there is a Transport; nil is that of the context
}

// Folder is a directory, or a prefix in a bucket. Names contain no slash.
type Folder interface {
	// Put stores everything r yields. The file appears only if r ends with io.EOF.
	Put(ctx context.Context, name string, r io.Reader) error
	// Get opens a file for reading.
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// List returns the names of the files directly in the folder.
	List(ctx context.Context) ([]string, error)
	// Files is List with sizes and times.
	Files(ctx context.Context) ([]File, error)
	// Delete removes a file.
	Delete(ctx context.Context, name string) error
	// Locate returns the path or URI of a file, in the form that Open accepts.
	Locate(name string) string
}

// IsURI reports whether location is a URI rather than a local path.
func IsURI(location string) bool { return strings.Contains(location, "://") }

// OpenFolder opens a local path, s3://bucket/prefix or gs://bucket/prefix.
func (o Options) OpenFolder(ctx context.Context, location string) (Folder, error) {
	if !IsURI(location) {
		return directory(location), nil
	}
	u, err := parse(location)
	if err != nil {
		return nil, err
	}
	b, err := o.openBucket(ctx, u.Scheme, u.Host, strings.Trim(u.Path, "/"))
	if err != nil {
		return nil, err
	}
	return b, nil
}

// OpenFolder is that of the zero Options.
func OpenFolder(ctx context.Context, location string) (Folder, error) {
	return Options{}.OpenFolder(ctx, location)
}

// Open is that of the zero Options.
func Open(ctx context.Context, location string) (io.ReadCloser, error) {
	return Options{}.Open(ctx, location)
}

// Open opens one file by its local path, or as s3://bucket/key or gs://bucket/key.
func (o Options) Open(ctx context.Context, location string) (io.ReadCloser, error) {
	if !IsURI(location) {
		return directory("").Get(ctx, location)
	}
	return o.OpenObject(ctx, location)
}

// OpenObject opens s3://bucket/key or gs://bucket/key.
func (o Options) OpenObject(ctx context.Context, location string) (io.ReadCloser, error) {
	u, err := parse(location)
	if err != nil {
		return nil, err
	}
	if u.Path == "" || strings.HasSuffix(u.Path, "/") {
		return nil, fmt.Errorf("%s names a folder, not a file", location)
	}
	b, err := o.openBucket(ctx, u.Scheme, u.Host, "")
	if err != nil {
		return nil, err
	}
	return b.Get(ctx, strings.TrimPrefix(u.Path, "/"))
}

// parse never repeats the URI in an error, since a rejected one may hold credentials.
func parse(location string) (*url.URL, error) {
	u, err := url.Parse(location)
	switch {
	case err != nil:
		return nil, errors.New("malformed URI: expected s3://bucket/path or gs://bucket/path")
	case u.Scheme != "s3" && u.Scheme != "gs":
		return nil, fmt.Errorf("unsupported scheme %q: expected a local path, s3:// or gs://", u.Scheme)
	case u.Host == "":
		return nil, errors.New("the URI names no bucket")
	case u.User != nil || u.Port() != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, errors.New("the URI may hold only a bucket and a path: " +
			"the endpoint and credentials come from the environment")
	}
	return u, nil
}

func namesOf(files []File, err error) (names []string, _ error) {
	for _, f := range files {
		names = append(names, f.Name)
	}
	return names, err
}
