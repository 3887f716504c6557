package consensus

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// writeSpeed is the least that is expected of a disk, in bytes a second. Any write may take slowWrite.
const writeSpeed = 8 << 20

// busy tells that a member stores entries. It handles no message meanwhile, and its leader
// would lose the lease over each large transaction or slow fsync. As the term cannot change
// until then, heartbeats of that term are answered in its place: for as long as such a
// write takes on a slow disk, so that one that hangs is still noticed.
type busy struct{ until atomic.Pointer[time.Time] }

// storing notes that es are about to be stored; ended is to be called when they are.
func (b *busy) storing(es []*raft.Log) (ended func()) {
	size := 0
	for _, e := range es {
		size += len(e.Data)
	}
	return b.writing(int64(size))
}

// writing notes that raft's main loop is about to write size bytes.
func (b *busy) writing(size int64) (ended func()) {
	until := time.Now().Add(max(slowWrite, time.Duration(float64(size)/writeSpeed*float64(time.Second))))
	b.until.Store(&until)
	return func() { b.until.Store(nil) }
}

func (b *busy) is() bool {
	until := b.until.Load()
	return until != nil && time.Now().Before(*until)
}

// follows tells whether this member surely still follows the leader of a term, though it
// is too busy to say so.
func (g *Group) follows(term uint64) bool { return g.busy.is() && g.Term() == term }

// handleHeartbeat answers a heartbeat on the group's own connection, where it comes after one among others was late.
func (w *wire) handleHeartbeat(q *raft.AppendEntriesRequest) (raft.RPCResponse, error) {
	queue, answer := w.in, make(chan raft.RPCResponse, 1)
	for {
		select {
		case queue <- raft.RPC{Command: q, RespChan: answer}:
			queue = nil
		case a := <-answer:
			return a, nil
		case <-w.done:
			return raft.RPCResponse{}, raft.ErrTransportShutdown
		case <-time.After(heartbeatPatience):
			if w.follows(q.Term) {
				a := &raft.AppendEntriesResponse{RPCHeader: q.RPCHeader, Term: q.Term, Success: true}
				return raft.RPCResponse{Response: a}, nil
			}
		}
	}
}
