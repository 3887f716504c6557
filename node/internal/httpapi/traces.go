package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"graticule/node/internal/peer"
	"graticule/telemetry"
)

// listTraces shows the traces this server took part in lately, the newest first.
func (n *Server) listTraces(w http.ResponseWriter, _ *http.Request) {
	type entry struct {
		ID       string    `json:"traceId"`
		Name     string    `json:"name"` // of the first span here
		Start    time.Time `json:"start"`
		Micros   int64     `json:"durationMicros"`
		Spans    int       `json:"spans"` // on this server
		Location string    `json:"href"`
	}
	list := []entry{}
	buffer := n.Traces.Traces()
	for _, id := range buffer.Recent() {
		spans := buffer.Trace(id)
		if len(spans) == 0 {
			continue // forgotten since
		}
		first := slices.MinFunc(spans, func(a, b telemetry.SpanInfo) int { return a.Start.Compare(b.Start) })
		list = append(list, entry{id, first.Name, first.Start, first.Micros, len(spans), "/traces/" + id})
	}
	writeJSON(w, list)
}

// showTrace shows all servers' spans of one trace, by their starts.
func (n *Server) showTrace(w http.ResponseWriter, r *http.Request) {
	spans := n.gatherTrace(r.Context(), r.PathValue("id"))
	if len(spans) == 0 {
		http.Error(w, "no server remembers this trace; each keeps the last few hundred", http.StatusNotFound)
		return
	}
	writeJSON(w, spans)
}

func (n *Server) gatherTrace(ctx context.Context, id string) []telemetry.SpanInfo {
	ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
	defer cancel()
	spans := n.Traces.Traces().Trace(id)
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID {
			continue
		}
		wg.Go(func() {
			var theirs []telemetry.SpanInfo
			if err := n.Peers.Call(ctx, m.ID, peer.Request{Op: "trace", Payload: []byte(id)}, &theirs); err != nil {
				n.Log.Debug("ask for a trace", "server", m.ID, "error", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			spans = append(spans, theirs...)
		})
	}
	wg.Wait()
	slices.SortStableFunc(spans, func(a, b telemetry.SpanInfo) int {
		return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.SpanID, b.SpanID))
	})
	return spans
}

func (n *Server) OpTrace(_ context.Context, req peer.Request) (any, error) {
	return n.Traces.Traces().Trace(string(req.Payload)), nil
}
