package controller

import (
	"maps"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
)

const (
	// A returned server gets no replica for one grace period per recent loss, up to holdDownMax of them. Its losses
	// are forgotten once it has been up for forgetAfter grace periods.
	holdDownMax = 4
	forgetAfter = 10
)

// detector turns gossip's view of the moment into catalog.Liveness. It has no clock: time counts only as the caller
// adds it. The zero value is ready.
type detector struct {
	mu      sync.Mutex
	servers map[string]*outage // only those that are down, or were recently
	// successors holds, for servers that are down, the one that has come back in their place with an empty folder.
	successors map[string]string
	// namesakes holds for how long two servers with one name have both been up.
	namesakes map[[2]string]time.Duration
	elapsed   time.Duration // between the last two calls of observe
}

// sideBySide is how long two servers must both be up to be namesakes. Gossip may take a while to miss the older one.
const sideBySide = 30 * time.Second

type outage struct {
	down   bool
	lasted time.Duration // in the present state
	losses int           // outages that outlasted the grace period
}

// observe notes which servers are down, elapsed after the previous call.
func (d *detector) observe(down []string, elapsed, grace time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.servers == nil {
		d.servers, d.namesakes = map[string]*outage{}, map[[2]string]time.Duration{}
	}
	d.elapsed = elapsed
	for id, o := range d.servers {
		o.lasted += elapsed
		if o.down != slices.Contains(down, id) {
			if o.down && o.lasted >= grace {
				o.losses++
			}
			o.down, o.lasted = !o.down, 0
		}
	}
	for _, id := range down {
		if d.servers[id] == nil {
			d.servers[id] = &outage{down: true}
		}
	}
	maps.DeleteFunc(d.servers, func(_ string, o *outage) bool { return !o.down && o.lasted/forgetAfter >= grace })
}

// observeSuccessors notes the servers whose data is gone, so that waiting for them is of no use. A successor must hold
// no replica when it is first seen, and must not have run beside the other: otherwise it is just another server with the
// same name.
func (d *detector) observeSuccessors(state *catalog.State, down []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	successors := map[string]string{}
	for id := range state.Servers {
		next := state.Successor(id, func(other string) bool { return other != id && !slices.Contains(down, other) })
		if next == nil {
			continue
		}
		pair := [2]string{id, next.ID}
		if !slices.Contains(down, id) {
			d.namesakes[pair] += d.elapsed
			continue
		}
		if d.namesakes[pair] > sideBySide {
			continue
		}
		holds := slices.ContainsFunc(state.Sorted(), func(db *catalog.Database) bool { return db.Role(next.ID) != "" })
		if !holds || d.successors[id] == next.ID {
			successors[id] = next.ID
		}
	}
	d.successors = successors
}

// successorOf returns the id of the server that has come back in the place of one, or "".
func (d *detector) successorOf(id string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.successors[id]
}

// downFor returns for how long a server has been down; 0 if it is up.
func (d *detector) downFor(id string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if o := d.servers[id]; o != nil && o.down {
		return o.lasted
	}
	return 0
}

// liveness lists the servers that are not stable. With a negative grace period none is ever lost or held down.
func (d *detector) liveness(grace time.Duration) map[string]catalog.Liveness {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := map[string]catalog.Liveness{}
	for id, o := range d.servers {
		switch {
		case o.down && grace > 0 && (o.lasted >= grace || d.successors[id] != ""):
			out[id] = catalog.Lost
		case o.down:
			out[id] = catalog.Down
		case o.losses == 0 && slices.Contains(slices.Collect(maps.Values(d.successors)), id): // gossip was slower than the catalog
		case o.lasted/time.Duration(min(max(o.losses, 1), holdDownMax)) < grace:
			out[id] = catalog.Returned
		}
	}
	return out
}
