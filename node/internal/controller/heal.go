package controller

import (
	"context"
	"errors"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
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
				down := n.Unavailable(state)
				n.detector.observe(down, min(time.Since(last), time.Second), n.GracePeriod())
				n.detector.observeSuccessors(state, down)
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
	command.Events = append(command.Events, emptyFolderEvents(state, n.detector.successorOf, now)...)
	if grace <= 0 {
		n.copies = copyTracker{}
		command.Events = append(command.Events, residencyEvents(state, now)...)
	} else if n.copies.follow(state, servers) || len(state.Repairs(state.Settled(servers))) > 0 {
		// A healthy cluster is not polled: only one with new replicas, or where settled groups would need a repair.
		seen := n.copies.observe(n.Replicas.Statuses(ctx), n.detector.liveness(grace), n.fullServers(ctx), grace, time.Now())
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
	if len(command.All) == 0 {
		if command.All = n.retireFounders(ctx, state); len(command.All) > 0 {
			command.Basis = basis
		}
	}
	if len(command.Events)+len(command.All) == 0 {
		return nil
	}
	if err := n.commit(ctx, command); !errors.Is(err, catalog.ErrChanged) { // else the next round plans again
		return err
	}
	return nil
}

// fullServers lists the servers that say that their disk is full or slow.
func (n *Controller) fullServers(ctx context.Context) (full []string) {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
	defer cancel()
	alive := n.Members.Topology().Alive()
	healthy := make([]bool, len(alive))
	var asked sync.WaitGroup
	for i, m := range alive {
		if healthy[i] = m.ID != n.ID || n.Room.Err() == nil; m.ID != n.ID {
			// Silence is for the failure detector to judge.
			asked.Go(func() { _ = n.Peers.Call(ctx, m.ID, peer.Request{Op: "room"}, &healthy[i]) })
		}
	}
	asked.Wait()
	for i, m := range alive {
		if !healthy[i] {
			full = append(full, m.ID)
		}
	}
	return full
}

// retireFounders lets the leaders remove primaries that are in an excluded region. They wait for this, because a founder
// without a replica would bootstrap its group again.
func (n *Controller) retireFounders(ctx context.Context, state *catalog.State) (changes []catalog.Command) {
	for _, d := range state.Sorted() {
		if len(d.Founders) > 0 && !d.Offline && state.ResidencyViolation(d) != "" && n.Replicas.MembersOf(ctx, d) != nil {
			next := *d
			next.Founders = nil
			changes = append(changes, catalog.Command{AlterDatabase: &next})
		}
	}
	return changes
}

// residencyEvents reports the replicas outside their allowed regions, which nothing moves while self-healing is off.
func residencyEvents(state *catalog.State, now int64) (events []catalog.Event) {
	for _, d := range state.Sorted() {
		if violation := state.ResidencyViolation(d); violation != "" {
			reason := violation + ", and self-healing is off: run REALLOCATE DATABASES"
			events = append(events, blockedEvents(state, catalog.Repair{Move: catalog.Move{Database: d.ID}, Reason: reason}, now)...)
		}
	}
	return events
}
