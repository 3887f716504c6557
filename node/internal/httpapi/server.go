package httpapi

import (
	"context"
	"net/http"

	"graticule/catalog"
	"graticule/console"
	"graticule/internal/diagnosis"
	"graticule/node/internal/auth"
	"graticule/node/internal/consoleapi"
	"graticule/node/internal/local"
	"graticule/node/internal/oidc"
	"graticule/node/internal/peer"
	"graticule/node/internal/readiness"
	"graticule/node/internal/replica"
	"graticule/node/internal/securitylog"
	"graticule/queryapi"
	"graticule/replication"
	"graticule/replication/consensus"
)

// Server handles HTTP requests.
type Server struct {
	Deps

	Query *queryapi.API
	Drain readiness.Drain
	Disk  readiness.Disk
}

// Deps is what a Server needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers          Peers
	Auth           Auth
	System         System
	Replicas       Replicas
	Console        *console.Site
	ConsoleAPI     *consoleapi.Service
	MetricsHandler func() http.Handler
	Quorum         *readiness.Quorum
	Diagnose       func(*auth.Grants) diagnosis.Report
	Votes          *readiness.Votes
	Waiting        func() diagnosis.Waiting // of a server that is not ready
	Security       *securitylog.Log
	Config         Config
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Call(ctx context.Context, server string, req peer.Request, out any) error
}

// Auth is the part of auth.Authenticator that this package calls.
type Auth interface {
	Authorize(p *auth.Principal, impersonated string) (*auth.Grants, error)
	Listings() []oidc.Listing
}

// System is the part of system.Database that this package calls.
type System interface {
	Stalled() bool
	CatchUp(ctx context.Context)
	Change(ctx context.Context, c catalog.Command) error
	Group() *consensus.Group
}

// Replicas is the part of replica.Set that this package calls.
type Replicas interface {
	CatalogWithLog(ctx context.Context) (*catalog.State, replication.Position, error)
	Get(id string) *replica.Replica
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	HTTPSAdvertised string
	BoltAdvertised  string
	HTTPAdvertised  string
	HostsAllowed    func() []string
	MaxDatabases    func() int
	NoAuth          bool
	OpenStatus      bool
	OriginAllowed   func() string
	Triggers        bool // may be installed, as a restore does
}
