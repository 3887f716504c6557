package replica

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
)

// In a region without a primary one secondary is fed across the WAN and relays to the others (docs/replication.md).
// Only a secondary that is fed by a primary relays, so there are no chains, and no cycle outlasts a check. Of two that
// are fed by primaries, the one with the higher id switches.
const (
	relayCheck = 250 * time.Millisecond
	// relayStart is how long a new replica lets a neighbour that was placed with it take to begin loading.
	relayStart = 3 * time.Second
)

// relayState is a secondary's answer to a neighbour that looks for a relay.
type relayState string

const (
	relayReady    relayState = "ready"
	relayLoading  relayState = "loading"  // from a primary; it will be ready afterwards
	relayStarting relayState = "starting" // it is empty, and has no source yet
	relayUnable   relayState = "unable"
)

func (d *Replica) relayState() relayState {
	c := d.upstream.Load()
	direct := c != nil && c.Open()
	switch {
	case direct && d.Copying().Active && d.n.Room.Err() == nil:
		return relayLoading
	case d.Store.Applied().Index == 0:
		return relayStarting
	case direct && !d.behind():
		return relayReady
	}
	return relayUnable
}

// opRelay tells whether this server can feed a secondary; the payload is the index that one has applied.
func (n *Set) opRelay(_ context.Context, req peer.Request) (any, error) {
	var applied uint64
	if err := json.Unmarshal(req.Payload, &applied); err != nil {
		return nil, err
	}
	switch d := n.Get(req.Database); {
	case d == nil:
		return relayStarting, nil
	case d.Feed != nil && d.Feed.CanRelay(applied):
		return d.relayState(), nil
	}
	return relayUnable, nil
}

// findRelay returns the secondary of this region with the lowest id that can feed this one, or "". In that case soon
// reports that this one is empty, and should wait for a neighbour's store copy instead of fetching another.
func (d *Replica) findRelay(ctx context.Context) (id string, soon bool) {
	state, _ := d.n.Catalog.State()
	if state.Level() < replication.Level2 || d.n.Config.Region == "" {
		return "", false
	}
	applied := d.Store.Applied().Index
	payload, _ := json.Marshal(applied) // a number
	for _, id := range d.neighbours(state.ByID(d.Def.ID)) {
		var answer relayState
		ask, cancel := context.WithTimeout(ctx, leadsTimeout)
		err := d.n.Peers.Call(ask, id, peer.Request{Op: "relay", Database: d.Def.ID, Payload: payload}, &answer)
		if cancel(); err == nil && answer == relayReady {
			return id, false
		}
		soon = soon || answer == relayLoading || answer == relayStarting && id < d.n.ID && time.Since(d.since) < relayStart
	}
	return "", soon && applied == 0 && !d.Feed.Interrupted()
}

// neighbours returns the other live secondaries of a database in this region, sorted.
func (d *Replica) neighbours(def *catalog.Database) (ids []string) {
	for _, m := range d.n.Members.Topology().Alive() {
		if m.ID != d.n.ID && m.Region == d.n.Config.Region && slices.Contains(def.Readers, m.ID) {
			ids = append(ids, m.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// withRelay puts a relay before the ordered primaries, unless one of those in this region can feed.
func (d *Replica) withRelay(ctx context.Context, primaries []feedSource) []feedSource {
	if len(primaries) > 0 && primaries[0].near && primaries[0].suits() {
		return primaries
	}
	for {
		id, soon := d.findRelay(ctx)
		if id != "" {
			return slices.Insert(primaries, 0, feedSource{id: id, near: true, touches: true, relay: true})
		}
		if !soon || !local.Sleep(ctx, relayCheck) {
			return primaries
		}
	}
}

// endStaleRelay ends a relayed feed once this secondary is no longer fed by a primary, or has fallen behind.
func (d *Replica) endStaleRelay(ctx context.Context, end func()) {
	for d.relayState() == relayReady {
		if !local.Sleep(ctx, relayCheck) {
			return
		}
	}
	end()
}
