package system

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication/consensus"
	"graticule/replication/stream"
)

// Database is this server's replica of the system database.
type Database struct {
	Deps

	stopSystemFeed func()                          // ends the feed of the system database, on a server that is no member of its group
	system         atomic.Pointer[consensus.Group] // nil on a secondary of the system database
	feed           atomic.Pointer[stream.Receiver] // nil on a server that has always voted
	forming        atomic.Bool

	mu      sync.Mutex
	pledged Pledge // before there is a cluster
}

// Deps is what a Database needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers  Peers
	Config Config
	MaxLag func() time.Duration
	// FirstLeader chooses among the primaries of a new database.
	FirstLeader func(*catalog.State, *catalog.Database) string
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Call(ctx context.Context, server string, req peer.Request, out any) error
	RaftNetwork(group string) consensus.Network
	WorstRTT() time.Duration
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	SystemSecondary     bool
	AllowedDatabases    []string
	AutoEnable          bool
	BoltAdvertised      string
	CloneName           string
	ClusterAdvertised   string
	DeniedDatabases     []string
	FoundingPrimaries   int
	HTTPAdvertised      string
	HTTPSAdvertised     string
	HTTPSTLSCertificate string
	MaxFormatLevel      int
	ModeConstraint      string
	Region              string
	Seeds               []string
	Tags                []string
	Zone                string
}

// Forming reports whether the server is looking for a cluster to join, or for servers to bootstrap one with.
func (n *Database) Forming() bool { return n.forming.Load() }
