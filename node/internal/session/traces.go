package session

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/cypher"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/node/internal/observe"
	"graticule/node/internal/querystats"
	"graticule/telemetry"
)

// executing begins the span of a statement's run.
func (t *tx) executing(p *cypher.Prepared) telemetry.Span {
	span := t.span.Child("cypher.execute")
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
			if state, ok := metadata.Get("tracestate"); ok && state.Kind() == graph.KindString {
				return telemetry.WithTracestate(v.AsString(), state.AsString())
			}
			return v.AsString()
		}
	}
	return ""
}

// ran measures a statement that has ended.
func (t *tx) ran(p *cypher.Prepared, began time.Time, rows int64) {
	took := time.Since(began)
	if histogram := t.latencies(); t.span.Sampled() {
		observe.Latency(t.ctx, histogram, took)
	} else {
		histogram.Observe(took.Seconds())
	}
	t.count(p, took, rows, t.failure != nil)
}

// latencies returns the statement histogram of the transaction's database. A series lasts as long as the local replica,
// so the session looks it up once for each.
func (t *tx) latencies() prometheus.Observer {
	if t.copy == nil {
		return t.n.Metrics.Statements.WithLabelValues(t.def.Name)
	}
	if s := t.s; s.latenciesOf != t.copy.Life {
		s.latenciesOf, s.latencies = t.copy.Life, t.n.Metrics.Statements.WithLabelValues(t.def.Name)
	}
	return t.s.latencies
}

// count adds an execution to the statement statistics.
func (t *tx) count(p *cypher.Prepared, took time.Duration, rows int64, failed bool) {
	if t.span.client == nil || t.span.hidden() {
		return
	}
	t.n.Metrics.Queries.Record(querystats.Execution{
		Database: accountedTo(p, t.def.Name), User: t.username(), Statement: p.Source(),
		Took: took, Rows: rows, Failed: failed,
	})
}

// watched tells whether anybody is told what the transaction waits for.
func (t *tx) watched() bool { return t.span.Sampled() || t.n != nil && t.n.Dynamic().QueryLogEnabled }
