package consensus

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// distanceLook is how often a group looks how far its members are from each other.
	distanceLook = time.Second
	// nearerAfter is how long they must have been nearer before timeouts are shortened.
	nearerAfter = time.Minute
)

// farthest is the longest round trip of the last minute or so that two looks in a row have found. A single long one
// is a server that was frozen, which must not slow down the next election.
type farthest struct {
	rtt      time.Duration
	at       time.Time
	previous time.Duration
}

func (f *farthest) see(rtt time.Duration, now time.Time) time.Duration {
	rtt, f.previous = min(rtt, f.previous), rtt
	if rtt >= f.rtt || now.Sub(f.at) > nearerAfter {
		f.rtt, f.at = rtt, now
	}
	return f.rtt
}

// retime has raft's timeouts follow the round trips: a server may have measured none
// when it opened the group, and they grow when a way is congested. No candidate wins
// an election that is over before the votes are there.
func (g *Group) retime(rtt time.Duration) {
	rtt = max(rtt, g.cfg.RTT) // the lease stays, and must not be longer than the timeouts
	g.elector.rtt.Store(int64(rtt))
	g.reloading.Lock()
	defer g.reloading.Unlock()
	g.setTimeouts(g.restingRole())
}

// setTimeouts gives raft the timeouts of a role. It is called with reloading held.
func (g *Group) setTimeouts(role int32) {
	if g.rest.role.Load() != role {
		g.rest.role.Store(awake) // nothing is answered in raft's place unless its timeout allows for that
		defer g.rest.role.Store(role)
	}
	c, timeout := g.raft.ReloadableConfig(), heartbeatTimeout(g.elector.distance())
	before := c
	// Heartbeats come up to a fifth of their timeout apart, and a leader without one for
	// its lease, which cannot be changed, gives up.
	c.HeartbeatTimeout, c.ElectionTimeout = min(timeout, g.elector.lease*7/2), timeout
	if g.raft.State() == raft.Leader { // on an overloaded server the rest of the lease goes by waiting for a processor
		c.HeartbeatTimeout = min(c.HeartbeatTimeout, heartbeatTimeout(g.elector.roundTrip()))
	}
	switch role {
	case restingLeader:
		c.HeartbeatTimeout = max(c.HeartbeatTimeout, g.elector.lease*5/2)
	case restingFollower:
		c.HeartbeatTimeout = restTimeout
	}
	if c.ElectionTimeout = max(timeout, c.HeartbeatTimeout); c == before {
		return
	}
	if err := g.raft.ReloadConfig(c); err != nil {
		g.cfg.Logger.Error("raft does not take its own settings", "error", err)
	}
}

// pulse is the heartbeats to one member.
type pulse struct {
	term     uint64
	answered time.Time                   // or when the term's first one was sent
	flying   chan error                  // the end of the one that is on its way; nil when none is
	answer   *raft.AppendEntriesResponse // to it
}

// pulses holds the pulse of each member. The zero value is ready.
type pulses struct {
	mu sync.Mutex
	of map[raft.ServerID]*pulse
}

// heartbeat sends a heartbeat and waits for the answer. Raft cannot change for how long
// a leader goes on without one. Where round trips have become longer than that, a
// heartbeat counts as answered while a real answer is not overdue: nothing but the
// moment at which a leader without a majority gives up follows from it.
func (e *elector) heartbeat(id raft.ServerID, target raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	lease := leaseOf(e.distance())
	if lease <= e.lease {
		err := e.beat(id, target, q, a)
		if err == nil {
			e.away.answered(id)
		}
		return err
	}
	p := e.pulses.get(id, q.Term)
	if p.flying == nil {
		sent, answer, flying := *q, &raft.AppendEntriesResponse{}, make(chan error, 1)
		p.answer, p.flying = answer, flying
		go func() { flying <- e.beat(id, target, &sent, answer) }()
	}
	patience := time.NewTimer(e.lease / 8)
	defer patience.Stop()
	for {
		select {
		case err := <-p.flying:
			if p.flying = nil; err == nil {
				p.answered = time.Now()
				e.away.answered(id)
				*a = *p.answer
			}
			return err
		case <-patience.C:
			if time.Since(p.answered) < lease {
				*a = raft.AppendEntriesResponse{}
				return nil
			}
		}
	}
}

// get gives the pulse of a member, a new one for each term. Raft has one goroutine
// for each, which alone uses it.
func (p *pulses) get(id raft.ServerID, term uint64) *pulse {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.of == nil {
		p.of = map[raft.ServerID]*pulse{}
	}
	if p.of[id] == nil || p.of[id].term != term {
		p.of[id] = &pulse{term: term, answered: time.Now()}
	}
	return p.of[id]
}
