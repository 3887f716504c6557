package session

import (
	"context"
	"time"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/node/internal/activity"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication/consensus"
	"graticule/routing"
	"graticule/transport"
)

// Deps is what a Manager needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers    Peers
	Auth     Auth
	System   System
	Replicas Replicas
	Admin    Admin
	Config   Config
	Dynamic  func() Dynamic
	Routing  func() *routing.Config
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Ask(ctx context.Context, addr string, server string, kind transport.Kind, header []byte, body []byte) ([]byte, error)
}

// Auth is the part of auth.Authenticator that this package calls.
type Auth interface {
	LogInWithPassword(ctx context.Context, name, password, client string) (auth.Principal, error)
	LogInWithToken(ctx context.Context, token string) (auth.Principal, error)
	DatabaseOf(name string, g *auth.Grants) (*catalog.Database, error)
	Authorize(p *auth.Principal, impersonated string) (*auth.Grants, error)
	VisibleDatabase(name string, g *auth.Grants) (*catalog.Database, error)
}

// System is the part of system.Database that this package calls.
type System interface {
	LeaderCandidates() []string
	Group() *consensus.Group
}

// Replicas is the part of replica.Set that this package calls.
type Replicas interface {
	All() []*replica.Replica
	WaitApplied(ctx context.Context, copy replica.Waiter, index uint64) error
	LeaderOf(ctx context.Context, def *catalog.Database) string
	Get(id string) *replica.Replica
	OthersLeader(ctx context.Context, def *catalog.Database) string
	ReachedFrom(ctx context.Context, server string, def *catalog.Database) string
	ReachedLeader(ctx context.Context, def *catalog.Database) string
}

// Admin is the part of admin.Service that this package calls.
type Admin interface {
	Commands(t admin.Caller) cypher.Commander
	CommitDraft(ctx context.Context, t admin.Caller) error
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	Imports         exec.Imports
	ReadOnly        func(database string) bool
	TimeZone        *time.Location
	DatabaseMemory  int64
	NoAuth          bool
	ParallelWorkers int
	Region          string
}

// Dynamic holds the current values of the settings that may change while the server runs.
type Dynamic struct {
	BookmarkTimeout    time.Duration
	LockTimeout        time.Duration
	MemoryTransaction  int64
	QueryLog           activity.QueryLog
	TransactionsMax    int
	TransactionTimeout time.Duration
}
