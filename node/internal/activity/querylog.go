package activity

import (
	"time"

	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/redact"
)

// textMax is how many bytes of a statement, and of its parameters, are logged.
const textMax = 16 << 10

// QueryLog holds the settings of the query log.
type QueryLog struct {
	Enabled, Begins, Parameters bool
	Threshold                   time.Duration
}

func (s *Statement) logEnd(took time.Duration, rows int64, err error) {
	t := s.tx
	waited := t.waits.Take() // also below the threshold, or the next statement would report them
	if took < t.request.QueryLog.Threshold {
		return
	}
	outcome := []any{"milliseconds", float64(took.Microseconds()) / 1000, "rows", rows}
	if waited != "" {
		outcome = append(outcome, "waited", waited)
	}
	if err != nil {
		outcome = append(outcome, "error", failure.Of(err).Code)
	}
	if t.trace.id != "" {
		outcome = append(outcome, "trace_id", t.trace.id)
	} else if t.Sampled() {
		outcome = append(outcome, "trace_id", t.trace.root.TraceID())
	}
	s.log("query", outcome...)
}

func (s *Statement) log(event string, outcome ...any) {
	r := &s.tx.request
	text, secret := redact.Statement(s.text)
	fields := []any{"database", r.Database, "client", r.Client.Client}
	if r.Login != "" {
		fields = append(fields, "user", r.Login)
	}
	fields = append(fields, "statement", truncate(text))
	if r.QueryLog.Parameters && s.params.Len() > 0 && !secret {
		fields = append(fields, "parameters", mapText(s.params))
	}
	if r.Metadata.Len() > 0 {
		fields = append(fields, "metadata", mapText(r.Metadata))
	}
	s.tx.tracker.Server.Log.Info(event, append(fields, outcome...)...)
}

func mapText(m *graph.Map) string {
	if v := graph.MapOf(m); v.Size() > 64*textMax {
		return fn.Literal(v) // only its size
	}
	return truncate(fn.ToText(graph.MapOf(redact.Map(m))))
}

func truncate(text string) string {
	if len(text) > textMax {
		return text[:textMax] + "…"
	}
	return text
}
