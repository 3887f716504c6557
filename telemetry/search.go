package telemetry

import (
	"cmp"
	"slices"
	"strings"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// Query selects transactions. Zero fields match everything.
type Query struct {
	Database    string        `json:"database,omitempty"`
	Text        string        `json:"text,omitempty"` // part of the statement in any case, its fingerprint or a trace id
	MinDuration time.Duration `json:"minDuration,omitempty"`
	Failed      bool          `json:"failed,omitempty"`
	Commits     bool          `json:"commits,omitempty"` // only transactions that wrote
	From        time.Time     `json:"from,omitzero"`
	To          time.Time     `json:"to,omitzero"`
	Slowest     bool          `json:"slowest,omitempty"` // order by duration instead of newest first
	Limit       int           `json:"limit,omitempty"`
}

// Search returns the root spans of the matching transactions that began on this server and that visible admits.
func (b *Buffer) Search(q Query, visible func(database, user string) bool) []SpanInfo {
	b.mu.Lock()
	traces := make([][]sdktrace.ReadOnlySpan, 0, len(b.traces))
	for _, t := range b.traces {
		traces = append(traces, t.spans)
	}
	b.mu.Unlock()

	q.Text = strings.ToLower(q.Text)
	found := []SpanInfo{}
	for _, spans := range traces {
		for _, s := range spans {
			if isRoot(s) && q.matches(s) && (!q.Commits || committed(s, spans)) &&
				visible(valueOf(s, KeyDatabase).AsString(), valueOf(s, KeyUser).AsString()) {
				found = append(found, infoOf(s))
			}
		}
	}
	return q.Top(found)
}

// Top sorts spans in the query's order and applies its limit. It also merges the results of several servers.
func (q Query) Top(spans []SpanInfo) []SpanInfo {
	slices.SortFunc(spans, func(a, b SpanInfo) int {
		if q.Slowest && a.Micros != b.Micros {
			return cmp.Compare(b.Micros, a.Micros)
		}
		return b.Start.Compare(a.Start)
	})
	if q.Limit > 0 && len(spans) > q.Limit {
		return spans[:q.Limit]
	}
	return spans
}

func (q Query) matches(s sdktrace.ReadOnlySpan) bool {
	switch {
	case durationOf(s) < q.MinDuration,
		q.Failed && !hasFailed(s),
		s.EndTime().Before(q.From),
		!q.To.IsZero() && s.StartTime().After(q.To),
		q.Database != "" && !strings.EqualFold(q.Database, valueOf(s, KeyDatabase).AsString()):
		return false
	}
	return q.Text == "" || q.Text == s.SpanContext().TraceID().String() || q.Text == valueOf(s, KeyFingerprint).AsString() ||
		strings.Contains(strings.ToLower(valueOf(s, KeyStatement).AsString()), q.Text)
}

func committed(root sdktrace.ReadOnlySpan, spans []sdktrace.ReadOnlySpan) bool {
	if valueOf(root, KeyAccess).AsString() == "write" && !hasFailed(root) { // its commit may be on another server
		return true
	}
	return slices.ContainsFunc(spans, func(s sdktrace.ReadOnlySpan) bool {
		return s.Name() == "tx.commit" && s.Parent().SpanID() == root.SpanContext().SpanID()
	})
}
