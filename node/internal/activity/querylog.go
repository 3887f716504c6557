package activity

import (
	"cmp"
	"context"
	"log/slog"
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
	ObfuscateLiterals           bool
	Threshold                   time.Duration
}

// queryLine is one record of the query log.
type queryLine struct {
	event                       string // start, success or fail
	statement, params, metadata string
	took                        time.Duration
	rows                        int64
	waited, code                string
}

func (s *Statement) logStart() { s.log(queryLine{event: "start"}) }

func (s *Statement) logEnd(took time.Duration, rows int64, err error) {
	line := queryLine{event: "success", took: took, rows: rows}
	line.waited = s.tx.waits.Take() // also below the threshold, or the next statement would report them
	if took < s.tx.request.QueryLog.Threshold {
		return
	}
	if err != nil {
		line.event, line.code = "fail", failure.Of(err).Code
	}
	s.log(line)
}

func (s *Statement) log(line queryLine) {
	t, r := s.tx, &s.tx.request
	text, secret := redact.Statement(s.text, s.params)
	if r.QueryLog.ObfuscateLiterals {
		text = redact.Literals(s.text)
	}
	line.statement = truncate(text)
	if r.QueryLog.Parameters && s.params.Len() > 0 && !secret {
		line.params = mapText(s.params)
	}
	if r.Metadata.Len() > 0 {
		line.metadata = mapText(r.Metadata)
	}
	if t.tracker.QueryFile != nil {
		s.logToFile(line)
	} else {
		s.logToServer(line)
	}
}

type fields []any

// optional adds a field unless it is empty.
func (f fields) optional(key, value string) fields {
	if value == "" {
		return f
	}
	return append(f, key, value)
}

func (s *Statement) logToServer(line queryLine) {
	t, r := s.tx, &s.tx.request
	f := append(fields{"database", r.Database, "client", r.Client.Client}.optional("user", r.Login), "statement", line.statement)
	f = f.optional("parameters", line.params).optional("metadata", line.metadata)
	if line.event == "start" {
		t.tracker.Server.Log.Info("query begins", f...)
		return
	}
	f = append(f, "milliseconds", float64(line.took.Microseconds())/1000, "rows", line.rows)
	f = f.optional("waited", line.waited).optional("error", line.code).optional("trace_id", t.traceID())
	t.tracker.Server.Log.Info("query", f...)
}

// logToFile uses the keys of Neo4j's query.log where that has them.
func (s *Statement) logToFile(line queryLine) {
	t, r := s.tx, &s.tx.request
	f := fields{"type", "query", "event", line.event, "database", r.Database, "source", r.Client.ID, "client", r.Client.Client}
	f = f.optional("authenticatedUser", r.Login).optional("executingUser", cmp.Or(r.Impersonated, r.Login))
	f = append(f.optional("provider", r.Provider), "query", line.statement)
	f = f.optional("queryParameters", line.params).optional("annotationData", line.metadata)
	if s.number != 0 {
		f = append(f, "id", s.number, "transactionId", t.number)
	}
	if line.event != "start" {
		f = append(f, "elapsedTimeMs", float64(line.took.Microseconds())/1000, "rows", line.rows)
	}
	level := slog.LevelInfo
	if line.event == "fail" {
		level = slog.LevelError
	}
	f = f.optional("waited", line.waited).optional("failureReason", line.code).optional("trace_id", t.traceID())
	t.tracker.QueryFile.Log(context.Background(), level, "query", f...)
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
