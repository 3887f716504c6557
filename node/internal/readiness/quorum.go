package readiness

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// QuorumTimeout is how long a server may be without a leader of system. It outlasts an ordinary election.
	QuorumTimeout = 4 * time.Second
	// askInterval bounds the requests to other servers that probes, which need no login, can cause.
	askInterval = 500 * time.Millisecond
	askTimeout  = time.Second
	// verdictLifetime is how long a failed probe counts as what the load balancer believes.
	verdictLifetime = time.Minute
)

// Quorum tells whether this server is in contact with a leader of the system database.
type Quorum struct {
	// Silence returns the time since this server heard from the leader, and false if it is no member of the group.
	Silence func() (time.Duration, bool)
	// Voters returns the servers that may be members, and KnowsLeader asks one of them.
	Voters      func() []string
	KnowsLeader func(ctx context.Context, server string) bool

	failed atomic.Pointer[time.Time] // when the last probe failed; nil if it passed

	mu          sync.Mutex
	asked, seen time.Time
}

// Probe answers a load balancer, within askTimeout.
func (q *Quorum) Probe() bool {
	if q.Reached() {
		q.failed.Store(nil)
		return true
	}
	now := time.Now()
	q.failed.Store(&now)
	return false
}

// Evicted reports whether the last probe failed, so that a client that connects again is sent to another server.
func (q *Quorum) Evicted() bool {
	at := q.failed.Load()
	return at != nil && time.Since(*at) < verdictLifetime
}

// Reached is Probe for callers that are no load balancer.
func (q *Quorum) Reached() bool {
	if silence, member := q.Silence(); member {
		return silence < QuorumTimeout
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.asked) >= askInterval {
		if q.anyKnowsLeader() {
			q.seen = time.Now()
		}
		q.asked = time.Now()
	}
	return time.Since(q.seen) < QuorumTimeout
}

// anyKnowsLeader asks all at once, so that unreachable voters do not use up the time.
func (q *Quorum) anyKnowsLeader() bool {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	voters := q.Voters()
	answers := make(chan bool, len(voters))
	for _, server := range voters {
		go func() { answers <- q.KnowsLeader(ctx, server) }()
	}
	for range voters {
		if <-answers {
			return true
		}
	}
	return false
}
