package session

import (
	"context"
	"time"

	"graticule/node/internal/activity"
	"graticule/node/internal/local"
)

// settling is what a copy needs to show a commit it has heard of, in a demonstration
// whose servers share the cores of one machine.
const settling = 5 * time.Millisecond

// region is where the client stands. A client that routes names its region, or it is that
// of the server it first asked, as for its routing table; others are near this server.
func (s *session) region() string {
	route := s.client.RoutingContext
	if region, named := route["region"]; named {
		return region
	}
	state, _ := s.m.Catalog.State()
	for _, srv := range state.Servers {
		if route != nil && srv.Bolt == route["address"] {
			return srv.Region
		}
	}
	return s.m.Config.Region
}

// distance is the emulated way from this server to a client, one way; there is none
// without emulated round trips.
func (s *session) distance() time.Duration {
	if len(s.m.EmulatedRTT) == 0 || s.client.Origin != activity.Direct {
		return 0
	}
	region := s.region()
	if region == s.m.Config.Region {
		return 0
	}
	state, _ := s.m.Catalog.State()
	for _, srv := range state.Servers {
		if srv.Region != region {
			continue
		}
		if rtt, ok := s.m.EmulatedRTT[srv.Cluster]; ok {
			return rtt/2 + settling
		}
	}
	return 0
}

// travel holds the answer to a commit back as long as it would be on its way to a
// client as far away as emulated: all servers of a demonstration are on the
// client's own machine, and it would otherwise hear of its commit before any
// server of its region can, which no client in that region could.
func (s *session) travel(ctx context.Context) {
	if d := s.distance(); d > 0 {
		local.Sleep(ctx, d)
	}
}
