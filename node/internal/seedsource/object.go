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

// Tree opens the folder of an archive, for which confined users get nothing either.
func (o Opener) Tree(ctx context.Context, uri string) (objectstore.Tree, error) {
	if o.Confined {
		return nil, errors.New("archives need the SERVER MANAGEMENT privilege")
	}
	uri, err := objectstore.CleanURI(uri)
	if err != nil {
		return nil, err
	}
	transport := o.transport()
	transport.DisableKeepAlives, transport.MaxIdleConnsPerHost = false, 16 // segments are many; idle.Conn ends the rest
	return objectstore.Options{Transport: transport, IdleTimeout: o.IdleTimeout}.OpenTree(ctx, uri)
}
