package activity

import (
	"cmp"
	"context"
	"net"
	"time"

	"graticule/cypher"
	"graticule/cypher/parser"
	"graticule/node/internal/observe"
	"graticule/telemetry"
)

// pollLimit is how long the console's own reads stay out of traces, statistics and the activity list. Any client can
// claim to be the console, so nothing that runs longer is hidden.
const pollLimit = 3 * time.Second

// trace is the root span of a transaction. If that is not sampled, it notes enough to make a trace afterwards, should
// the transaction turn out slow or fail.
type trace struct {
	root                 telemetry.Span // never changes: the confirmation of a read may outlive the transaction
	id                   string         // of the trace, once the transaction has ended
	traceparent          string
	subject              *cypher.Prepared // the first statement, or an administration command
	commitFrom, commitTo time.Duration    // since the start
	writes, poll         bool
}

func (t *Transaction) startTrace(ctx context.Context) context.Context {
	client, traces := t.request.Client, t.tracker.Server.Traces
	overHTTP := client.Protocol == "http"
	t.trace.poll = (overHTTP || client.Origin == Routed) && t.request.ReadOnly &&
		t.MetadataText("app") == "graticule-console"
	switch client.Origin {
	case Routed:
		ctx, t.trace.root = traces.Start(observe.WithSpan(ctx, client.Parent), "tx.routed")
	case Forwarded:
		ctx, t.trace.root = traces.Start(observe.WithSpan(ctx, client.Parent), "tx.run")
	case Direct:
		if t.request.Constituent {
			ctx, t.trace.root = traces.Start(ctx, "tx.constituent")
			t.trace.root.Text(telemetry.KeyDatabase, t.request.Database)
			break
		}
		t.trace.traceparent = t.MetadataText("traceparent")
		if state := t.MetadataText("tracestate"); state != "" && t.trace.traceparent != "" {
			t.trace.traceparent = telemetry.WithTracestate(t.trace.traceparent, state)
		}
		if overHTTP {
			t.trace.traceparent = cmp.Or(t.trace.traceparent, observe.Traceparent(ctx))
		}
		if !t.trace.poll {
			ctx, t.trace.root = traces.Root(ctx, t.spanName(), t.trace.traceparent)
		}
	}
	return ctx
}

func (t *Transaction) protocol() string {
	if t.request.Client.Protocol == "http" {
		return "http"
	}
	return "bolt"
}

func (t *Transaction) spanName() string {
	switch overHTTP := t.protocol() == "http"; {
	case overHTTP && t.request.Explicit:
		return "http.transaction"
	case overHTTP:
		return "http.run"
	case t.request.Explicit:
		return "bolt.transaction"
	}
	return "bolt.run"
}

func (t *Transaction) hidden() bool { return t.trace.poll && time.Since(t.started) < pollLimit }

func (t *Transaction) endTrace(err error) {
	tr, span := &t.trace, t.trace.root
	if t.request.Client.Origin == Direct && !t.request.Constituent {
		if !span.Sampled() && !t.hidden() {
			span = t.tracker.Server.Traces.Retain(t.spanName(), tr.traceparent, t.started, err != nil)
			if tr.commitTo > 0 {
				span.Phase("tx.commit", t.started.Add(tr.commitFrom), t.started.Add(tr.commitTo))
			}
		}
		if span.Sampled() {
			t.describe(span)
			tr.id = span.TraceID()
		}
	}
	span.End(err)
}

func (t *Transaction) describe(span telemetry.Span) {
	span.Text("db.system.name", "graticule")
	span.Text("network.protocol.name", t.protocol())
	if database := t.accountedTo(t.trace.subject); t.request.Exists || database == "system" {
		span.Text(telemetry.KeyDatabase, database)
	}
	if t.request.Login != "" {
		span.Text(telemetry.KeyUser, t.request.account())
	}
	if host, _, err := net.SplitHostPort(t.request.Client.Client); err == nil {
		span.Text("client.address", host)
	}
	if t.trace.writes {
		span.Text(telemetry.KeyAccess, "write")
	}
	if p := t.trace.subject; p != nil {
		shape := t.tracker.Server.Metrics.Queries.Shape(p.Source())
		span.Text(telemetry.KeyStatement, shape.Text)
		span.Text(telemetry.KeySummary, shape.Summary())
		span.Text(telemetry.KeyFingerprint, shape.Fingerprint())
	}
}

// accountedTo returns the database whose observers may see a statement. Administration commands can be sent to any
// database but name other databases and users, so they belong to system.
func (t *Transaction) accountedTo(p *cypher.Prepared) string {
	if p != nil && p.Administers() {
		return "system"
	}
	return t.request.Database
}

// Sampled reports whether the transaction is traced.
func (t *Transaction) Sampled() bool { return t.trace.root.Sampled() }

// Observed reports whether a trace or the query log takes note of the transaction's waits.
func (t *Transaction) Observed() bool { return t.waits != nil || t.Sampled() }

// Span starts a child of the root span.
func (t *Transaction) Span(name string) telemetry.Span { return t.trace.root.Child(name) }

// LinkedSpan starts a span for work that is recorded in the trace of other.
func (t *Transaction) LinkedSpan(name string, other context.Context) telemetry.Span {
	return t.tracker.Server.Traces.StartLinked(t.ctx, name, other)
}

// Execution starts the span of one run of a statement.
func (t *Transaction) Execution(p *cypher.Prepared) telemetry.Span {
	span := t.Span("cypher.execute")
	if span.Sampled() {
		span.Text("db.query.text", truncate(parser.Masked(p.Source())))
	}
	return span
}

// Wait starts a wait for one of the things that package observe names.
func (t *Transaction) Wait(what string) (context.Context, observe.Wait) {
	if !t.Observed() {
		return t.ctx, observe.Wait{}
	}
	return observe.StartWait(t.ctx, t.tracker.Server.Traces, what)
}

// Commit records the sending of a commit to the leader, in the trace that ctx carries.
func (t *Transaction) Commit(ctx context.Context, send func(context.Context) error) error {
	traces := t.tracker.Server.Traces
	t.committing.Store(true)
	defer t.committing.Store(false)
	_, wait := observe.StartWait(ctx, traces, observe.ForCommit)
	ctx, span := traces.Start(ctx, "tx.commit")
	span.Text(telemetry.KeyDatabase, t.request.Database)
	t.trace.commitFrom = time.Since(t.started)
	err := send(ctx)
	t.trace.commitTo = time.Since(t.started)
	span.End(err)
	wait.End(nil)
	return err
}
