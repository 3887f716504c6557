package replica

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/commitid"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/rejoin"
	"graticule/node/internal/scrub"
	"graticule/replication/consensus"
	"graticule/transport"
)

// Set holds the replicas of this server.
type Set struct {
	Deps
	Archiving Archiving // set like Deps

	CommitSequence commitid.Sequence
	Feeds          Feeds
	roomed         chan struct{} // signals that room was lost or found
	stopped        sync.Map      // why replicas stopped applying their log, by database id: error
	quarantined    chan struct{} // signals a new entry of stopped
	preloaded      chan struct{} // signals that a replica has finished preloading
	wakeup         chan struct{} // asks the reconciler for a pass
	holds          holds
	rejoin         *rejoin.Check
	reconciler     *reconciler
	refills        refills
	recentRTTs     recentRTTs
	started        time.Time
	mayLead        sync.Map // ids of databases that checkSolePrimary has passed
	givenUp        sync.Map // ids of databases whose files here may be replaced when they cannot be opened

	mu        sync.Mutex
	databases map[string]*Replica // by id
	closing   map[string]Status
	unopened  map[string]string             // why copies that should be open are not, by id
	unled     map[string]bool               // databases that have had no leader for long, by name
	obstacles map[string]lifecycle.Obstacle // why replicas are not as desired, by id
}

// Deps is what a Set needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers       Peers
	System      System
	StoreBuffer func() int64
	PageCache   *graphstore.PageCache                                   // shared by all replicas
	Background  func(ctx context.Context, step func(workers int)) error // see graphstore.Config
	Config      Config
	Dynamic     func() Dynamic

	WaitingTriggers func() int64 // see Status.Triggers; may be nil
}

// Peers is the part of peer.RPC that this package calls.
type Peers interface {
	Ask(ctx context.Context, addr string, server string, kind transport.Kind, header []byte, body []byte) ([]byte, error)
	Call(ctx context.Context, server string, req peer.Request, out any) error
	CallLong(ctx context.Context, server string, req peer.Request, out any) error
	RaftNetwork(group string) consensus.Network
	WorstRTT() time.Duration
}

// System is the part of system.Database that this package calls.
type System interface {
	Change(ctx context.Context, c catalog.Command) error
	LeaderCandidates() []string
	Group() *consensus.Group
	Stalled() bool
}

// Config holds the settings that are fixed at startup; node.Config documents them.
type Config struct {
	BlockedNets  []netip.Prefix
	DataDir      string
	DiskLow      int64
	DiskReserve  int64
	ImportDir    string
	RaftLogBytes int64
	Region       string
	Scrub        scrub.Config
}

// Dynamic holds the current values of the settings that may change while the server runs.
type Dynamic struct {
	BookmarkTimeout time.Duration
	LeaderTag       func(database string) string
	MaxLag          time.Duration
	LeadersStay     bool
	ChangeRetention graphstore.ChangeRetention
}
