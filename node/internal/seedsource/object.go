package seedsource

import (
	"context"
	"errors"
	"io"

	"graticule/internal/objectstore"
)

// Object opens an s3:// or gs:// URI. It uses the server's own credentials, which can usually read the backups of
// every database, so confined users get nothing.
func (o Opener) Object(ctx context.Context, uri string) (io.ReadCloser, error) {
	if o.Confined {
		return nil, errors.New("seeds in object storage need the SERVER MANAGEMENT privilege")
	}
	return objectstore.Options{Transport: o.transport(), IdleTimeout: o.IdleTimeout}.OpenObject(ctx, uri)
}
