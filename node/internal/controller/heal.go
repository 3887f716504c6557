package controller

import (
	"context"
	"errors"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
)

const watchInterval = 250 * time.Millisecond

// WatchServers feeds the failure detector. It runs on every member of the system database, so that a new leader
// continues the grace periods instead of restarting them.
func (n *Controller) WatchServers(ctx context.Context) {
	for last := time.Now(); local.Sleep(ctx, watchInterval); last = time.Now() {
		// Time in which this server was itself frozen or cut off says nothing about the others.
		if g := n.System.Group(); g != nil {
			if _, connected := g.Leader(); connected {
				state, _ := n.Catalog.State()
				n.detector.observe(n.Unavailable(state), min(time.Since(last), time.Second), n.GracePeriod())
			}
		}
	}
}

// gracePeriod is negative while self-healing is off: by its setting, or until all servers are upgraded.
func (n *Controller) gracePeriod(state *catalog.State) time.Duration {
	if state.Level() < replication.Level2 {
		return -1
	}
	return n.GracePeriod()
}

// heal commits the next repair of each database that needs one. The leaders of the databases carry them out.
func (n *Controller) heal(ctx context.Context) error {
	state, basis := n.Catalog.Basis()
	if state.Level() < replication.Level2 {
		return nil
	}
	grace, now := n.gracePeriod(state), time.Now().UnixNano()
	servers := n.detector.liveness(grace)
	command := catalog.Command{Events: livenessEvents(state, servers, now)}
	// A healthy cluster is not polled: the replicas are asked only if settled groups would need a repair.
	if grace > 0 && len(state.Repairs(state.Settled(servers))) > 0 {
		seen := observation(state, n.Replicas.Statuses(ctx), n.detector.liveness(grace))
		for _, r := range state.Repairs(seen) {
			if r.Next == nil {
				command.Events = append(command.Events, blockedEvents(state, r, now)...)
				continue
			}
			command.Basis = basis
			command.All = append(command.All, catalog.Command{AlterDatabase: r.Next})
			command.Events = append(command.Events, state.MoveEvent(r.Move, r.Reason, time.Now().UnixNano()))
		}
	}
	if len(command.Events) == 0 {
		return nil
	}
	if err := n.commit(ctx, command); !errors.Is(err, catalog.ErrChanged) { // else the next round plans again
		return err
	}
	return nil
}

func observation(
	state *catalog.State, statuses map[string]map[string]replica.Status, servers map[string]catalog.Liveness,
) catalog.Observation {
	seen := catalog.Observation{Servers: servers, Groups: map[string]catalog.GroupStatus{}}
	for _, d := range state.Databases {
		group := catalog.GroupStatus{Voters: replica.LeaderStatus(statuses, d.ID).Voters}
		if len(group.Voters) == 0 {
			continue // nothing loads without a leader, so it must not hold copy slots
		}
		for _, id := range d.Holders() {
			quarantined := statuses[id][local.SystemGroup].Unopened[d.ID] != ""
			if statuses[id][d.ID].Status != "online" && !quarantined {
				group.Loading = append(group.Loading, id)
			}
		}
		seen.Groups[d.ID] = group
	}
	return seen
}
