package session

import (
	"cmp"
	"context"
	"net"
	"strings"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/observe"
	"graticule/telemetry"
)

// pollLimit is how long the console's own reads stay out of traces, statistics and the activity list. Any client can
// claim to be the console, so nothing that runs longer is hidden.
const pollLimit = 3 * time.Second

// rootSpan is the span of a whole transaction. If it is not sampled, it notes enough to make a trace afterwards,
// should the transaction turn out slow or fail.
type rootSpan struct {
	telemetry.Span
	client *session // nil for work on behalf of another server, which accounts for it

	name, traceparent    string
	database             string
	statement            *cypher.Prepared // that names the transaction
	began                time.Time
	commitFrom, commitTo time.Duration // since began
	writes, poll         bool
}

// spanNames are the names of a root span by protocol.
type spanNames struct{ bolt, http string }

var (
	autoCommitSpan = spanNames{"bolt.run", "http.run"}
	explicitSpan   = spanNames{"bolt.transaction", "http.transaction"}
)

// trace begins the trace of a client's transaction, or continues the client's own.
func (s *session) trace(ctx context.Context, names spanNames, cfg bolt.TxConfig) (context.Context, rootSpan) {
	if s.proxied { // the gateway has the root span
		ctx, span := s.n.Traces.Start(observe.WithSpan(ctx, s.origin.Span), "tx.routed")
		return ctx, rootSpan{Span: span, began: time.Now(), poll: cfg.Read && fromConsole(cfg.Metadata)}
	}
	root := rootSpan{
		client: s, name: names.bolt, traceparent: traceparent(cfg.Metadata), database: cfg.Database, began: time.Now(),
	}
	if s.info.Protocol == "http" {
		root.name = names.http
		root.traceparent = cmp.Or(root.traceparent, observe.Traceparent(ctx))
		root.poll = cfg.Read && fromConsole(cfg.Metadata)
	}
	if !root.poll {
		ctx, root.Span = s.n.Traces.Root(ctx, root.name, root.traceparent)
	}
	s.lastSpan = root.Span
	return ctx, root
}

func fromConsole(metadata *graph.Map) bool {
	if metadata == nil {
		return false
	}
	app, _ := metadata.Get("app")
	return app.Kind() == graph.KindString && app.AsString() == "graticule-console"
}

// note names the transaction after its first statement, or after an administration command.
func (r *rootSpan) note(p *cypher.Prepared) {
	r.writes = r.writes || p.Writes() && !p.Explain()
	if r.statement == nil || p.Administers() {
		r.statement = p
	}
}

// accountedTo returns the database whose observers may see a statement. Administration commands can be sent to any
// database but name other databases and users, so they belong to system.
func accountedTo(p *cypher.Prepared, database string) string {
	if p != nil && p.Administers() {
		return "system"
	}
	return database
}

func (r *rootSpan) hidden() bool { return r.poll && time.Since(r.began) < pollLimit }

// End ends the transaction's trace; err, if any, is its outcome.
func (r *rootSpan) End(err error) {
	span := r.Span
	if r.client != nil && !span.Sampled() && !r.hidden() {
		span = r.client.n.Traces.Retain(r.name, r.traceparent, r.began, err != nil)
		if r.commitTo > 0 {
			span.Phase("tx.commit", r.began.Add(r.commitFrom), r.began.Add(r.commitTo))
		}
	}
	if r.client != nil && span.Sampled() {
		r.describe(span)
		r.client.lastSpan = span
	}
	span.End(err)
}

func (r *rootSpan) describe(span telemetry.Span) {
	s := r.client
	span.Text("db.system.name", "graticule")
	protocol, _, _ := strings.Cut(r.name, ".")
	span.Text("network.protocol.name", protocol)
	database := accountedTo(r.statement, r.database)
	if d := s.likelyDatabase(database); d != nil { // also if the transaction failed before it began
		span.Text(telemetry.KeyDatabase, d.Name)
	} else if database == "system" {
		span.Text(telemetry.KeyDatabase, database)
	}
	if s.user != nil {
		span.Text(telemetry.KeyUser, s.user.Name)
	}
	if host, _, err := net.SplitHostPort(s.info.Client); err == nil {
		span.Text("client.address", host)
	}
	if r.writes {
		span.Text(telemetry.KeyAccess, "write")
	}
	if r.statement != nil {
		shape := s.n.Metrics.Queries.Shape(r.statement.Source())
		span.Text(telemetry.KeyStatement, shape.Text)
		span.Text(telemetry.KeySummary, shape.Summary())
		span.Text(telemetry.KeyFingerprint, shape.Fingerprint())
	}
}
