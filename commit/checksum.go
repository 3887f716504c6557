package commit

import (
	"context"
	"time"

	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/consensus"
)

// MarkChecksum appends a checksum mark to the log of a group that this server leads, and returns its index.
func MarkChecksum(ctx context.Context, group *consensus.Group) (uint64, error) {
	return MarkChecksumAt(ctx, group, time.Now())
}

// MarkChecksumAt is MarkChecksum with the time for the mark.
func MarkChecksumAt(ctx context.Context, group *consensus.Group, now time.Time) (uint64, error) {
	term, ready := group.LeaderReady()
	if !ready {
		return 0, ErrNotLeader
	}
	env := replication.Envelope{
		Kind: replication.KindMark, Term: term, Time: now.UnixNano(), Payload: []byte(graphstore.ChecksumMark),
	}
	_, index, err := group.Propose(env.Append(nil)).Wait(ctx)
	return index, err
}
