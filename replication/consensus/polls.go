package consensus

import "time"

// pollBurst is how many messages without news may follow each other at once.
const pollBurst = 8

// pollPacer slows down a sender that has nothing to send. During a leadership transfer the library asks its sender
// again and again until the target has answered, which would take a whole core for a round trip.
type pollPacer struct {
	burst int
	last  time.Time
}

func (p *pollPacer) pace(now time.Time) {
	if p.burst++; now.Sub(p.last) > 2*time.Millisecond {
		p.burst = 0
	}
	if p.last = now; p.burst > pollBurst {
		time.Sleep(time.Millisecond)
	}
}
