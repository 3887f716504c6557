package session

import (
	"context"
	"net"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/telemetry"
)

// trace begins the trace of a client's transaction, or goes on with the client's own.
func (s *session) trace(ctx context.Context, name string, cfg bolt.TxConfig) (context.Context, telemetry.Span) {
	ctx, root := s.n.Traces.Root(ctx, name, traceparent(cfg.Metadata))
	if root.Sampled() {
		root.Text("db.system.name", "graticule")
		if host, _, err := net.SplitHostPort(s.info.Client); err == nil {
			root.Text("client.address", host)
		}
	}
	return ctx, root
}

// executing begins the span of a statement's run.
func (t *tx) executing(p *cypher.Prepared) telemetry.Span {
	_, span := t.n.Traces.Start(t.ctx, "cypher.execute")
	if span.Sampled() {
		span.Text("db.query.text", cut(parser.Masked(p.Source())))
	}
	return span
}

// fails notes the error that a transaction's client is told, for its trace.
func (t *tx) fails(err error) error {
	if t.failure == nil {
		t.failure = err
	}
	return err
}

// outcome is the error that ended the transaction, if any did.
func (t *tx) outcome() error {
	if t.failure != nil {
		return t.failure
	}
	return context.Cause(t.ctx)
}

// traceparent gives the W3C trace context that a client put into the metadata
// of its transaction, "" for none.
func traceparent(metadata *graph.Map) string {
	if metadata != nil {
		if v, ok := metadata.Get("traceparent"); ok && v.Kind() == graph.KindString {
			return v.AsString()
		}
	}
	return ""
}

// ran measures a statement that has ended.
func (t *tx) ran(began time.Time) {
	t.n.Metrics.Statements.WithLabelValues(t.def.Name).Observe(time.Since(began).Seconds())
}

// watched tells whether anybody is told what the transaction waits for.
func (t *tx) watched() bool { return t.span.Sampled() || t.n != nil && t.n.Dynamic().QueryLogEnabled }
