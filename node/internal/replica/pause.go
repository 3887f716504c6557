package replica

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
)

// A pause keeps a database from committing while its archive takes the last commits, before it is dropped, replaced or
// stopped. Unlike a seal it is a lease in memory, so a command that fails or is rolled back leaves nothing behind.
const (
	opPause = "pause-commits"
	// PauseLease is how long a pause lasts at most.
	PauseLease = holdLease
)

// PauseCommits has the live primaries of a database refuse commits for a time; 0 ends that. It returns when those under
// way have their outcome. A server of an earlier release goes on.
func (n *Set) PauseCommits(ctx context.Context, def *catalog.Database, lease time.Duration) {
	payload, _ := json.Marshal(lease) // a number
	req := peer.Request{Op: opPause, Database: def.ID, Payload: payload}
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout+2*n.Peers.WorstRTT())
	defer cancel()
	var asked sync.WaitGroup
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID {
			asked.Go(func() { _, _ = n.servePause(ctx, req) })
		} else if def.Role(m.ID) != "" && m.FormatLevel >= int(replication.Level4) {
			asked.Go(func() { _ = n.Peers.Call(ctx, m.ID, req, new(bool)) }) // one that is cut off commits nothing
		}
	}
	asked.Wait()
}

func (n *Set) servePause(ctx context.Context, req peer.Request) (any, error) {
	var lease time.Duration
	err := json.Unmarshal(req.Payload, &lease)
	if d := n.Get(req.Database); d != nil && d.Door != nil && err == nil {
		ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
		defer cancel()
		err = d.Door.Pause(ctx, min(lease, PauseLease))
	}
	return true, err
}

// LastChange returns the last index at which a replica that answers has a change, open or not; 0 if none answers.
// quorate says that a majority of the primaries has answered, so that no commit is later.
func (n *Set) LastChange(ctx context.Context, def *catalog.Database) (index uint64, quorate bool) {
	holdings := n.Holdings(ctx, def.ID)
	for _, h := range holdings {
		index = max(index, h.Changed)
	}
	if n.FormatLevel() >= replication.Level4 {
		_, quorate = holdings.Group()
		return index, quorate
	}
	answered := 0
	for id, all := range n.Statuses(ctx) { // not all servers say it in their holding
		if def.Role(id) == "primary" {
			index, answered = max(index, all[def.ID].Applied), answered+1
		}
	}
	return index, 2*answered > len(def.Voters)
}
