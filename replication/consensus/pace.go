package consensus

import (
	"sync/atomic"
	"time"
)

// A disk is slow once slowWrites writes of the log in a row took slowWrite each.
const (
	slowWrite  = time.Second
	slowWrites = 3
)

// slowFor is how long that holds without another write, beyond twice the last one's duration. An idle server writes
// nothing that could show that its disk has recovered, and would never get a leadership or a replica again.
const slowFor = 10 * time.Second

// pace follows how long writes of the log take.
type pace struct {
	slow  atomic.Int32
	until atomic.Pointer[time.Time] // set before slow is raised
}

func (p *pace) wrote(took time.Duration) {
	if took < slowWrite {
		p.slow.Store(0)
		return
	}
	until := time.Now().Add(slowFor + 2*took)
	p.until.Store(&until)
	p.slow.Add(1)
}

func (p *pace) isSlow() bool {
	return p.slow.Load() >= slowWrites && time.Now().Before(*p.until.Load())
}

// Slow tells whether this member's disk is too slow to lead: each commit waits for
// the leader's disk, but for those of a majority only.
func (l *LogDB) Slow() bool { return l.pace.isSlow() }

// Slow tells whether this member's disk is too slow to lead.
func (g *Group) Slow() bool { return g.cfg.Log.Slow() }
