package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// heartbeatsEvery is how long a heartbeat waits for those of other groups to the
	// same server. Raft sends the next one 50 to 100 ms after the answer, or later.
	heartbeatsEvery = 25 * time.Millisecond
	// heartbeatGap is how long after its predecessor a heartbeat may still wait: the longest gap that the two delays
	// above add up to. Waiting that long makes all groups fall into step, so that one message carries them all.
	heartbeatGap = 125 * time.Millisecond
	// heartbeatPatience is how long the answers of all groups wait for the last one.
	heartbeatPatience = 20 * time.Millisecond
)

// errNoHeartbeat means that the answer to a heartbeat did not come with the others.
var errNoHeartbeat = errors.New("the other server did not answer this heartbeat among others")

// Heartbeats carries the heartbeats of all groups that a server leads: one message to
// each other server instead of one for each group, so that a group in which nothing
// happens costs next to nothing. A heartbeat without an answer is asked again on the
// group's own connection; a member that is busy keeps no other group waiting.
type Heartbeats struct {
	wire   *wire
	member func(group string) *Group

	overloadedAt atomic.Pointer[time.Time] // see campaigns.go

	mu      sync.Mutex
	next    map[raft.ServerAddress]*heartbeatBatch
	windows map[raft.ServerAddress]*window // of pre-votes; see campaigns.go
}

// heartbeatBatch is the next message to a server.
type heartbeatBatch struct {
	beats []*heartbeat
	due   time.Time
	timer *time.Timer
	sent  map[string]time.Time // when each group's last heartbeat left, if that was recently

	scheduled  bool                 // the timer is set to due
	repeated   map[string]*repeated // by group
	repeatedAt time.Time
	repeating  bool // a message with them is on its way
}

// heartbeat is one of a group, on its way.
type heartbeat struct {
	group  []byte
	term   uint64
	answer *raft.AppendEntriesResponse
	done   chan error // takes one
}

// heartbeatsQuestion is the content of a message, heartbeatsAnswer that of the answer
// to it: one for each heartbeat, nil where there is none yet.
type (
	heartbeatsQuestion struct {
		raft.RPCHeader
		beats []*heartbeat
	}
	heartbeatsAnswer struct{ answers []*raft.AppendEntriesResponse }
)

// NewHeartbeats makes the heartbeats of a server. The connections of network lead to
// ServeConn of the other ones; member gives this server's member of a group, or nil.
func NewHeartbeats(network Network, server string, member func(group string) *Group, log *slog.Logger) *Heartbeats {
	h := &Heartbeats{wire: newWire(network, server, libraryLog(log, "heartbeats")), member: member, next: map[raft.ServerAddress]*heartbeatBatch{}}
	h.wire.reply, h.windows = h.reply, map[raft.ServerAddress]*window{}
	return h
}

// ServeConn takes an incoming connection of another server's heartbeats.
func (h *Heartbeats) ServeConn(c net.Conn) { h.wire.serve(c) }

// Close ends all connections; heartbeats fail from then on.
func (h *Heartbeats) Close() error { return h.wire.Close() }

// send sends a heartbeat with others and waits for the answer, until done is closed.
func (h *Heartbeats) send(to raft.ServerAddress, group string, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse, done <-chan struct{}) error {
	b := &heartbeat{group: []byte(group), term: q.Term, done: make(chan error, 1)}
	h.enqueue(to, b)
	select {
	case err := <-b.done:
		if err == nil {
			*a = *b.answer
		}
		return err
	case <-done:
		return raft.ErrTransportShutdown
	}
}

// enqueue adds a heartbeat to the next message, which leaves when its most urgent one is due.
func (h *Heartbeats) enqueue(to raft.ServerAddress, b *heartbeat) {
	h.mu.Lock()
	defer h.mu.Unlock()
	batch := h.next[to]
	if batch == nil {
		batch = &heartbeatBatch{timer: time.AfterFunc(heartbeatGap, func() { h.deliver(to) }), sent: map[string]time.Time{}}
		batch.repeated = map[string]*repeated{}
		h.next[to] = batch
	}
	delete(batch.repeated, string(b.group))
	wait := max(heartbeatsEvery, heartbeatGap-time.Since(batch.sent[string(b.group)]))
	batch.schedule(time.Now().Add(wait))
	batch.beats = append(batch.beats, b)
}

// deliver sends what waits for a server.
func (h *Heartbeats) deliver(to raft.ServerAddress) {
	h.mu.Lock()
	batch, now := h.next[to], time.Now()
	beats := batch.beats
	batch.beats, batch.scheduled = nil, false
	repeats := batch.takeRepeated(now)
	maps.DeleteFunc(batch.sent, func(_ string, at time.Time) bool { return now.Sub(at) > heartbeatGap })
	for _, b := range beats {
		batch.sent[string(b.group)] = now
	}
	h.mu.Unlock()
	if len(beats)+len(repeats) == 0 { // the timer was set again as it fired
		return
	}
	self := []byte(h.wire.server)
	q := heartbeatsQuestion{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: self, Addr: self}, beats: beats}
	for _, r := range repeats {
		q.beats = append(q.beats, &r.heartbeat)
	}
	var a heartbeatsAnswer
	err := h.wire.ask(to, messageHeartbeats, &q, &a)
	if err == nil && len(a.answers) != len(q.beats) {
		err = fmt.Errorf("%w: %d answers to %d heartbeats", errBadFrame, len(a.answers), len(q.beats))
	}
	switch {
	case len(repeats) == 0:
	case err != nil:
		h.noteRepeated(batch, repeats, nil)
	default:
		h.noteRepeated(batch, repeats, a.answers[len(beats):])
	}
	for i, b := range beats {
		switch {
		case err != nil:
			b.done <- err
		case a.answers[i] == nil:
			b.done <- errNoHeartbeat
		default:
			b.answer = a.answers[i]
			b.done <- nil
		}
	}
}

// reply hands heartbeats to the members they are for and collects the answers.
func (h *Heartbeats) reply(m any) raft.RPCResponse {
	q, ok := m.(*heartbeatsQuestion)
	if !ok {
		return raft.RPCResponse{Error: fmt.Errorf("%w: no heartbeats", errBadFrame)}
	}
	due := make([]chan raft.RPCResponse, len(q.beats))
	members := make([]*Group, len(q.beats))
	a, now := &heartbeatsAnswer{answers: make([]*raft.AppendEntriesResponse, len(due))}, time.Now()
	for i, b := range q.beats {
		if g := h.member(string(b.group)); g != nil && g.answersAtRest(b.term, q.ID, &now) {
			a.answers[i] = &raft.AppendEntriesResponse{Term: b.term, Success: true}
		} else if g != nil {
			members[i] = g
			due[i] = make(chan raft.RPCResponse, 1)
			select {
			case g.wire.in <- raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: q.RPCHeader, Term: b.term, Leader: q.Addr}, RespChan: due[i]}:
			default: // it has more to do
			}
		}
	}
	patience, cancel := context.WithTimeout(h.wire.life, heartbeatPatience)
	defer cancel()
	for i, answer := range due {
		if answer == nil {
			continue
		}
		select {
		case <-patience.Done(): // what is there by now counts
		case r := <-answer:
			answer <- r
		}
		select {
		case r := <-answer:
			a.answers[i], _ = r.Response.(*raft.AppendEntriesResponse)
		default:
			if term := q.beats[i].term; members[i].follows(term) {
				a.answers[i] = &raft.AppendEntriesResponse{RPCHeader: q.RPCHeader, Term: term, Success: true}
			}
		}
	}
	return raft.RPCResponse{Response: a}
}

// beat sends one heartbeat and waits for the answer.
func (e *elector) beat(id raft.ServerID, target raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	resting := e.rest.role.Load() == restingLeader
	if resting && e.heartbeats.answeredRecently(target, e.group, q.Term) {
		*a = raft.AppendEntriesResponse{Term: q.Term, Success: true}
		return nil
	}
	if e.heartbeats != nil && e.heartbeats.send(target, e.group, q, a, e.done) == nil {
		if resting && a.Success {
			e.heartbeats.repeat(target, e.group, q.Term, e.raft.Load())
		}
		return nil
	}
	return e.messenger.AppendEntries(id, target, q, a)
}
