package readiness

import (
	"context"
	"slices"
	"sync/atomic"

	"graticule/catalog"
)

// Votes tells whether a server that came back with an empty data folder has taken over the votes of its former self.
// Until then all processes run but a quorum has nothing to spare, so an orchestrator must not stop another server.
type Votes struct {
	// View returns what this server knows now.
	View func() View
	// SystemVoters asks the leader of the system database for its voters, and returns nil if none answers. Its members
	// would not do: a replaced voter stays a learner until it is dropped.
	SystemVoters func(ctx context.Context) []string

	asking atomic.Bool // bounds the requests that probes, which need no login, can cause
	// restored stays set, so that later moves of replicas do not take the server out of its load balancer.
	restored atomic.Bool
}

// View is what one server knows of the votes.
type View struct {
	Self  string
	State *catalog.State
	Down  []string
	// Voters returns the voters of a database by this server's replica, and nil without one.
	Voters func(databaseID string) []string
}

// Restored answers a probe, within askTimeout.
func (v *Votes) Restored(ctx context.Context) bool {
	if v.restored.Load() {
		return true
	}
	view := v.View()
	if former := view.former(); len(former) > 0 {
		if view.lacksVote(former) || !v.asking.CompareAndSwap(false, true) {
			return false
		}
		defer v.asking.Store(false)
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		voters := v.SystemVoters(ctx)
		if len(voters) == 0 || view.repairable(voters) && containsAny(voters, former) {
			return false
		}
	}
	v.restored.Store(true)
	return true
}

// former returns the ids that this server had before.
func (v View) former() (ids []string) {
	self := v.State.Servers[v.Self]
	for id, s := range v.State.Servers {
		if self != nil && id != v.Self && (s.Cluster == self.Cluster || s.Name == self.Name && slices.Contains(v.Down, id)) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (v View) lacksVote(former []string) bool {
	for _, d := range v.State.Databases {
		voters := v.Voters(d.ID)
		learning := slices.Contains(d.Voters, v.Self) && !slices.Contains(voters, v.Self)
		if len(voters) == 0 {
			voters = d.Voters
		}
		if !d.Offline && v.repairable(voters) && (learning || containsAny(voters, former)) {
			return true
		}
	}
	return false
}

// repairable reports whether a group has a quorum. Waiting for one that has none would only keep this server from
// serving the other databases.
func (v View) repairable(voters []string) bool {
	former, up := v.former(), 0
	for _, id := range voters {
		if !slices.Contains(v.Down, id) && !slices.Contains(former, id) {
			up++
		}
	}
	return up > len(voters)/2
}

func containsAny(ids, wanted []string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(wanted, id) })
}
