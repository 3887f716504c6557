package session

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/redact"
)

// loggedMax is how many bytes of a statement, and of its parameters, are logged.
const loggedMax = 16 << 10

// loggedSession is a session whose statements are logged while the query log is on.
type loggedSession struct{ *session }

// Run runs an auto-commit statement.
func (s loggedSession) Run(ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map) (bolt.Result, error) {
	if !s.n.Dynamic().QueryLogEnabled {
		return s.session.Run(ctx, cfg, text, params)
	}
	database, waits := cfg.Database, &observe.Waited{}
	if d := s.likelyDatabase(database); d != nil {
		database = d.Name
	}
	return s.logged(cfg, database, waits, text, params, func() (bolt.Result, error) { return s.session.Run(waits.Summing(ctx), cfg, text, params) })
}

// Begin begins an explicit transaction.
func (s loggedSession) Begin(ctx context.Context, cfg bolt.TxConfig) (bolt.Transaction, error) {
	if !s.n.Dynamic().QueryLogEnabled {
		return s.session.Begin(ctx, cfg)
	}
	waits := &observe.Waited{}
	t, err := s.session.Begin(waits.Summing(ctx), cfg)
	if err != nil {
		return nil, err
	}
	return loggedTx{t, s, cfg, waits}, nil
}

type loggedTx struct {
	bolt.Transaction
	session loggedSession
	cfg     bolt.TxConfig
	waits   *observe.Waited
}

// Run runs a statement in the transaction.
func (t loggedTx) Run(ctx context.Context, text string, params *graph.Map) (bolt.Result, error) {
	return t.session.logged(t.cfg, t.Database(), t.waits, text, params, func() (bolt.Result, error) { return t.Transaction.Run(ctx, text, params) })
}

// loggedResult logs its statement when the last row has been sent, or the error.
type loggedResult struct {
	bolt.Result
	session  loggedSession
	cfg      bolt.TxConfig
	database string
	waits    *observe.Waited
	text     string
	params   *graph.Map
	began    time.Time
	rows     int64
	done     bool
}

func (s loggedSession) logged(cfg bolt.TxConfig, database string, waits *observe.Waited, text string, params *graph.Map, run func() (bolt.Result, error)) (bolt.Result, error) {
	r := &loggedResult{session: s, cfg: cfg, database: database, waits: waits, text: text, params: params, began: time.Now()}
	if s.n.Dynamic().QueryLogBegins {
		r.log("query begins")
	}
	var err error
	if r.Result, err = run(); err != nil {
		r.end(err)
		return nil, err
	}
	return r, nil
}

func (r *loggedResult) end(err error) {
	if r.done {
		return
	}
	r.done = true
	took, waits := time.Since(r.began), r.waits.Take() // those of the next statement are its own
	if took < r.session.n.Dynamic().QueryLogThreshold {
		return
	}
	more := []any{"milliseconds", float64(took.Microseconds()) / 1000, "rows", r.rows}
	if waits != "" {
		more = append(more, "waited", waits)
	}
	if err != nil {
		more = append(more, "error", failure.Of(err).Code)
	}
	if span := r.session.lastSpan; span.Sampled() {
		more = append(more, "trace_id", span.TraceID())
	}
	r.log("query", more...)
}

func (r *loggedResult) log(event string, more ...any) {
	s := r.session
	text, secret := redact.Statement(r.text)
	about := []any{"database", r.database, "client", s.info.Client}
	if name := s.name.Load(); name != nil {
		about = append(about, "user", *name)
	}
	about = append(about, "statement", cut(text))
	if s.n.Dynamic().QueryLogParameters && r.params.Len() > 0 && !secret {
		about = append(about, "parameters", shown(r.params))
	}
	if r.cfg.Metadata.Len() > 0 {
		about = append(about, "metadata", shown(r.cfg.Metadata))
	}
	s.n.Log.Info(event, append(about, more...)...)
}

// Fetch hands rows on.
func (r *loggedResult) Fetch(ctx context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	more, err := r.Result.Fetch(ctx, limit, func(row []graph.Value) error { r.rows++; return emit(row) })
	if err != nil || !more {
		r.end(err)
	}
	return more, err
}

// Discard carries the statement out without the rows that are left.
func (r *loggedResult) Discard(ctx context.Context) error {
	err := r.Result.Discard(ctx)
	r.end(err)
	return err
}

// Close gives up the rows that are left.
func (r *loggedResult) Close(ctx context.Context) error {
	err := r.Result.Close(ctx)
	r.end(err)
	return err
}

func shown(m *graph.Map) string {
	v := graph.MapOf(m)
	if v.Size() > 64*loggedMax {
		return fn.Literal(v) // its size
	}
	return cut(fn.ToText(graph.MapOf(redact.Map(m))))
}

func cut(text string) string {
	if len(text) > loggedMax {
		return text[:loggedMax] + "…"
	}
	return text
}
