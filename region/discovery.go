package region

import (
	"slices"
	"sync/atomic"
	"time"
)

// discoveryTimeout is how long a server that is no seed, and has reached none, still expects one to answer.
const discoveryTimeout = 10 * time.Second

// discovery is the progress of the first round over the seeds.
type discovery struct {
	began   time.Time
	untried atomic.Int64 // seeds whose first attempt has not ended
	reached atomic.Bool  // a seed has answered, or is this server
}

func discovered(untried int64, reached bool, elapsed time.Duration) bool {
	return untried == 0 && (reached || elapsed >= discoveryTimeout)
}

// Discovered reports whether the seeds have had their chance to tell of a cluster. Until then a server must not
// bootstrap one. A Topology taken afterwards holds what they have told.
func (d *Directory) Discovered() bool {
	return discovered(d.discovery.untried.Load(), d.discovery.reached.Load(), time.Since(d.discovery.began))
}

func (d *Directory) beginDiscovery() {
	others := len(d.seeds())
	d.discovery.began = time.Now()
	d.discovery.untried.Store(int64(others))
	d.discovery.reached.Store(others == 0 || slices.ContainsFunc(d.cfg.Seeds, d.ownSeed))
}

// seedTried notes the end of an attempt at a seed; first is true until that seed has had one.
func (d *Directory) seedTried(first *bool, reached bool) {
	if reached && (*first || !d.discovery.reached.Load()) {
		d.refresh()
		d.discovery.reached.Store(true)
	}
	if *first {
		*first = false
		d.discovery.untried.Add(-1)
	}
}
