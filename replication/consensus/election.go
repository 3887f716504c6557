package consensus

import (
	"cmp"
	"hash/fnv"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/idle"
)

// heldLook is how often a member that holds a pre-vote back looks whether it
// can answer it.
const heldLook = 5 * time.Millisecond

// elector is the transport that raft sees. It changes when raft hears of things,
// never what it hears, so that no promise of raft rests on it:
//
//   - Heartbeats are handled by raft's main loop with all other messages. The fast
//     path of the library handles them beside it, where they can raise the term in
//     the middle of what a leader does (hashicorp/raft issue 695).
//   - A pre-vote that arrives while this member still believes in its leader is
//     held back until it has heard from the leader again, or has given it up too.
//     Answered at once it would be refused, and the candidate would wait for a
//     whole election timeout before it asks again.
//   - Of two candidates with the same log, the one with the lower id does not
//     answer the other's pre-vote while its own is out, so that they do not both
//     vote for themselves and both lose. Its own is out for half a timeout at most:
//     it may be unable to win, and the other's must be answered within its round.
type elector struct {
	messenger
	heartbeats  *Heartbeats // nil where each group sends its own
	group       string
	self        string
	abstain     func(server string) bool   // see Config.Abstain
	stillVoters func(voters []string) bool // see Config.StillVoters
	urgent      bool                       // see Config.Urgent
	rtt         atomic.Int64               // the longest round trip between members
	lease       time.Duration              // how long raft lets a leader go on without an answer
	raft        atomic.Pointer[raft.Raft]  // nil until raft runs
	done        chan struct{}
	away        away
	pulses      pulses
	rest        *rest

	yieldsUntil atomic.Pointer[time.Time] // see BootstrapLedBy

	mu   sync.Mutex
	mine map[raft.ServerID]sentPreVote // the last one this member sent to each
}

type sentPreVote struct {
	raft.RequestPreVoteRequest
	at time.Time
}

// messenger is what raft wants of a transport.
type messenger interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

func newElector(m messenger, cfg Config) *elector {
	e := &elector{messenger: m, heartbeats: cfg.Heartbeats, group: cfg.Group, self: cfg.Server, lease: leaseOf(cfg.RTT), done: make(chan struct{})}
	e.rtt.Store(int64(cfg.RTT))
	e.abstain, e.stillVoters, e.rest = cfg.Abstain, cfg.StillVoters, &rest{end: func() {}}
	e.urgent, e.mine = cfg.Urgent, map[raft.ServerID]sentPreVote{}
	return e
}

// roundTrip gives the longest round trip between members.
func (e *elector) roundTrip() time.Duration { return time.Duration(e.rtt.Load()) }

// distance gives the round trip that timeouts allow for, which includes the queues of an overloaded server.
func (e *elector) distance() time.Duration {
	rtt := e.roundTrip()
	if e.heartbeats.overloaded() {
		return max(rtt, overloadDelay)
	}
	return rtt
}

// SetHeartbeatHandler does nothing: heartbeats queue with all other messages.
func (*elector) SetHeartbeatHandler(func(raft.RPC)) {}

// RequestPreVote asks a member for a pre-vote.
func (e *elector) RequestPreVote(id raft.ServerID, target raft.ServerAddress, q *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	if e.abstains(string(id)) {
		return errAbstains
	}
	if e.yields(q.LastLogIndex) {
		return errHeadStart
	}
	return e.campaign(id, target, q, answer)
}

func (e *elector) askPreVote(id raft.ServerID, target raft.ServerAddress, q *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	e.mu.Lock()
	e.mine[id] = sentPreVote{*q, time.Now()}
	e.mu.Unlock()
	return e.messenger.RequestPreVote(id, target, q, answer)
}

// stop ends what is held back.
func (e *elector) stop() { close(e.done) }

// admit returns true once a message may be handed to raft, at once unless it is a
// pre-vote that cannot be answered for good yet, and false after stop.
func (e *elector) admit(m raft.RPC) bool {
	if e.refusesVote(m) {
		return false
	}
	q, ok := m.Command.(*raft.RequestPreVoteRequest)
	if !ok {
		return true
	}
	r := e.raft.Load()
	if r == nil {
		return true
	}
	contact := e.rest.lastContact(r)
	if !e.untimely(r, q, contact) {
		return true
	}
	tick := time.NewTicker(heldLook)
	defer tick.Stop()
	for until := time.Now().Add(silenceMax(e.distance()) + 2*e.distance()); e.untimely(r, q, contact) && time.Now().Before(until); {
		select {
		case <-tick.C:
		case <-e.done:
			return false
		}
	}
	return true
}

// untimely tells whether the answer to a pre-vote would be another one soon:
// this member has not heard from its leader since contact, or stands for
// election itself and goes first.
func (e *elector) untimely(r *raft.Raft, q *raft.RequestPreVoteRequest, contact time.Time) bool {
	switch r.State() {
	case raft.Follower:
		_, leader := r.LeaderWithID()
		return leader != "" && string(leader) != string(q.ID) && e.rest.lastContact(r).Equal(contact)
	case raft.Candidate:
		e.mu.Lock()
		defer e.mu.Unlock()
		mine := e.mine[raft.ServerID(q.ID)]
		tied := mine.Term == q.Term && mine.LastLogTerm == q.LastLogTerm && mine.LastLogIndex == q.LastLogIndex
		return tied && e.self < string(q.ID) && time.Since(mine.at) < heartbeatTimeout(e.distance())/2
	}
	return false
}

// firstElection is for how long the founders of a group may take to open it.
const firstElection = 50 * time.Millisecond

// standFirst spares a new group the silence after which somebody would stand for
// election: one of the founders does so as soon as the others should be there. Which
// one, unless it is chosen, depends on the group, so that not one server leads all of them.
func (g *Group) standFirst(founders []string, chosen string) {
	if chosen == "" {
		chosen = slices.MinFunc(founders, func(a, b string) int { return cmp.Compare(rank(g.cfg.Group, a), rank(g.cfg.Group, b)) })
	}
	if chosen != g.cfg.Server {
		return
	}
	if len(founders) == 1 {
		g.stand()
		return
	}
	g.wg.Go(func() {
		select {
		case <-time.After(firstElection + g.cfg.RTT):
			if _, known := g.Leader(); !known {
				g.stand()
			}
		case <-g.stop:
		}
	})
}

func rank(group, server string) uint64 {
	h := fnv.New64a()
	_, _ = io.WriteString(h, group+server)
	return h.Sum64()
}

// stand makes this member a candidate now, as a leader does that hands over to it.
func (g *Group) stand() {
	select {
	case g.wire.in <- raft.RPC{Command: &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}, RespChan: make(chan raft.RPCResponse, 1)}:
	default: // it has more to do than to wait
	}
}

// heartbeatTimeout is the silence after which raft may give a leader up, for the
// longest round trip between members.
func heartbeatTimeout(rtt time.Duration) time.Duration {
	return min(max(500*time.Millisecond, 4*rtt), 3*time.Second)
}

// leaseOf is how long a leader goes on without an answer from a majority.
func leaseOf(rtt time.Duration) time.Duration { return heartbeatTimeout(rtt) * 3 / 4 }

// silenceMax is the silence after which it does so for sure: a little more than
// raft's own timeout, since members hear from their leader at different times.
func silenceMax(rtt time.Duration) time.Duration { return heartbeatTimeout(rtt) + rtt }

// watchLeader has raft look for the leader's silence when it is due. Left alone
// raft looks at random times, and may find out only after three times the timeout.
func (g *Group) watchLeader() {
	defer g.wg.Done()
	timer := g.rest.silent
	defer timer.Stop()
	look := time.NewTimer(idle.UntilTick(distanceLook))
	defer look.Stop()
	var far farthest
	for {
		select {
		case <-g.stop:
			return
		case <-look.C:
			look.Reset(idle.UntilTick(distanceLook))
			rtt := g.elector.roundTrip()
			if g.cfg.Distance != nil {
				rtt = far.see(g.cfg.Distance(), time.Now())
			}
			g.retime(rtt)
			g.wire.closeUnused()
			continue
		case <-timer.C:
		}
		silence := silenceMax(g.elector.distance())
		wait := idle.UntilTick(heartbeatTimeout(0))
		if _, leader := g.raft.LeaderWithID(); (leader != "" || g.rest.role.Load() != awake) && g.raft.State() == raft.Follower {
			if wait = silence - time.Since(g.rest.lastContact(g.raft)); wait <= 0 {
				g.endRest()
				g.lookNow()
				wait = silence
			}
		}
		timer.Reset(wait)
	}
}

// lookNow has raft compare the leader's silence with its timeout at once, which
// it does when the timeout gets shorter.
func (g *Group) lookNow() {
	g.reloading.Lock()
	defer g.reloading.Unlock()
	c := g.raft.ReloadableConfig()
	for _, c.HeartbeatTimeout = range []time.Duration{c.HeartbeatTimeout - 1, c.HeartbeatTimeout} {
		if err := g.raft.ReloadConfig(c); err != nil {
			g.cfg.Logger.Error("raft does not take its own settings", "error", err)
		}
	}
}
