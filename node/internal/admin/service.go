package admin

import (
	"context"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication/archive"
)

// Service executes administration commands.
type Service struct {
	Deps
}

// Deps is what a Service needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers        Peers
	Auth         Auth
	System       System
	Replicas     Replicas
	Archives     Archives
	Standbys     Standbys
	ShowSettings func(g *auth.Grants, wanted []string) [][]graph.Value
	Config       Config
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Answer(ctx context.Context, req peer.Request) (any, error)
	Call(ctx context.Context, server string, req peer.Request, out any) error
}

// Auth is the part of auth.Authenticator that this package calls.
type Auth interface {
	DatabaseOf(name string, g *auth.Grants) (*catalog.Database, error)
	VerifyPassword(hash string, password string) bool
}

// System is the part of system.Database that this package calls.
type System interface {
	CatchUp(ctx context.Context)
	EnablesFree(s *catalog.State) bool
	NewDatabase(s *catalog.State, name string, primaries, secondaries int, policy catalog.Policy) (*catalog.Database, error)
	Submit(ctx context.Context, c catalog.Command) (uint64, error)
}

// Replicas is the part of replica.Set that this package calls.
type Replicas interface {
	AwaitSeal(ctx context.Context, def *catalog.Database) error
	ChecksumOf(ctx context.Context, server string, database string, want replica.ChecksumRequest) (sum string, err error)
	EnforceCapture(ctx context.Context, def *catalog.Database) error
	FetchSeed(ctx context.Context, s *catalog.State, d *catalog.Database, seed replica.Seed) (*archive.Result, error)
	HaltSecondary(name string, on bool) ([][]graph.Value, error)
	Hold(
		ctx context.Context, def *catalog.Database, needed []string, use func(context.Context, replica.Holdings) error,
	) (renew func(context.Context) error, err error)
	Holdings(ctx context.Context, database string) replica.Holdings
	LastChange(ctx context.Context, def *catalog.Database) (index uint64, quorate bool)
	PauseCommits(ctx context.Context, def *catalog.Database, lease time.Duration)
	MarkChecksum(ctx context.Context, def *catalog.Database) (index uint64, err error)
	MembersOf(ctx context.Context, d *catalog.Database) []string
	RegionRTTs(ctx context.Context) map[[2]string]time.Duration
	Silent(ctx context.Context, s *catalog.State) []string
	StageAt(ctx context.Context, server string, database string, payload []byte) error
	Statuses(ctx context.Context) map[string]map[string]replica.Status
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	ReadOnly          func(database string) bool
	MaxDatabases      func() int
	LoginsPasswordMin int
}
