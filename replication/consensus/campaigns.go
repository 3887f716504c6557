package consensus

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// The bounds of a window. The lower one leaves a server with few groups unrestricted.
	windowMin, windowStart, windowMax = 4, 16, 256
	// queueingMax is how much longer than a round trip a pre-vote may take before the servers count as overloaded. It is
	// well below the lease, which the groups that have a leader must keep meanwhile.
	queueingMax = 100 * time.Millisecond
	// overloadDelay is the round trip that timeouts allow for on an overloaded server. It gives the longest ones.
	overloadDelay = 750 * time.Millisecond
	// overloadFor is how long a server counts as overloaded after the last sign of it.
	overloadFor = 10 * time.Second
)

var errCrowded = errors.New("too many other groups are electing a leader")

// window limits the pre-votes that all groups of this server have outstanding at another server.
//
// A stall makes all groups lose their leaders at once. If all of them campaigned at once too, messages would queue for
// longer than the timeouts: no vote would arrive in time, winners would lose their lease, and each failure would add
// more messages. So, as in TCP, the window grows while answers are prompt and is halved when they are late.
// Late answers also lengthen the timeouts of all groups for a while, so that the winners stay.
type window struct {
	mu      sync.Mutex
	size    int
	used    int
	shrunk  time.Time       // requests from before then say nothing about the present size
	waiting []chan struct{} // oldest first; closed with a place
}

// windowTo returns the window for a server.
func (h *Heartbeats) windowTo(server raft.ServerAddress) *window {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.windows[server] == nil {
		h.windows[server] = &window{size: windowStart}
	}
	return h.windows[server]
}

// enter takes a place, and reports whether there was one within the timeout. queued is called before it waits.
func (w *window) enter(timeout time.Duration, done <-chan struct{}, queued func()) bool {
	w.mu.Lock()
	if w.used < w.size {
		w.used++
		w.mu.Unlock()
		return true
	}
	turn := make(chan struct{})
	w.waiting = append(w.waiting, turn)
	w.mu.Unlock()
	queued()
	select {
	case <-turn:
		return true
	case <-time.After(timeout):
	case <-done:
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.Index(w.waiting, turn)
	if i >= 0 {
		w.waiting = slices.Delete(w.waiting, i, i+1)
	}
	return i < 0
}

// leave gives a place back.
func (w *window) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.used--; w.used < w.size && len(w.waiting) > 0; w.used++ {
		close(w.waiting[0])
		w.waiting = w.waiting[1:]
	}
}

// adapt resizes the window after an answer to a request that left at sent. It reports whether the answer was late while
// others wait, which a single slow group or a server that was frozen does not bring about.
func (w *window) adapt(sent time.Time, rtt time.Duration) (overloaded bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch now := time.Now(); {
	case now.Sub(sent) > rtt+queueingMax:
		if sent.After(w.shrunk) {
			w.size, w.shrunk = max(w.size/2, windowMin), now
		}
		return len(w.waiting) > 0
	case len(w.waiting) > 0: // a size that is not used is not known to be safe
		w.size = min(w.size+1, windowMax)
	}
	return false
}

// overloaded reports whether elections have lately had to queue on this server. h may be nil.
func (h *Heartbeats) overloaded() bool {
	if h == nil {
		return false
	}
	at := h.overloadedAt.Load()
	return at != nil && time.Since(*at) < overloadFor
}

// campaign sends a pre-vote once the window has room for it. Raft asks again after its election timeout.
func (e *elector) campaign(
	id raft.ServerID, target raft.ServerAddress, q *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse,
) error {
	if e.heartbeats == nil || e.urgent {
		return e.askPreVote(id, target, q, answer)
	}
	w, timeout, waited := e.heartbeats.windowTo(target), heartbeatTimeout(e.distance()), false
	queued := func() { // the other's pre-vote must not be held back for one that may never leave
		waited = true
		e.mu.Lock()
		defer e.mu.Unlock()
		delete(e.mine, id)
	}
	if !w.enter(timeout/2, e.done, queued) { // the other half is for the answer
		return errCrowded
	}
	leave := sync.OnceFunc(w.leave)
	defer leave()
	if r := e.raft.Load(); waited && r != nil && (r.State() != raft.Candidate || r.CurrentTerm() >= q.Term) {
		return nil // the election was decided meanwhile, and nobody reads the answer
	}
	defer time.AfterFunc(timeout, leave).Stop() // a member that hangs must not block those of other groups
	sent := time.Now()
	err := e.askPreVote(id, target, q, answer)
	if err == nil && answer.Granted && w.adapt(sent, e.roundTrip()) { // refusals are held back on purpose
		e.heartbeats.overloadedAt.Store(new(time.Now()))
	}
	return err
}
