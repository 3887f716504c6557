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

// opened notes the way to a member, which is open until closed.
func (f *followers) opened(id raft.ServerID, p *pipeline) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ways == nil {
		f.ways = map[raft.ServerID]*pipeline{}
	}
	f.ways[id] = p
}

func (f *followers) closed(id raft.ServerID, p *pipeline) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ways[id] == p {
		delete(f.ways, id)
	}
}

// reached reports whether the way to a member is open, and it has answered that an index is committed.
func (f *followers) reached(id raft.ServerID, index uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ways[id] != nil && f.ways[id].known.Load() >= index
}
