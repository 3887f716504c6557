package telemetry

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"strings"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"graticule/replication"
)

// quietShare is the share of commits that the buffer gets when no collector is configured.
const quietShare = 0.02

// quietPerSecond caps that share. At higher rates traces would leave the buffer before anyone could open them.
const quietPerSecond = 50

// Config says whose spans these are.
type Config struct {
	Server, Name, Region, Zone, Version string

	// Failure gives the status code of an error, and what may be told of it; nil
	// leaves codes out and tells all.
	Failure func(error) (code, text string)

	Logger *slog.Logger // hears of a lost collector; nil is silent

	// IgnoreInvalid logs invalid OTEL_* variables and uses their defaults, as the OpenTelemetry specification
	// requires of a server. Otherwise New returns them as an error.
	IgnoreInvalid bool

	// SlowThreshold is the duration from which a transaction is retained even if it was not sampled.
	// Zero means DefaultSlowThreshold.
	SlowThreshold time.Duration
}

// Telemetry makes the spans of one server. A nil Telemetry makes none.
type Telemetry struct {
	provider *sdktrace.TracerProvider
	tracer   trace.Tracer
	buffer   *Buffer
	failure  func(error) (code, text string)
	share    float64 // of traces begun here that are sampled
	parent   bool    // a client's decision counts
	isolated bool    // clients' trace context is ignored

	local                  trace.Tracer // writes to the buffer only
	slowQuota, failedQuota quota
	quietQuota             *quota // nil if a sampler or a collector is configured
}

// New sets tracing up from the environment: OTEL_TRACES_EXPORTER (otlp, console or none),
// OTEL_EXPORTER_OTLP_*, OTEL_TRACES_SAMPLER and its argument, OTEL_SERVICE_NAME,
// OTEL_RESOURCE_ATTRIBUTES and OTEL_BSP_* mean what the OpenTelemetry
// specification says ("Environment Variable Specification"). Without a collector
// a small share of the commits is kept for the buffer.
func New(ctx context.Context, cfg Config) (*Telemetry, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	var e environment
	t := &Telemetry{buffer: newBuffer(), failure: cfg.Failure, isolated: !e.propagates()}
	t.buffer.slow = cmp.Or(cfg.SlowThreshold, DefaultSlowThreshold)
	res, exporters := e.resource(ctx, cfg), e.exporters(ctx)
	t.share, t.parent = e.sampler(len(exporters) > 0)
	if len(exporters) == 0 && env("OTEL_TRACES_SAMPLER") == "" {
		t.quietQuota = &quota{}
	}

	options := []sdktrace.TracerProviderOption{sdktrace.WithResource(res), sdktrace.WithSampler(sdktrace.AlwaysSample()), sdktrace.WithSpanProcessor(t.buffer)}
	t.local = sdktrace.NewTracerProvider(options...).Tracer("graticule")
	for _, exporter := range exporters {
		exporter = naming{exporter, e.namesSpansByStatement()}
		options = append(options, sdktrace.WithBatcher(&reporting{SpanExporter: exporter, log: cfg.Logger}))
	}
	t.provider = sdktrace.NewTracerProvider(options...)
	t.tracer = t.provider.Tracer("graticule")
	if len(e.invalid) > 0 && !cfg.IgnoreInvalid {
		return nil, errors.Join(append(e.invalid, t.Close(ctx))...)
	}
	for _, err := range e.invalid {
		cfg.Logger.Warn("ignoring an invalid OpenTelemetry variable", "error", err)
	}
	return t, nil
}

// Close sends what is left.
func (t *Telemetry) Close(ctx context.Context) error {
	if t == nil {
		return nil
	}
	return t.provider.Shutdown(ctx)
}

// Traces gives the buffer of recent traces.
func (t *Telemetry) Traces() *Buffer { return t.buffer }

// Span is one piece of work. The zero Span is not sampled; its methods do nothing.
type Span struct {
	s trace.Span
	t *Telemetry
}

// Root begins a trace, or goes on with the client's: traceparent is the W3C
// header's value, "" when the client gave none.
func (t *Telemetry) Root(ctx context.Context, name, traceparent string) (context.Context, Span) {
	if t == nil {
		return ctx, Span{}
	}
	remote, joined := t.clientContext(traceparent)
	var sampled bool
	switch {
	case !joined:
		sampled = t.share >= 1 || t.share > 0 && rand.Float64() < t.share
		sampled = sampled && (t.quietQuota == nil || t.quietQuota.take(time.Now(), quietPerSecond))
	case t.parent:
		sampled = remote.IsSampled()
	default: // by trace id, so that all transactions of one trace get the same decision
		result := sdktrace.TraceIDRatioBased(t.share).ShouldSample(sdktrace.SamplingParameters{TraceID: remote.TraceID()})
		sampled = result.Decision == sdktrace.RecordAndSample
	}
	if !sampled {
		return ctx, Span{}
	}
	if joined {
		ctx = trace.ContextWithRemoteSpanContext(ctx, remote)
	}
	ctx, s := t.tracer.Start(ctx, name, trace.WithSpanKind(trace.SpanKindServer))
	return ctx, Span{s, t}
}

// Start begins a part of the span that ctx carries; without one nothing.
func (t *Telemetry) Start(ctx context.Context, name string) (context.Context, Span) {
	if t == nil || !trace.SpanContextFromContext(ctx).IsSampled() {
		return ctx, Span{}
	}
	ctx, s := t.tracer.Start(ctx, name)
	return ctx, Span{s, t}
}

// Child is Start for a caller that holds the parent, which spares unsampled work the search through a context.
func (s Span) Child(name string) Span {
	if s.s == nil {
		return Span{}
	}
	_, child := s.t.Start(trace.ContextWithSpan(context.Background(), s.s), name)
	return child
}

// StartLinked is Start of a part that was done together with the span that other
// carries, to which it is linked.
func (t *Telemetry) StartLinked(ctx context.Context, name string, other context.Context) Span {
	if t == nil || !trace.SpanContextFromContext(ctx).IsSampled() {
		return Span{}
	}
	_, s := t.tracer.Start(ctx, name, trace.WithLinks(trace.Link{SpanContext: trace.SpanContextFromContext(other)}))
	return Span{s, t}
}

// Remote gives a context that carries a span of another server.
func Remote(ctx context.Context, traceID [16]byte, spanID [8]byte) context.Context {
	if traceID == [16]byte{} {
		return ctx
	}
	return trace.ContextWithRemoteSpanContext(ctx, trace.NewSpanContext(trace.SpanContextConfig{TraceID: traceID, SpanID: spanID, TraceFlags: trace.FlagsSampled, Remote: true}))
}

// Carried gives the ids of the span that ctx carries; zero when it is not sampled.
func Carried(ctx context.Context) (traceID [16]byte, spanID [8]byte) {
	if sc := trace.SpanContextFromContext(ctx); sc.IsSampled() {
		return sc.TraceID(), sc.SpanID()
	}
	return traceID, spanID
}

// Sampled tells whether the span is recorded.
func (s Span) Sampled() bool { return s.s != nil }

// TraceID returns the span's trace id in hexadecimal, or "" if it is not sampled.
func (s Span) TraceID() string {
	if s.s == nil {
		return ""
	}
	return s.s.SpanContext().TraceID().String()
}

// Text notes a string of the span.
func (s Span) Text(key, value string) {
	if s.s != nil {
		s.s.SetAttributes(attribute.String(key, value))
	}
}

// Number notes a number of the span.
func (s Span) Number(key string, value int64) {
	if s.s != nil {
		s.s.SetAttributes(attribute.Int64(key, value))
	}
}

// End ends the span; err, if any, is its outcome.
func (s Span) End(err error) {
	if s.s == nil {
		return
	}
	if err != nil {
		text := err.Error()
		if s.t.failure != nil {
			var code string
			code, text = s.t.failure(err)
			s.s.SetAttributes(attribute.String("db.response.status_code", code), attribute.String("error.type", code))
		}
		s.s.SetStatus(codes.Error, text)
	}
	s.s.End()
}

// Stage is what a copy does with a log entry.
type Stage struct {
	Name         string // raft.append, graphstore.apply, stream.ship
	Database     string
	Role         string // primary or secondary
	Peer         string // the server it is shipped to, if it is
	Linked       bool   // the copy follows asynchronously: linked to the commit, not waited for by it
	Began, Ended time.Time
}

// Entry records what a copy did with a log entry whose data is an envelope, when
// its commit is traced.
func (t *Telemetry) Entry(e replication.Entry, stage Stage) {
	if t == nil || !replication.Traced(e.Data) {
		return
	}
	env, err := replication.DecodeEnvelope(e.Data)
	if err != nil {
		return
	}
	ctx := Remote(context.Background(), env.TraceID, env.SpanID)
	options := []trace.SpanStartOption{trace.WithTimestamp(stage.Began), trace.WithAttributes(
		attribute.String("db.namespace", stage.Database), attribute.String("graticule.role", stage.Role),
		attribute.Int64("graticule.term", int64(e.Term)), attribute.Int64("graticule.index", int64(e.Index)), attribute.Int("graticule.bytes", len(e.Data)),
		attribute.Float64("graticule.lag_ms", float64(stage.Ended.UnixNano()-env.Time)/1e6),
	)}
	if stage.Peer != "" {
		options = append(options, trace.WithAttributes(attribute.String("graticule.peer", stage.Peer)))
	}
	if stage.Linked {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: trace.SpanContextFromContext(ctx)}))
	}
	_, s := t.tracer.Start(ctx, stage.Name, options...)
	s.End(trace.WithTimestamp(stage.Ended))
}

func (t *Telemetry) clientContext(traceparent string) (trace.SpanContext, bool) {
	if t.isolated {
		return trace.SpanContext{}, false
	}
	return parseTraceparent(traceparent)
}

// WithTracestate returns a traceparent for Root and Retain that carries the client's W3C tracestate too.
func WithTracestate(traceparent, tracestate string) string {
	if traceparent == "" || tracestate == "" {
		return traceparent
	}
	return traceparent + "\n" + tracestate
}

// parseTraceparent reads a W3C traceparent (Trace Context, section 3.2), and what WithTracestate has added.
func parseTraceparent(text string) (trace.SpanContext, bool) {
	if text == "" {
		return trace.SpanContext{}, false
	}
	parent, state, _ := strings.Cut(text, "\n")
	headers := propagation.MapCarrier{"traceparent": parent, "tracestate": state}
	remote := trace.SpanContextFromContext(propagation.TraceContext{}.Extract(context.Background(), headers))
	return remote, remote.IsValid()
}
