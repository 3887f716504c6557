package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// adoptState spares a member without a log the entries that it has applied from a feed. The leader offers it a snapshot
// at that index, for which the member takes its own state (installOwn). It returns the index, or 0 if the member has to
// be sent everything.
//
// It runs on raft's sender for that member, so no append of this leader races with the installation.
func (g *Group) adoptState(to raft.ServerAddress, refused *raft.AppendEntriesRequest) uint64 {
	if g.cfg.AppliedAt == nil || g.cfg.Level == nil || g.cfg.Level() < replication.Level2 {
		return 0
	}
	ctx, cancel := context.WithTimeout(g.wire.life, answerMax)
	defer cancel()
	index := min(g.cfg.AppliedAt(ctx, string(to)), g.Committed())
	if index == 0 {
		return 0
	}
	var answer raft.InstallSnapshotResponse
	offer, err := g.describeSnapshot(index)
	if err == nil {
		err = g.elector.stillIn(refused.Term)
	}
	if err == nil {
		offer.RPCHeader, offer.Term, offer.Leader = refused.RPCHeader, refused.Term, refused.Addr
		archive, unavailable := io.Pipe()
		unavailable.CloseWithError(errors.New("the member no longer has the state that it reported"))
		err = g.wire.InstallSnapshot("", to, offer, &answer, archive)
	}
	if err != nil || !answer.Success {
		g.cfg.Logger.Debug("a new member cannot start from its own state", "server", to, "index", index, "error", err)
		return 0
	}
	return index
}

// describeSnapshot returns the term and the members that a snapshot at a committed index would have.
func (g *Group) describeSnapshot(index uint64) (*raft.InstallSnapshotRequest, error) {
	var last raft.Log
	if err := g.log.getHeader(index, &last); err != nil {
		return nil, err
	}
	q := &raft.InstallSnapshotRequest{SnapshotVersion: raft.SnapshotVersionMax, LastLogIndex: index, LastLogTerm: last.Term}
	entry, err := g.log.configuration(index)
	if err != nil {
		return nil, err
	}
	if entry != nil {
		q.Configuration, q.ConfigurationIndex = entry.Data, entry.Index
	}
	snapshots, err := g.snapshots.List()
	if err != nil {
		return nil, err
	}
	if len(snapshots) > 0 && snapshots[0].ConfigurationIndex > q.ConfigurationIndex {
		q.Configuration = raft.EncodeConfiguration(snapshots[0].Configuration)
		q.ConfigurationIndex = snapshots[0].ConfigurationIndex
	}
	if q.Configuration == nil || q.ConfigurationIndex > index {
		return nil, fmt.Errorf("the members at index %d are no longer known", index)
	}
	return q, nil
}
