package consoleapi

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/internal/diagnosis"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/timeseries"
	"graticule/status"
)

// Service serves /console/api. Its fields are set once, before first use.
type Service struct {
	*local.Resources
	Peers    Peers
	Auth     Auth
	Sessions Sessions
	Region   string
	NoAuth   bool
	Series   *timeseries.Store
	Gatherer func() prometheus.Gatherer
	Diagnose func(*auth.Grants) diagnosis.Report
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Call(ctx context.Context, server string, req peer.Request, out any) error
}

// Auth is the part of auth.Authenticator that this package calls.
type Auth interface {
	Grants(name string) (*auth.Grants, error)
	Authorize(p *auth.Principal, impersonated string) (*auth.Grants, error)
}

// Sessions is the part of activity.Tracker that this package calls.
type Sessions interface {
	Summaries(visible func(database, user string) bool) []activity.Summary
	TerminateOne(g *auth.Grants, id string) bool
}

// Endpoint computes the answer to an authenticated request.
type Endpoint func(*http.Request, *auth.Grants) (any, error)

// Handler serves an endpoint as JSON, with errors in the form of the Query API. It does not check the password.
func (s *Service) Handler(endpoint Endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body any
		g, err := s.grants(callerOf(r))
		if err == nil {
			body, err = endpoint(r, g)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		if err != nil {
			e, code := failure.Of(err), http.StatusServiceUnavailable
			if e.Code == status.Forbidden {
				code = http.StatusForbidden
			} else if strings.HasPrefix(e.Code, "Neo.ClientError") {
				code = http.StatusBadRequest
			}
			w.WriteHeader(code)
			body = map[string]any{"errors": []map[string]string{{"code": e.Code, "message": e.Message}}}
		}
		_ = json.NewEncoder(w).Encode(body) // the client may have gone
	}
}

type principalKey struct{}

// WithPrincipal returns the context of a request by p.
func WithPrincipal(ctx context.Context, p auth.Principal) context.Context {
	return context.WithValue(ctx, principalKey{}, p)
}

// caller is who asks, as other servers are told.
type caller struct {
	User      string          `json:"user"`
	Principal json.RawMessage `json:"principal,omitempty"` // of a user with an external provider
}

func callerOf(r *http.Request) caller {
	p, _ := r.Context().Value(principalKey{}).(auth.Principal)
	c := caller{User: p.Account()}
	if p.External != nil {
		c.Principal = p.Encode()
	}
	return c
}

func (s *Service) grants(c caller) (*auth.Grants, error) {
	if s.NoAuth {
		return auth.Everything, nil
	}
	if c.Principal == nil {
		return s.Auth.Grants(c.User)
	}
	p, err := auth.DecodePrincipal(c.Principal)
	if err != nil {
		return nil, err
	}
	return s.Auth.Authorize(&p, "")
}

func invalid(format string, args ...any) error {
	return status.New(status.RequestInvalid, "08N06", format, args...)
}
