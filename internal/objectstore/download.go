package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

// ErrDownload marks an error of reading that says nothing about the content of the object.
var ErrDownload = errors.New("the download failed")

// download reads an object. When the transfer breaks it continues where it was, as long as each attempt makes progress.
type download struct {
	ctx    context.Context
	cancel context.CancelFunc
	bucket *bucket
	key    string

	body         io.ReadCloser
	etag         string
	modified     time.Time
	size         int64 // negative if the server does not say
	began, taken int64 // offsets at which body began, and of the next byte
	resumed      bool
	failure      error
}

func (b *bucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	d := &download{bucket: b, key: b.prefix + name}
	d.ctx, d.cancel = context.WithCancel(ctx)
	if err := d.open(); err != nil {
		d.cancel()
		return nil, fmt.Errorf("read %s: %w", b.Locate(name), err)
	}
	return d, nil
}

// Modified returns File.Modified of a file that Get has opened.
func Modified(file io.Reader) time.Time {
	switch f := file.(type) {
	case *download:
		return f.modified
	case *os.File:
		if info, err := f.Stat(); err == nil {
			return info.ModTime()
		}
	}
	return time.Time{}
}

// missing is a refusal that also matches fs.ErrNotExist, as that of a local folder does.
type missing struct{ error }

func (missing) Is(target error) bool { return target == fs.ErrNotExist }

func (d *download) open() error {
	var options minio.GetObjectOptions
	if d.taken > 0 {
		if err := errors.Join(options.SetRange(d.taken, 0), options.SetMatchETag(d.etag)); err != nil {
			return err
		}
	}
	err := d.bucket.call(d.ctx, func(ctx context.Context, client *minio.Core) error {
		body, info, header, err := client.GetObject(ctx, d.bucket.name, d.key, options)
		switch {
		case err != nil:
			return err
		case d.taken == 0:
			d.etag, d.size, d.modified = info.ETag, info.Size, info.LastModified
		case info.ETag != d.etag || !strings.HasPrefix(header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.taken)):
			return errors.Join(errors.New("the server does not continue the same object"), body.Close())
		}
		d.body, d.began = body, d.taken
		return nil
	})
	var refusal minio.ErrorResponse
	if errors.As(err, &refusal) && refusal.StatusCode == http.StatusNotFound {
		return missing{err}
	}
	return err
}

func (d *download) Read(p []byte) (int, error) {
	for d.failure == nil {
		n, err := d.body.Read(p)
		d.taken += int64(n)
		if err == nil || err == io.EOF {
			return n, err
		}
		if d.taken == d.size {
			return n, io.EOF
		}
		if d.resume(err); n > 0 {
			return n, nil
		}
	}
	return 0, d.failure
}

// resume does not wrap the cause: an io.ErrUnexpectedEOF in the chain would be taken for a file that is too short.
func (d *download) resume(cause error) {
	_ = d.body.Close()
	if d.ctx.Err() != nil || d.resumed && d.taken == d.began {
		d.failure = fmt.Errorf("%w after %d bytes: %v", ErrDownload, d.taken, cause)
	} else if err := d.open(); err != nil {
		d.failure = fmt.Errorf("%w after %d bytes: %v; resuming it: %v", ErrDownload, d.taken, cause, err)
	}
	d.resumed = true
}

func (d *download) Close() error {
	defer d.cancel()
	return d.body.Close()
}
