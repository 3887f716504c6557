package local

import (
	"log/slog"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/internal/host"
	"graticule/internal/room"
	"graticule/node/internal/generation"
	"graticule/node/internal/observe"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/wallclock"
	"graticule/region"
	"graticule/replication/consensus"
	"graticule/telemetry"
	"graticule/transport"
)

// Resources are what a server opens once and all its components use. The start steps of package node fill the fields
// in order, each before the first goroutine that reads it starts.
type Resources struct {
	ConfiguredName string // as configured
	DataDir        string
	EmulatedRTT    map[string]time.Duration // added on purpose, by cluster address
	Host           *host.Host
	Log            *slog.Logger
	FlushLog       func(limit time.Duration) bool
	ID             string // UUID
	Traces         *telemetry.Telemetry
	Metrics        observe.Metrics
	Events         observe.EventQueue
	Room           *room.Watch
	Network        *transport.Endpoint
	Members        *region.Directory
	Logs           *consensus.LogDB
	Heartbeats     *consensus.Heartbeats
	Catalog        *catalog.Machine
	Generations    *generation.Tracker
	Clock          wallclock.Clock
	CloneName      string // as configured
	Ready          atomic.Bool
	Dropped        atomic.Bool // a peer said so: a server dropped while it was down receives no more of the catalog
	Gate           peerauth.Gate
}

// Fatal ends the server because one of its stores cannot go on. It does not return.
func (r *Resources) Fatal(err error) {
	r.Log.Error("a store cannot go on", "error", err)
	if r.FlushLog != nil {
		r.FlushLog(time.Second) // no longer: the log may be on the disk that hangs
	}
	r.Host.Exit(3)
}
