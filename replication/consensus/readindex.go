package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// leadershipCheckInterval is how often a read that waits for its index checks that this member still leads.
const leadershipCheckInterval = 50 * time.Millisecond

// ReadIndex is what a leader must have applied before it serves a linearizable read (Raft dissertation, 6.4). It only
// counts once Confirm has succeeded for Term, called at any time after the read began.
type ReadIndex struct {
	Term uint64
	// Committed is the last entry for the state machine that the leader knows to be committed.
	Committed uint64
	// Index is the last entry that any member may have acknowledged. It exceeds Committed while early commits are in
	// flight.
	Index uint64
}

// ReadIndex returns the current read index without waiting, or ErrNotLeader.
func (g *Group) ReadIndex() (ReadIndex, error) {
	term, ready := g.LeaderReady()
	if !ready {
		return ReadIndex{}, ErrNotLeader
	}
	committed, err := g.lastCommand(g.raft.CommitIndex())
	return ReadIndex{Term: term, Committed: committed, Index: max(committed, g.early.last(term))}, err
}

// lastCommand steps back from index over barriers and no-ops. They never reach the state machine, so a wait for one of
// them would last until the next write.
func (g *Group) lastCommand(index uint64) (uint64, error) {
	applied := g.Committed()
	for ; index > applied; index-- {
		var e raft.Log
		switch err := g.log.getHeader(index, &e); {
		case errors.Is(err, raft.ErrLogNotFound): // compacted, hence applied by now
			return g.Committed(), nil
		case err != nil:
			return 0, err
		case e.Type == raft.LogCommand:
			return index, nil
		}
	}
	return applied, nil
}

// WaitAsLeader blocks until index is applied here, however slow the state machine is. It returns ErrNotLeader when the
// term ends first: an entry that was announced early may then never commit.
func (g *Group) WaitAsLeader(ctx context.Context, term, index uint64) error {
	for g.Committed() < index {
		if now, ready := g.LeaderReady(); !ready || now != term {
			return fmt.Errorf("%w: term %d ended during a read", ErrNotLeader, term)
		}
		wait, cancel := context.WithTimeout(ctx, leadershipCheckInterval)
		err := g.WaitCommitted(wait, index)
		cancel()
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// Settled waits until this leader has applied its read index: whatever any member may have acknowledged before the
// call. It returns ErrNotLeader when the member does not lead, or stops leading meanwhile.
func (g *Group) Settled(ctx context.Context) error {
	r, err := g.ReadIndex()
	if err != nil {
		return err
	}
	return g.WaitAsLeader(ctx, r.Term, r.Index)
}

// Linearize returns once this leader's state holds every write acknowledged before the call. The quorum round trip
// overlaps with the wait for the read index.
func (g *Group) Linearize(ctx context.Context) error {
	r, err := g.ReadIndex()
	if err == nil && !g.Alone() {
		err = g.Confirm(ctx, r.Term)
	}
	if err != nil {
		return err
	}
	return g.WaitAsLeader(ctx, r.Term, r.Index)
}
