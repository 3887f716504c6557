package observe

import (
	"context"

	"graticule/telemetry"
)

// SpanIDs gives the trace id and the span id that ctx carries to another server, nil for none.
func SpanIDs(ctx context.Context) []byte {
	trace, span := telemetry.Carried(ctx)
	if trace == [16]byte{} {
		return nil
	}
	return append(trace[:], span[:]...)
}

// WithSpan is ctx with the span of another server that spanIDs gave there.
func WithSpan(ctx context.Context, ids []byte) context.Context {
	if len(ids) != 24 {
		return ctx
	}
	return telemetry.Remote(ctx, [16]byte(ids), [8]byte(ids[16:]))
}

type traceparentKey struct{}

// WithTraceparent carries the traceparent header of an HTTP request to its transaction.
func WithTraceparent(ctx context.Context, header string) context.Context {
	return context.WithValue(ctx, traceparentKey{}, header)
}

// Traceparent returns what WithTraceparent stored, or "".
func Traceparent(ctx context.Context) string {
	header, _ := ctx.Value(traceparentKey{}).(string)
	return header
}
