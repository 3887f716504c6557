package consensus

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// awayMax is how long entries for a member that is away are held back at a time.
const awayMax = time.Minute

// awayLook is how often it is looked meanwhile whether it is still a member.
const awayLook = time.Second

// away makes raft's senders wait for members that do not answer until they do. Left
// alone they sleep longer after each failure, in the end for 10 s, and a member that
// is back gets no entries meanwhile. Heartbeats go on several times a second, and
// their answers end the wait. The zero value is ready.
type away struct {
	mu    sync.Mutex
	back  map[raft.ServerID]chan struct{} // closes when the member answers a heartbeat
	heard map[raft.ServerID]time.Time     // when it last did
}

// wait gives a channel that closes when a member answers a heartbeat.
func (a *away) wait(id raft.ServerID) <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.back == nil {
		a.back = map[raft.ServerID]chan struct{}{}
	}
	if a.back[id] == nil {
		a.back[id] = make(chan struct{})
	}
	return a.back[id]
}

// answered notes that a member has answered a heartbeat.
func (a *away) answered(id raft.ServerID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.heard == nil {
		a.heard = map[raft.ServerID]time.Time{}
	}
	a.heard[id] = time.Now()
	if c := a.back[id]; c != nil {
		close(c)
		delete(a.back, id)
	}
}

func (a *away) lastHeard(id raft.ServerID) time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.heard[id]
}

// AppendEntries sends entries and waits for the answer.
func (e *elector) AppendEntries(id raft.ServerID, target raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	if heartbeat := len(q.Entries) == 0 && q.PrevLogEntry == 0 && q.LeaderCommitIndex == 0; heartbeat {
		return e.heartbeat(id, target, q, a)
	}
	err := e.messenger.AppendEntries(id, target, q, a)
	if err != nil {
		e.awaitBack(id, q.Term)
	}
	return err
}

// awaitBack waits until a member answers a heartbeat, unless it is no longer led in that term:
// raft goes on with its heartbeats for as long as this takes.
func (e *elector) awaitBack(id raft.ServerID, term uint64) {
	look := time.NewTicker(awayLook)
	defer look.Stop()
	back := e.away.wait(id)
	for until := time.Now().Add(awayMax); e.leads(id) && e.stillIn(term) == nil && time.Now().Before(until); {
		select {
		case <-back:
			return
		case <-look.C:
		case <-e.done:
			return
		}
	}
}

var errTermOver = errors.New("the sender's term is over")

// stillIn returns an error once this member has left a term. Raft's senders can outlive theirs, and would then send what
// a later leader has put into the log under the old term: the receiver's log would be ahead of its own term.
func (e *elector) stillIn(term uint64) error {
	if r := e.raft.Load(); r != nil && r.CurrentTerm() > term {
		return errTermOver
	}
	return nil
}

// leads reports whether this member is the leader of a group that has the other one.
func (e *elector) leads(id raft.ServerID) bool {
	r := e.raft.Load()
	return r == nil || r.State() == raft.Leader &&
		slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == id })
}
