package telemetry

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

// Limits of the buffer.
const (
	tracesKept   = 2048
	outliersKept = 256      // slow traces, and as many failed ones
	bytesKept    = 32 << 20 // estimated, of all spans
	spanOverhead = 1024     // estimated bytes of a span without its strings
	spansOfTrace = 200
)

// SpanInfo is one finished span of this server.
type SpanInfo struct {
	TraceID    string         `json:"traceId"`
	SpanID     string         `json:"spanId"`
	ParentID   string         `json:"parentId,omitempty"`
	Links      []string       `json:"links,omitempty"` // span ids
	Name       string         `json:"name"`
	Server     string         `json:"server"`
	Region     string         `json:"region"`
	Start      time.Time      `json:"start"`
	Micros     int64          `json:"durationMicros"`
	Error      string         `json:"error,omitempty"`
	Attributes map[string]any `json:"attributes,omitempty"`
	Root       bool           `json:"root,omitempty"` // the span of a whole transaction
}

// A reason is why a trace is in the buffer. Each has its own queue, so that a flood of one kind does not evict the
// others. Under memory pressure queues are emptied in this order.
type reason uint8

const (
	isRecent reason = iota
	isExample
	isFailed
	isSlow
	reasons
)

var queueLimits = [reasons]int{tracesKept, 2 * intervalsKept, outliersKept, outliersKept}

// storedTrace stays in the buffer while at least one queue holds it.
type storedTrace struct {
	id       trace.TraceID
	sequence uint64
	spans    []sdktrace.ReadOnlySpan // append-only, so a copy of the slice can be read without the lock
	bytes    int
	queued   [reasons]bool
}

// Buffer keeps the spans of the last traces this server took part in.
type Buffer struct {
	slow time.Duration

	mu        sync.Mutex
	traces    map[trace.TraceID]*storedTrace
	queues    [reasons][]*storedTrace
	sequence  uint64
	bytes     int
	intervals []*interval // oldest first
}

func newBuffer() *Buffer { return &Buffer{traces: map[trace.TraceID]*storedTrace{}} }

// OnStart does nothing.
func (b *Buffer) OnStart(context.Context, sdktrace.ReadWriteSpan) {}

// OnEnd keeps a finished span.
func (b *Buffer) OnEnd(s sdktrace.ReadOnlySpan) {
	id, size := s.SpanContext().TraceID(), sizeOf(s)
	b.mu.Lock()
	defer b.mu.Unlock()
	t := b.traces[id]
	if t == nil {
		b.sequence++
		t = &storedTrace{id: id, sequence: b.sequence}
		b.traces[id] = t
		b.enqueue(t, isRecent)
	}
	if len(t.spans) == spansOfTrace && isRoot(s) { // the root ends last, and search needs it
		dropped := sizeOf(t.spans[spansOfTrace-1])
		t.spans = slices.Clone(t.spans[:spansOfTrace-1])
		size -= dropped
	}
	if len(t.spans) < spansOfTrace {
		t.spans = append(t.spans, s)
		t.bytes += size
		b.bytes += size
	}
	if isRoot(s) && hasFailed(s) {
		b.enqueue(t, isFailed)
	}
	if durationOf(s) >= b.slow {
		b.enqueue(t, isSlow)
	}
	b.recordStage(t, s)
	for why := range reasons {
		for b.bytes > bytesKept && len(b.queues[why]) > 0 {
			b.evictOldest(why)
		}
	}
}

func (b *Buffer) enqueue(t *storedTrace, why reason) {
	if t.queued[why] {
		return
	}
	t.queued[why] = true
	b.queues[why] = append(b.queues[why], t)
	if len(b.queues[why]) > queueLimits[why] {
		b.evictOldest(why)
	}
}

func (b *Buffer) evictOldest(why reason) {
	t := b.queues[why][0]
	b.queues[why][0] = nil
	b.queues[why] = b.queues[why][1:]
	b.release(t, why)
}

func (b *Buffer) release(t *storedTrace, why reason) {
	if t.queued[why] = false; t.queued == [reasons]bool{} {
		delete(b.traces, t.id)
		b.bytes -= t.bytes
	}
}

// Shutdown does nothing.
func (b *Buffer) Shutdown(context.Context) error { return nil }

// ForceFlush does nothing.
func (b *Buffer) ForceFlush(context.Context) error { return nil }

// Recent gives the ids of the traces at hand, the newest first.
func (b *Buffer) Recent() []string {
	b.mu.Lock()
	all := slices.Collect(maps.Values(b.traces))
	b.mu.Unlock()
	slices.SortFunc(all, func(x, y *storedTrace) int { return cmp.Compare(y.sequence, x.sequence) })
	out := make([]string, len(all))
	for i, t := range all {
		out[i] = t.id.String()
	}
	return out
}

// Trace gives this server's spans of a trace.
func (b *Buffer) Trace(id string) []SpanInfo {
	var spans []sdktrace.ReadOnlySpan
	key, err := trace.TraceIDFromHex(id)
	b.mu.Lock()
	if t := b.traces[key]; err == nil && t != nil {
		spans = t.spans
	}
	b.mu.Unlock()
	out := make([]SpanInfo, len(spans))
	for i, s := range spans {
		out[i] = infoOf(s)
	}
	return out
}

// infoOf converts a span when it is read; most never are.
func infoOf(s sdktrace.ReadOnlySpan) SpanInfo {
	info := SpanInfo{
		TraceID: s.SpanContext().TraceID().String(), SpanID: s.SpanContext().SpanID().String(), Name: s.Name(),
		Start: s.StartTime(), Micros: s.EndTime().Sub(s.StartTime()).Microseconds(), Error: s.Status().Description, Attributes: map[string]any{},
		Root: isRoot(s),
	}
	if s.Parent().IsValid() {
		info.ParentID = s.Parent().SpanID().String()
	}
	for _, l := range s.Links() {
		info.Links = append(info.Links, l.SpanContext.SpanID().String())
	}
	for _, a := range s.Attributes() {
		info.Attributes[string(a.Key)] = a.Value.AsInterface()
	}
	for _, a := range s.Resource().Attributes() {
		switch a.Key {
		case "graticule.server.name":
			info.Server = a.Value.AsString()
		case "graticule.region":
			info.Region = a.Value.AsString()
		}
	}
	return info
}

func isRoot(s sdktrace.ReadOnlySpan) bool { return s.SpanKind() == trace.SpanKindServer }

func hasFailed(s sdktrace.ReadOnlySpan) bool { return s.Status().Code == codes.Error }

func durationOf(s sdktrace.ReadOnlySpan) time.Duration { return s.EndTime().Sub(s.StartTime()) }

func sizeOf(s sdktrace.ReadOnlySpan) int {
	return spanOverhead + len(s.Status().Description) + len(valueOf(s, KeyStatement).AsString())
}

func valueOf(s sdktrace.ReadOnlySpan, key attribute.Key) attribute.Value {
	for _, a := range s.Attributes() {
		if a.Key == key {
			return a.Value
		}
	}
	return attribute.Value{}
}
