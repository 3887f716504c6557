package consensus

import (
	"errors"
	"time"
)

// headStart is for how long the other founders leave the first election to the preferred one, which may open the group
// later than they do. If it is down, the group starts so much later.
const headStart = 3 * time.Second

var errHeadStart = errors.New("another founder stands for election first")

// BootstrapLedBy is Bootstrap with a preferred first leader. All founders must name the same.
func (g *Group) BootstrapLedBy(servers []string, leader string) error {
	if leader != g.cfg.Server {
		g.elector.yieldsUntil.Store(new(time.Now().Add(headStart)))
	}
	return g.bootstrap(servers, leader)
}

// yields reports whether this member leaves the election to the preferred founder. The head start ends with the first
// entry of any leader.
func (e *elector) yields(lastIndex uint64) bool {
	until := e.yieldsUntil.Load()
	return until != nil && lastIndex <= 1 && time.Now().Before(*until)
}
