package telemetry

import (
	"context"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// Attributes by which transactions are searched and access to them is decided.
const (
	KeyDatabase    = "db.namespace"
	KeyStatement   = "db.query.text"
	KeySummary     = "db.query.summary"
	KeyFingerprint = "graticule.fingerprint"
	KeyAccess      = "graticule.access" // "write" if the transaction has an updating statement
	KeyUser        = "user.name"
)

// summaryNames exports root spans under their statement's summary, as the database semantic conventions ask.
type summaryNames struct{ sdktrace.SpanExporter }

// ExportSpans renames and sends spans.
func (e summaryNames) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	out := make([]sdktrace.ReadOnlySpan, len(spans))
	for i, s := range spans {
		out[i] = s
		if summary := valueOf(s, KeySummary).AsString(); summary != "" {
			out[i] = renamed{s, summary}
		}
	}
	return e.SpanExporter.ExportSpans(ctx, out)
}

type renamed struct {
	sdktrace.ReadOnlySpan
	name string
}

// Name returns the new name.
func (r renamed) Name() string { return r.name }
