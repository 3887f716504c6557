package consensus

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"graticule/replication"
)

const (
	linksKept = 3 // idle links to each member
	// linkUnused is how long an idle link is kept. Each costs a stream, of which a connection has a limited number.
	linkUnused = 10 * time.Second
)

// wire is raft's transport between members (docs/format/raftwire.md). Addresses are
// server ids.
type wire struct {
	network Network
	server  string
	log     hclog.Logger

	// admit holds a message of another member back until raft may have it, and tells
	// whether it ever may. It is set before the first connection comes; nil admits all.
	admit func(raft.RPC) bool
	// amend may change raft's answer before it is sent. It is set as admit is.
	amend func(raft.RPC, raft.RPCResponse)
	// follows tells whether a heartbeat of a term may be answered in raft's place. It is set as admit is.
	follows func(term uint64) bool
	// reply answers messages in raft's place where they are not for one group. It is
	// set as admit is.
	reply func(message any) raft.RPCResponse
	// install receives a snapshot in raft's place and returns the answer. It is set as admit is.
	install func(c net.Conn, in io.Reader, kind messageKind, q *raft.InstallSnapshotRequest) (any, error)
	level   func() replication.FormatLevel // of the cluster; nil means 1

	life context.Context    // ends with halt
	halt context.CancelFunc // has all questions fail at once, also those that wait for an answer

	in   chan raft.RPC
	done chan struct{}
	wg   sync.WaitGroup // one for each connection that is served

	mu     sync.Mutex
	closed bool
	idle   map[raft.ServerAddress][]*link
	served map[net.Conn]struct{}
}

func newWire(n Network, server string, log hclog.Logger) *wire {
	life, halt := context.WithCancel(context.Background())
	return &wire{life: life, halt: halt, network: n, server: server, log: log, in: make(chan raft.RPC, 16), done: make(chan struct{}), idle: map[raft.ServerAddress][]*link{}, served: map[net.Conn]struct{}{}}
}

// Consumer gives what raft is to handle.
func (w *wire) Consumer() <-chan raft.RPC { return w.in }

// SetHeartbeatHandler does nothing: heartbeats queue with all other messages.
func (w *wire) SetHeartbeatHandler(func(raft.RPC)) {}

// LocalAddr gives this server's address, its id.
func (w *wire) LocalAddr() raft.ServerAddress { return raft.ServerAddress(w.server) }

// EncodePeer gives an address as bytes.
func (w *wire) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer gives the address that EncodePeer made bytes of.
func (w *wire) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// AppendEntries sends entries and waits for the answer.
func (w *wire) AppendEntries(_ raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	return w.ask(to, messageAppend, q, a)
}

// RequestVote asks for a vote.
func (w *wire) RequestVote(_ raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	return w.ask(to, messageVote, q, a)
}

// RequestPreVote asks whether there would be a vote.
func (w *wire) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	return w.ask(to, messagePreVote, q, a)
}

// TimeoutNow has a member stand for election.
func (w *wire) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	return w.ask(to, messageStand, q, a)
}

// AppendEntriesPipeline opens a way for entries whose answers are not waited for.
func (w *wire) AppendEntriesPipeline(_ raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	l, err := w.link(to)
	if err != nil {
		return nil, err
	}
	return newPipeline(l), nil
}

// ask sends a question and waits for the answer, for answerMax at most.
func (w *wire) ask(to raft.ServerAddress, kind messageKind, question, answer any) error {
	l, err := w.link(to)
	if err != nil {
		return err
	}
	err = l.exchange(kind, question, answer)
	if _, refused := errors.AsType[refusal](err); err == nil || refused {
		w.keep(l)
	} else {
		l.close()
	}
	return err
}

// link gives an idle link to a member, or a new one.
func (w *wire) link(to raft.ServerAddress) (*link, error) {
	w.mu.Lock()
	if w.closed {
		w.mu.Unlock()
		return nil, raft.ErrTransportShutdown
	}
	if idle := w.idle[to]; len(idle) > 0 {
		last := len(idle) - 1
		l := idle[last]
		idle[last], w.idle[to] = nil, idle[:last]
		w.mu.Unlock()
		return l, nil
	}
	w.mu.Unlock()
	ctx, cancel := context.WithTimeout(w.life, answerMax)
	defer cancel()
	c, err := w.network.Dial(ctx, string(to))
	if err != nil {
		return nil, err
	}
	return newLink(w.life, to, c), nil
}

// keep takes a link back that waits for no answer.
func (w *wire) keep(l *link) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed || l.closed.Load() || len(w.idle[l.to]) >= linksKept {
		l.close()
		return
	}
	l.kept = time.Now()
	w.idle[l.to] = append(w.idle[l.to], l)
}

// closeUnused closes the links that have been idle for linkUnused.
func (w *wire) closeUnused() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for to, idle := range w.idle {
		for len(idle) > 0 && time.Since(idle[0].kept) > linkUnused {
			idle[0].close()
			idle = slices.Delete(idle, 0, 1)
		}
		if w.idle[to] = idle; len(idle) == 0 {
			delete(w.idle, to)
		}
	}
}

// Close ends all connections.
func (w *wire) Close() error {
	w.halt()
	w.mu.Lock()
	if !w.closed {
		w.closed = true
		close(w.done)
		for _, idle := range w.idle {
			for _, l := range idle {
				l.close()
			}
		}
		for c := range w.served {
			_ = c.Close()
		}
	}
	w.mu.Unlock()
	w.wg.Wait()
	return nil
}
