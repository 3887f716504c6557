package consensus

import (
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// noticeDelay is how long a notice waits for entries that may tell the same, where
// they follow commits more closely than that: each notice is a message and an answer.
const noticeDelay = 500 * time.Microsecond

// committed tells the other members soon of a committed entry. Raft itself says
// so only with the next entries or after its commit timeout, which adds that
// much to each commit that entered at another member and is awaited there.
//
// A notice is an AppendEntries message without entries, whose previous entry is
// the committed one: a member whose log has that entry may commit up to it,
// another one refuses. Its term is one that this member has led in and in which
// it has seen the entry committed, so that it is true even if it arrives late.
func (f *followers) committed(e *raft.Log) {
	if f.g.ready.Load() == 0 || f.g.raft.State() != raft.Leader {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	pause := e.AppendedAt.Sub(f.lastAt)
	f.last, f.lastAt = replication.Position{Term: e.Term, Index: e.Index}, time.Now()
	for _, p := range f.ways {
		p.mayTell(f.last)
		switch {
		case p.distant(), pause >= noticeDelay:
			f.tellLocked(p, e.Index)
		case !p.waiting:
			f.waitLocked(p)
		}
	}
}

// waitLocked gives entries time to tell a member of the last commit, and then of those
// that have come meanwhile.
func (f *followers) waitLocked(p *pipeline) {
	p.waiting = true
	index := f.last.Index
	time.AfterFunc(time.Until(f.lastAt.Add(noticeDelay)), func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		p.waiting = false
		if f.tellLocked(p, index); f.last.Index > index && !p.link.closed.Load() {
			f.waitLocked(p)
		}
	})
}

// tellLocked sends a member the notice of the last commit, unless it was told of an index.
func (f *followers) tellLocked(p *pipeline, index uint64) {
	if p.told.Load() < index {
		go p.tell(f.notice(f.last))
	}
}

// notice makes the notice of an entry.
func (f *followers) notice(last replication.Position) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(f.g.cfg.Server), Addr: []byte(f.g.cfg.Server)},
		Term:      f.g.ready.Load(), PrevLogEntry: last.Index, PrevLogTerm: last.Term, LeaderCommitIndex: last.Index,
	}
}
