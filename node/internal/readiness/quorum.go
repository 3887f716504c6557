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
	// Neighbours returns the HTTP addresses of the other servers in the region.
	Neighbours func() []string

	failed atomic.Pointer[time.Time] // when the last probe failed; nil if it passed

	mu          sync.Mutex
	asked, seen time.Time

	region struct {
		sync.Mutex
		asked  time.Time
		quorum bool
	}
}

// Probe answers a load balancer, within askTimeout.
func (q *Quorum) Probe() bool { return q.record(q.Reached()) }

func (q *Quorum) record(passed bool) bool {
	if passed {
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
		if anyOf(q.Voters(), q.KnowsLeader) {
			q.seen = time.Now()
		}
		q.asked = time.Now()
	}
	return time.Since(q.seen) < QuorumTimeout
}

// anyOf asks all at once, so that unreachable servers do not use up the time.
func anyOf(servers []string, ask func(context.Context, string) bool) bool {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	answers := make(chan bool, len(servers))
	for _, server := range servers {
		go func() { answers <- ask(ctx, server) }()
	}
	for range servers {
		if <-answers {
			return true
		}
	}
	return false
}
