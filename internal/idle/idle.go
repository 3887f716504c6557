package idle

import (
	"context"
	"io"
	"net"
	"time"
)

// chunkSize is how much must be written within one timeout.
const chunkSize = 64 << 10

// Write writes b in chunks and calls progress before each.
func Write(w io.Writer, b []byte, progress func()) (written int, err error) {
	for written < len(b) && err == nil {
		progress()
		var n int
		n, err = w.Write(b[written:min(written+chunkSize, len(b))])
		written += n
	}
	return written, err
}

// Conn is a connection whose reads and writes fail with os.ErrDeadlineExceeded after Timeout without progress. Time
// between calls does not count.
type Conn struct {
	net.Conn
	Timeout time.Duration
}

// Read implements io.Reader.
func (c Conn) Read(b []byte) (int, error) {
	_ = c.SetReadDeadline(time.Now().Add(c.Timeout)) // on a closed connection the read fails too
	return c.Conn.Read(b)
}

// Write implements io.Writer.
func (c Conn) Write(b []byte) (int, error) {
	return Write(c.Conn, b, func() { _ = c.SetWriteDeadline(time.Now().Add(c.Timeout)) })
}

type renewKey struct{}

// WithTimeout returns a context that ends, with the cause context.DeadlineExceeded, once no stream passed to Track has
// made progress for timeout.
func WithTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeout, func() { cancel(context.DeadlineExceeded) })
	renew := func() { timer.Reset(timeout) }
	return context.WithValue(ctx, renewKey{}, renew), func() { timer.Stop(); cancel(nil) }
}

// Track makes progress on rw renew the timeout of ctx, if that comes from WithTimeout.
func Track(ctx context.Context, rw io.ReadWriter) io.ReadWriter {
	if renew, ok := ctx.Value(renewKey{}).(func()); ok {
		return tracked{rw, renew}
	}
	return rw
}

type tracked struct {
	rw    io.ReadWriter
	renew func()
}

func (t tracked) Read(b []byte) (int, error) {
	t.renew()
	return t.rw.Read(b)
}

func (t tracked) Write(b []byte) (int, error) { return Write(t.rw, b, t.renew) }
