package idle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// ErrStalled means that an HTTP transfer made no progress for its timeout.
var ErrStalled = errors.New("the transfer stalled")

// Transport fails a request with ErrStalled once the other side has neither taken nor sent a byte for Timeout. Time
// between two reads of a response does not count, so the consumer may be slow.
type Transport struct {
	Base    http.RoundTripper
	Timeout time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(request.Context())
	w := &watchdog{ctx: ctx, cancel: cancel, timeout: t.Timeout}
	w.timer = time.AfterFunc(t.Timeout, func() { cancel(fmt.Errorf("%w: no data for %v", ErrStalled, t.Timeout)) })
	request = request.WithContext(ctx)
	if request.Body != nil && request.Body != http.NoBody {
		request.Body = requestBody{request.Body, w}
	}
	response, err := t.Base.RoundTrip(request)
	w.answered.Store(true)
	w.timer.Stop()
	if err != nil {
		err = w.explain(err)
		cancel(nil)
		return nil, err
	}
	response.Body = responseBody{response.Body, w}
	return response, nil
}

type watchdog struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	timeout  time.Duration
	timer    *time.Timer
	answered atomic.Bool
}

func (w *watchdog) explain(err error) error {
	if cause := context.Cause(w.ctx); err != nil && err != io.EOF && errors.Is(cause, ErrStalled) {
		return cause
	}
	return err
}

type requestBody struct {
	io.ReadCloser
	w *watchdog
}

func (b requestBody) Read(p []byte) (int, error) {
	if !b.w.answered.Load() {
		b.w.timer.Reset(b.w.timeout)
	}
	return b.ReadCloser.Read(p)
}

type responseBody struct {
	io.ReadCloser
	w *watchdog
}

func (b responseBody) Read(p []byte) (int, error) {
	b.w.timer.Reset(b.w.timeout)
	n, err := b.ReadCloser.Read(p)
	b.w.timer.Stop()
	return n, b.w.explain(err)
}

func (b responseBody) Close() error {
	defer b.w.cancel(nil)
	return b.ReadCloser.Close()
}
