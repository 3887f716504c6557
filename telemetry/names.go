package telemetry

import (
	"context"
	"slices"
	"strings"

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

// naming decides what root spans are called outside the server. Queries in trace stores select by name, so by default
// it is bolt.run or bolt.transaction for every protocol. The database semantic conventions are opt-in.
type naming struct {
	sdktrace.SpanExporter
	byStatement bool
}

// ExportSpans renames and sends spans.
func (e naming) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	out := slices.Clone(spans)
	for i, s := range spans {
		if isRoot(s) {
			out[i] = renamed{s, e.nameOf(s)}
		}
	}
	return e.SpanExporter.ExportSpans(ctx, out)
}

func (e naming) nameOf(root sdktrace.ReadOnlySpan) string {
	operation, overHTTP := strings.CutPrefix(root.Name(), "http.")
	summary := valueOf(root, KeySummary).AsString()
	switch {
	case !e.byStatement && overHTTP:
		return "bolt." + operation
	case !e.byStatement || summary == "":
		return root.Name()
	case overHTTP:
		return "HTTP " + summary
	}
	return summary
}

type renamed struct {
	sdktrace.ReadOnlySpan
	name string
}

// Name returns the new name.
func (r renamed) Name() string { return r.name }
