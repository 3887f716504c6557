package failures

import "time"

const (
	warnCount    = 3
	warnAfter    = 5 * time.Second // restarts and elections are over by then
	warnInterval = time.Minute
	forgetAfter  = 5 * time.Minute // longer than the pause between two attempts at anything
)

// Streak counts the failures of one operation. The zero value is ready; it is not safe for concurrent use.
type Streak struct {
	Count               int
	first, last, warned time.Time
}

// Add records a failure and reports whether to warn: once failures persist, and then once a minute.
func (s *Streak) Add(now time.Time) (warn bool) {
	if now.Sub(s.last) > forgetAfter {
		*s = Streak{first: now}
	}
	s.Count++
	s.last = now
	if s.Count < warnCount || now.Sub(s.first) < warnAfter || now.Sub(s.warned) < warnInterval {
		return false
	}
	s.warned = now
	return true
}
