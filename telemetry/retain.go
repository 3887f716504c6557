package telemetry

import (
	"context"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
)

// DefaultSlowThreshold is well above a commit between continents.
const DefaultSlowThreshold = 500 * time.Millisecond

// retainedPerSecond bounds the work spent on slow transactions, and on failed ones, during an outage.
const retainedPerSecond = 100

const keyRetained = "graticule.retained"

// Retain starts, backdated, the root span of an unsampled transaction that turned out slow or failed. For any other
// it returns the zero Span. The span stays on this server: the sampler alone decides what is exported.
func (t *Telemetry) Retain(name, traceparent string, began time.Time, failed bool) Span {
	if t == nil || !failed && time.Since(began) < t.buffer.slow {
		return Span{}
	}
	why, limit := "slow", &t.slowQuota
	if failed {
		why, limit = "failed", &t.failedQuota
	}
	if !limit.take(time.Now(), retainedPerSecond) {
		return Span{}
	}
	ctx := context.Background()
	if remote, ok := t.clientContext(traceparent); ok {
		ctx = trace.ContextWithRemoteSpanContext(ctx, remote)
	}
	_, s := t.local.Start(ctx, name, trace.WithSpanKind(trace.SpanKindServer), trace.WithTimestamp(began),
		trace.WithAttributes(attribute.String(keyRetained, why)))
	return Span{s, t}
}

// Phase adds a finished child to a span that Retain returned.
func (s Span) Phase(name string, began, ended time.Time) {
	if s.s != nil {
		_, child := s.t.local.Start(trace.ContextWithSpan(context.Background(), s.s), name, trace.WithTimestamp(began))
		child.End(trace.WithTimestamp(ended))
	}
}

// quota admits a number of events in each second.
type quota struct {
	mu     sync.Mutex
	second int64
	used   int
}

func (q *quota) take(now time.Time, limit int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Unix() != q.second {
		q.second, q.used = now.Unix(), 0
	}
	q.used++
	return q.used <= limit
}
