package controller

import (
	"context"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication/consensus"
)

// Controller reconciles the cluster while this server leads the system database.
type Controller struct {
	Deps

	detector detector
	copies   copyTracker // owned by Run
}

// Deps is what a Controller needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers    Peers
	System   System
	Replicas Replicas
	Config   Config
	// GracePeriod gives how long a server may be down before it is replaced; negative for never.
	GracePeriod func() time.Duration
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Call(ctx context.Context, server string, req peer.Request, out any) error
}

// System is the part of system.Database that this package calls.
type System interface {
	Change(ctx context.Context, c catalog.Command) error
	NewDatabase(s *catalog.State, name string, primaries, secondaries int, policy catalog.Policy) (*catalog.Database, error)
	Group() *consensus.Group
}

// Replicas is the part of replica.Set that this package calls.
type Replicas interface {
	Statuses(ctx context.Context) map[string]map[string]replica.Status
	LocalStatus() map[string]replica.Status
	Needs(ctx context.Context, d *catalog.Database, server string) (reason string)
	MembersOf(ctx context.Context, d *catalog.Database) []string
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	Allocation         *catalog.Allocation
	DefaultDatabase    string
	DefaultPrimaries   int
	DefaultSecondaries int
	FoundingPrimaries  int
	Password           string
	User               string
}
