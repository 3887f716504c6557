package objectstore

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"sync"

	"github.com/minio/minio-go/v7"

	"graticule/internal/idle"
)

// stallsMax is how many requests in a row may stall. The library would wait for ten.
const stallsMax = 2

var regionName = regexp.MustCompile(`^[a-z0-9-]{1,40}$`)

// connection is a client that follows its bucket to another region and gives up on a silent server.
type connection struct {
	transport   http.RoundTripper
	credentials *chain // nil for Cloud Storage

	mu     sync.Mutex
	client *minio.Core
	region string
}

func connect(ctx context.Context, scheme string, transport http.RoundTripper) (c *connection, err error) {
	c = &connection{transport: stallCounter{transport}}
	if scheme == "gs" {
		c.client, err = googleClient(ctx, c.transport)
		return c, err
	}
	if c.region, err = s3Region(); err != nil {
		return nil, err
	}
	c.credentials = newChain()
	c.client, err = s3Client(c.transport, c.region, c.credentials)
	return c, err
}

// call makes one request, and repeats it if the refusal names another region as the bucket's.
func (c *connection) call(ctx context.Context, request func(context.Context, *minio.Core) error) error {
	c.mu.Lock()
	client, region := c.client, c.region
	c.mu.Unlock()
	err := withStallLimit(ctx, client, request)
	if err == nil || c.credentials == nil {
		return err
	}
	if actual := minio.ToErrorResponse(err).Region; actual != region && regionName.MatchString(actual) {
		if client, err = s3Client(c.transport, actual, c.credentials); err != nil {
			return err
		}
		c.mu.Lock()
		c.client, c.region = client, actual
		c.mu.Unlock()
		if err = withStallLimit(ctx, client, request); err == nil {
			return nil
		}
	}
	return c.credentials.explain(err)
}

// stalls counts for one call, whose attempts the library makes one after the other.
type stalls struct {
	count  int
	cancel context.CancelCauseFunc
}

type stallsKey struct{}

// withStallLimit leaves the context of a successful request alive, since its body may still be read.
func withStallLimit(ctx context.Context, client *minio.Core, request func(context.Context, *minio.Core) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	err := request(context.WithValue(ctx, stallsKey{}, &stalls{cancel: cancel}), client)
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, idle.ErrStalled) {
		return cause
	}
	return err
}

type stallCounter struct{ base http.RoundTripper }

func (t stallCounter) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.base.RoundTrip(request)
	if s, ok := request.Context().Value(stallsKey{}).(*stalls); ok && errors.Is(err, idle.ErrStalled) {
		if s.count++; s.count >= stallsMax {
			s.cancel(err)
		}
	}
	return response, err
}
