package httpapi

import (
	"fmt"
	"net/http"
	"net/url"

	"graticule/node/internal/auth"
	"graticule/node/internal/consoleapi"
	"graticule/node/internal/failure"
	"graticule/node/internal/securitylog"
	"graticule/status"
)

// consoleRoutes serve the web console. Its API filters every answer by the user's privileges.
func (n *Server) consoleRoutes() []httpRoute {
	api, users := auditedConsole{n.ConsoleAPI, n.Security}, n.users(anyUser)
	return []httpRoute{
		{"GET /console/assets/{file}", public, n.Console.ServeAsset},
		{"GET /console/api/session", n.evenIfExpired, api.Handler(api.Session)},
		{"GET /console/api/traces", users, api.Handler(api.SearchTraces)},
		{"GET /console/api/spans", users, api.Handler(api.Spans)},
		{"GET /console/api/latency", users, api.Handler(api.Latency)},
		{"GET /console/api/statements", users, api.Handler(api.Statements)},
		{"GET /console/api/transactions", users, api.Handler(api.Transactions)},
		{"GET /console/api/round-trips", n.users(mayShowServers), api.Handler(api.RoundTrips)},
		{"GET /console/api/history", users, api.Handler(api.History)},
		{"GET /console/api/problems", n.users(mayDiagnose), api.Handler(api.Problems(n.systemRows))},
		{"POST /console/api/terminate", users, n.terminate},
	}
}

func mayShowServers(g *auth.Grants, _ *http.Request) error { return g.DBMS("show_server") }

// serveQuery serves the query APIs, and names the server that answers.
func (n *Server) serveQuery(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Graticule-Server", url.PathEscape(n.Name()))
	n.Query.ServeHTTP(w, r)
}

// auditedConsole is the console's API, with the refusals of its endpoints written to the security log.
type auditedConsole struct {
	*consoleapi.Service
	log *securitylog.Log
}

// Handler serves an endpoint.
func (c auditedConsole) Handler(endpoint consoleapi.Endpoint) http.HandlerFunc {
	return c.Service.Handler(func(r *http.Request, g *auth.Grants) (any, error) {
		answer, err := endpoint(r, g)
		if e := status.As(err); e != nil && e.Code == status.Forbidden {
			c.log.Record(refusalOf(r, e))
		}
		return answer, err
	})
}

// terminate ends a transaction for the console, and records that as the command would be.
func (n *Server) terminate(w http.ResponseWriter, r *http.Request) {
	n.ConsoleAPI.Handler(func(r *http.Request, g *auth.Grants) (any, error) {
		answer, err := n.ConsoleAPI.Terminate(r, g)
		query := r.URL.Query()
		e := securitylog.Event{
			Actor: actorOf(r), Kind: securitylog.Command, Outcome: securitylog.Success,
			Message: fmt.Sprintf("TERMINATE TRANSACTION %.200q // in the console, on server %.200q", query.Get("id"), query.Get("server")),
		}
		if err != nil {
			e.Outcome, e.Code = securitylog.Failure, failure.Of(err).Code
		} else if done, _ := answer.(map[string]bool); !done["terminated"] {
			e.Outcome, e.Reason = securitylog.Failure, "there is no such transaction that the user may end"
		}
		n.Security.Record(e)
		return answer, err
	})(w, r)
}
