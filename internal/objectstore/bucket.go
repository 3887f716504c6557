package objectstore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"graticule/internal/host"
	"graticule/internal/idle"
)

const (
	// An upload has at most 10,000 parts and its size is unknown in advance. Parts start small, since one is held
	// in memory, and double after every partsPerSize, which is enough for 8 TiB.
	firstPartSize = 8 << 20
	partsPerSize  = 1000

	abortTimeout = 10 * time.Second
)

// bucket is a Folder in object storage.
type bucket struct {
	*connection
	scheme, name string
	prefix       string // empty, or ends with a slash
}

func (o Options) openBucket(ctx context.Context, scheme, name, prefix string) (*bucket, error) {
	b := &bucket{scheme: scheme, name: name}
	if prefix != "" {
		b.prefix = prefix + "/"
	}
	var err error
	transport := o.Transport
	if transport == nil {
		t, err := minio.DefaultTransport(true)
		if err != nil {
			return nil, err
		}
		t.ResponseHeaderTimeout = 0 // the idle timeout covers it
		t.DialContext = cmp.Or(o.Host, host.FromContext(ctx)).Dialer(t.DialContext)
		transport = t
	}
	b.connection, err = connect(ctx, scheme, idle.Transport{Base: transport, Timeout: cmp.Or(o.IdleTimeout, IdleTimeout)})
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (b *bucket) Locate(name string) string {
	return (&url.URL{Scheme: b.scheme, Host: b.name, Path: "/" + b.prefix + name}).String()
}

// Put drives the multipart upload itself. The client's own PutObject takes io.ErrUnexpectedEOF from r for the end
// of the file, and would publish a download that was cut off.
func (b *bucket) Put(ctx context.Context, name string, r io.Reader) error {
	key := b.prefix + name
	ctx, done := context.WithCancel(ctx)
	defer done()
	var upload string
	err := b.call(ctx, func(ctx context.Context, client *minio.Core) (err error) {
		upload, err = client.NewMultipartUpload(ctx, b.name, key, minio.PutObjectOptions{})
		return err
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", b.Locate(name), err)
	}
	parts, err := b.putParts(ctx, key, upload, r)
	if err == nil {
		err = b.call(ctx, func(ctx context.Context, client *minio.Core) error {
			_, err := client.CompleteMultipartUpload(ctx, b.name, key, upload, parts, minio.PutObjectOptions{})
			return err
		})
	}
	if err != nil {
		cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
		defer cancel()
		_ = b.call(cleanup, func(ctx context.Context, client *minio.Core) error { // leftover parts are invisible to readers
			return client.AbortMultipartUpload(ctx, b.name, key, upload)
		})
		return fmt.Errorf("write %s: %w", b.Locate(name), err)
	}
	return nil
}

func (b *bucket) putParts(ctx context.Context, key, upload string, r io.Reader) ([]minio.CompletePart, error) {
	var parts []minio.CompletePart
	var buf bytes.Buffer
	for {
		buf.Reset()
		size := int64(firstPartSize) << (len(parts) / partsPerSize)
		n, err := buf.ReadFrom(io.LimitReader(r, size))
		if err != nil || n == 0 && len(parts) > 0 {
			return parts, err
		}
		sum := md5.Sum(buf.Bytes()) // the one checksum that every compatible server verifies
		var part minio.ObjectPart
		err = b.call(ctx, func(ctx context.Context, client *minio.Core) (err error) {
			part, err = client.PutObjectPart(ctx, b.name, key, upload, len(parts)+1, bytes.NewReader(buf.Bytes()), n,
				minio.PutObjectPartOptions{Md5Base64: base64.StdEncoding.EncodeToString(sum[:]), DisableContentSha256: true})
			return err
		})
		if err != nil {
			return nil, err
		}
		parts = append(parts, minio.CompletePart{PartNumber: part.PartNumber, ETag: part.ETag})
		if n < size {
			return parts, nil
		}
	}
}

func (b *bucket) List(ctx context.Context) ([]string, error) { return namesOf(b.Files(ctx)) }

func (b *bucket) Files(ctx context.Context) (files []File, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	err = b.call(ctx, func(ctx context.Context, client *minio.Core) error {
		files = nil
		for object := range client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix}) {
			if object.Err != nil {
				return object.Err
			}
			if name := strings.TrimPrefix(object.Key, b.prefix); name != "" && !strings.Contains(name, "/") {
				files = append(files, File{name, object.Size, object.LastModified})
			}
		}
		return ctx.Err() // a cancelled listing just ends
	})
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", b.Locate(""), err)
	}
	return files, nil
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	err := b.call(ctx, func(ctx context.Context, client *minio.Core) error {
		return client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})
	})
	var refusal minio.ErrorResponse
	if errors.As(err, &refusal) && refusal.Code == minio.NoSuchKey { // as Cloud Storage answers; S3 reports success
		return nil
	} else if err != nil {
		return fmt.Errorf("delete %s: %w", b.Locate(name), err)
	}
	return nil
}
