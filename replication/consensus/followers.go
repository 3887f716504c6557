package consensus

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// followers are the members to which a leader has a pipeline open: it tells them of
// commits (notice.go, early.go).
// Others are behind or away, and raft alone deals with them.
type followers struct {
	g      *Group
	mu     sync.Mutex
	ways   map[raft.ServerID]*pipeline
	last   replication.Position // the commit that there is to tell of
	lastAt time.Time            // when it was applied here
}

// opened notes the way to a member, which is open until closed. The sender of an earlier term may still open one, so
// only a pipeline that has proved to be of the current term replaces another.
func (f *followers) opened(id raft.ServerID, p *pipeline, current bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ways == nil {
		f.ways = map[raft.ServerID]*pipeline{}
	}
	if current || f.ways[id] == nil {
		f.ways[id] = p
	}
}

func (f *followers) closed(id raft.ServerID, p *pipeline) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ways[id] == p {
		delete(f.ways, id)
	}
}

// stored returns the last index that a member has acknowledged, or 0 if no pipeline to it is open.
func (f *followers) stored(id raft.ServerID) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if p := f.ways[id]; p != nil {
		return p.stored.Load()
	}
	return 0
}
