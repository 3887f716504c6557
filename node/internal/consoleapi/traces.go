package consoleapi

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"graticule/node/internal/auth"
	"graticule/telemetry"
)

// SearchTraces finds transactions by their root spans.
func (s *Service) SearchTraces(r *http.Request, _ *auth.Grants) (any, error) {
	p := params{Values: r.URL.Query()}
	only := p.choice("only", "all", "commits", "errors")
	search := telemetry.Query{
		Text: strings.TrimSpace(p.Get("text")), MinDuration: p.duration("minDuration"),
		From: p.time("from"), To: p.time("to"), Commits: only == "commits", Failed: only == "errors",
		Slowest: p.choice("order", "newest", "slowest") == "slowest", Limit: itemsMax,
	}
	if p.err != nil {
		return nil, p.err
	}
	found := gather[telemetry.SpanInfo](s, r, question{Kind: "traces", Search: search})
	found.Items = search.Top(found.Items)
	return found, nil
}

// Spans returns one trace.
func (s *Service) Spans(r *http.Request, g *auth.Grants) (any, error) {
	found := gather[telemetry.SpanInfo](s, r, question{Kind: "spans", ID: r.URL.Query().Get("id")})
	found.Items = visibleSpans(found.Items, g.MaySeeActivity)
	return found, nil
}

// visibleSpans judges each span by its own transaction. Clients choose trace ids, so one trace can hold transactions
// of several users and databases. A span whose root is missing has no known owner.
func visibleSpans(spans []telemetry.SpanInfo, visible func(database, user string) bool) []telemetry.SpanInfo {
	byID := make(map[string]telemetry.SpanInfo, len(spans))
	for _, span := range spans {
		byID[span.SpanID] = span
	}
	out := []telemetry.SpanInfo{}
	for _, span := range spans {
		root := span
		for steps := 0; !root.Root && root.SpanID != "" && steps < len(spans); steps++ {
			root = byID[root.ParentID]
		}
		database, _ := root.Attributes[telemetry.KeyDatabase].(string)
		user, _ := root.Attributes[telemetry.KeyUser].(string)
		if visible(database, user) {
			out = append(out, span)
		}
	}
	return out
}

type stageLatency struct {
	origin
	telemetry.StageLatency
}

// Latency returns the latency of one stage of commits over time, by server.
func (s *Service) Latency(r *http.Request, _ *auth.Grants) (any, error) {
	p := params{Values: r.URL.Query()}
	q := question{Kind: "latency", Stage: p.choice("stage", "commit", "append", "quorum", "apply", "replicate")}
	q.Search.From = time.Now().Add(-cmp.Or(p.duration("window"), time.Hour))
	if p.err != nil {
		return nil, p.err
	}
	return gather[stageLatency](s, r, q), nil
}

func (s *Service) localLatency(q question, include func(database string) bool) []stageLatency {
	var out []stageLatency
	here := s.here()
	for _, l := range s.Traces.Traces().Latency(q.Search.From, include) {
		if l.Stage == q.Stage {
			out = append(out, stageLatency{here, l})
		}
	}
	return out
}
