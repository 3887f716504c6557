package session

import (
	"context"
	"slices"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/status"
)

// warningInterval limits how often unknown routing names are logged.
const warningInterval = time.Minute

// withRoutingWarnings makes a connection whose URI names an unknown policy or region report that with its first
// result. Bolt has no warnings in HELLO or ROUTE, and clients that have not logged in must not learn the known names.
func (s *session) withRoutingWarnings(inner bolt.Session) bolt.Session {
	route := s.info.RoutingContext
	if route["policy"] == "" && route["region"] == "" {
		return inner
	}
	state, _ := s.n.Catalog.State()
	var regions []string
	for _, server := range state.Servers {
		regions = append(regions, server.Region)
	}
	if warnings := s.n.Routing().Warnings(route, regions); len(warnings) > 0 {
		return &warnedSession{inner, s, warnings}
	}
	return inner
}

type warnedSession struct {
	bolt.Session
	s       *session
	pending []string
}

func (w *warnedSession) Run(ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map) (bolt.Result, error) {
	return w.wrap(w.Session.Run(ctx, cfg, text, params))
}

func (w *warnedSession) Begin(ctx context.Context, cfg bolt.TxConfig) (bolt.Transaction, error) {
	t, err := w.Session.Begin(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return warnedTx{t, w}, nil
}

func (w *warnedSession) wrap(r bolt.Result, err error) (bolt.Result, error) {
	if err != nil || w.pending == nil {
		return r, err
	}
	n := w.s.n
	if last := n.warned.Load(); (last == nil || time.Since(*last) > warningInterval) && n.warned.CompareAndSwap(last, new(time.Now())) {
		n.Log.Warn("a client's routing context has unknown names", "client", w.s.info.Client, "warnings", w.pending)
	}
	return warnedResult{r, w}, nil
}

type warnedTx struct {
	bolt.Transaction
	w *warnedSession
}

func (t warnedTx) Run(ctx context.Context, text string, params *graph.Map) (bolt.Result, error) {
	return t.w.wrap(t.Transaction.Run(ctx, text, params))
}

type warnedResult struct {
	bolt.Result
	w *warnedSession
}

func (r warnedResult) Summary() bolt.Summary {
	sum := r.Result.Summary()
	for _, text := range r.w.pending {
		sum.Notifications = append(slices.Clip(sum.Notifications), status.Notification{
			Code: "Neo.ClientNotification.Routing.UnknownName", GQLStatus: "01N42", Severity: "WARNING", Category: "TOPOLOGY",
			Title: "The connection URI names an unknown policy or region.", Description: text, StatusDescription: "warn: " + text,
		})
	}
	r.w.pending = nil
	return sum
}
