package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"graticule/bolt"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/consoleapi"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/securitylog"
	"graticule/queryapi"
	"graticule/status"
	"graticule/telemetry"
)

// traced makes a request part of its caller's trace.
func traced(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if header := r.Header.Get("Traceparent"); header != "" {
			state := strings.Join(r.Header.Values("Tracestate"), ",")
			r = r.WithContext(observe.WithTraceparent(r.Context(), telemetry.WithTracestate(header, state)))
		}
		h.ServeHTTP(w, r)
	})
}

// users admits those who log in, need not change their password, and have a permission.
func (n *Server) users(may permission) httpAccess {
	return n.loggedIn(func(g *auth.Grants, r *http.Request) error {
		if g.User.ChangeRequired {
			return status.New(status.CredentialsExpired, "42NFF", "The password must be changed first: run "+
				"ALTER CURRENT USER SET PASSWORD FROM 'current password' TO 'new password' on the system database.")
		}
		return may(g, r)
	})
}

// evenIfExpired admits all who can log in, including those who must change their password.
func (n *Server) evenIfExpired(h http.Handler) http.Handler { return n.loggedIn(anyUser)(h) }

func (n *Server) loggedIn(may permission) httpAccess {
	if n.Config.NoAuth {
		return n.whenReady
	}
	return func(h http.Handler) http.Handler {
		return n.whenReady(n.Query.LoggedIn(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			p, _ := principalOf(r)
			g, err := n.Auth.Authorize(&p, "")
			if err == nil {
				err = may(g, r)
			}
			if err != nil {
				n.refuse(w, r, failure.Of(err))
				return
			}
			h.ServeHTTP(w, r.WithContext(context.WithValue(consoleapi.WithPrincipal(r.Context(), p), grantsKey{}, g)))
		})))
	}
}

// principalOf returns who has logged in for a request.
func principalOf(r *http.Request) (auth.Principal, bool) {
	s := queryapi.SessionOf(r.Context())
	if s == nil {
		return auth.Principal{}, false
	}
	return s.(interface{ Principal() auth.Principal }).Principal(), true
}

func actorOf(r *http.Request) securitylog.Actor {
	p, _ := principalOf(r)
	client := activity.Client{ConnInfo: bolt.ConnInfo{ID: "http", Client: r.RemoteAddr}, DN: p.DN()}
	return client.Actor(r.Context(), p.Name, p.Provider)
}

func refusalOf(r *http.Request, e *status.Error) securitylog.Event {
	return securitylog.Event{
		Actor: actorOf(r), Kind: securitylog.Refusal, Outcome: securitylog.Failure, Code: e.Code,
		Message: r.Method + " " + r.URL.Path + ": " + e.Message, Database: r.PathValue("database"),
	}
}

func (n *Server) refuse(w http.ResponseWriter, r *http.Request, e *status.Error) {
	n.Security.Record(refusalOf(r, e))
	code := http.StatusForbidden
	if e.Code == auth.TokenExpired { // since the login, a moment ago
		code = http.StatusUnauthorized
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(map[string]any{"errors": []map[string]string{{"code": e.Code, "message": e.Message}}})
}

// audited records the outcome of a backup or a restore in the security log.
func (n *Server) audited(kind string, h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		database := cmp.Or(r.PathValue("database"), local.SystemGroup)
		e := securitylog.Event{
			Actor: actorOf(r), Kind: kind, Database: database, Message: kind + " of database " + database,
			Outcome: securitylog.Failure, Reason: "interrupted",
		}
		defer func() { n.Security.Record(e) }() // a backup that ends early panics
		answer := &statusWriter{ResponseWriter: w}
		switch h(answer, r); {
		case answer.code >= http.StatusBadRequest:
			e.Reason = "HTTP status " + strconv.Itoa(answer.code)
		case answer.complete:
			e.Outcome, e.Reason = securitylog.Success, ""
		}
	}
}

type statusWriter struct {
	http.ResponseWriter
	code     int
	complete bool // the last write has succeeded
}

func (w *statusWriter) WriteHeader(code int) {
	w.code = code
	w.ResponseWriter.WriteHeader(code)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	n, err := w.ResponseWriter.Write(b)
	w.complete = err == nil
	return n, err
}

// Unwrap is for http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// tokenEndpoints are the addresses at which the console may redeem a login.
func (n *Server) tokenEndpoints() (addresses []string) {
	for _, l := range n.Auth.Listings() {
		addresses = append(addresses, l.TokenEndpoint)
	}
	return addresses
}
