package consoleapi

import (
	"cmp"
	"net/http"
	"slices"

	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/querystats"
	"graticule/status"
)

// Statements returns the costliest statements by fingerprint.
func (s *Service) Statements(r *http.Request, _ *auth.Grants) (any, error) {
	p := params{Values: r.URL.Query()}
	order := p.choice("order", "total", "mean", "max", "calls", "failures")
	if p.err != nil {
		return nil, p.err
	}
	found := gather[querystats.Stats](s, r, question{Kind: "statements"})
	all := querystats.Merge(found.Items)
	slices.SortFunc(all, func(a, b querystats.Stats) int {
		return cmp.Or(cmp.Compare(cost(b, order), cost(a, order)), cmp.Compare(b.TotalMicros, a.TotalMicros))
	})
	found.Items = all[:min(len(all), itemsMax)]
	return found, nil
}

func cost(s querystats.Stats, order string) int64 {
	switch order {
	case "mean":
		return s.TotalMicros / max(s.Calls, 1)
	case "max":
		return s.MaxMicros
	case "calls":
		return s.Calls
	case "failures":
		return s.Failures
	}
	return s.TotalMicros
}

type transaction struct {
	origin
	activity.Summary
}

// Transactions returns the oldest open transactions.
func (s *Service) Transactions(r *http.Request, _ *auth.Grants) (any, error) {
	found := gather[transaction](s, r, question{Kind: "transactions"})
	found.Items = oldest(found.Items)
	return found, nil
}

func (s *Service) localTransactions(visible func(database, user string) bool) []transaction {
	var all []transaction
	here := s.here()
	for _, a := range s.Sessions.Summaries(visible) {
		all = append(all, transaction{here, a})
	}
	return oldest(all)
}

func oldest(all []transaction) []transaction {
	slices.SortFunc(all, func(a, b transaction) int { return cmp.Compare(b.ElapsedMillis, a.ElapsedMillis) })
	return all[:min(len(all), itemsMax)]
}

// Terminate ends a transaction on a server. Like TERMINATE TRANSACTION, it does not tell a transaction that has ended
// from one that the user may not end.
func (s *Service) Terminate(r *http.Request, _ *auth.Grants) (any, error) {
	if r.Header.Get("Content-Type") != "application/json" { // which a form on another site cannot send
		return nil, invalid("The Content-Type must be application/json.")
	}
	name, id := r.URL.Query().Get("server"), r.URL.Query().Get("id")
	state, _ := s.Catalog.State()
	for _, server := range state.Roster() {
		if server.Name != name {
			continue
		}
		done, err := ask[bool](r.Context(), s, server, question{Kind: "terminate", caller: callerOf(r), ID: id})
		if err != nil {
			return nil, status.New(status.DatabaseUnavailable, "08N09", "Server '%s' did not answer: %v", name, err)
		}
		return map[string]bool{"terminated": done}, nil
	}
	return map[string]bool{"terminated": false}, nil
}
