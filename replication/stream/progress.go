package stream

import (
	"time"

	"graticule/replication/internal/lag"
)

// Progress follows how far a copy is behind the log it is fed from. The zero
// value is a copy that has heard of nothing.
type Progress struct {
	tracker lag.Tracker
}

// Lag is how far a copy is behind.
type Lag struct {
	Entries uint64        // committed entries it has not applied
	Behind  time.Duration // how long the oldest of them has been known; 0 when there is none
	Silence time.Duration // since the two last heard of each other
	Heard   bool          // they did, ever
}

func (p *Progress) committed(index uint64) { p.tracker.Committed(index) }

func (p *Progress) applied(index uint64) { p.tracker.Applied(index) }

// Lag gives how far behind the copy is now.
func (p *Progress) Lag() Lag { return Lag(p.tracker.Lag()) }
