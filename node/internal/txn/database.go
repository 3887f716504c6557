package txn

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"graticule/commit"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/trigger"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// Replica connects a store to the leader of its database.
type Replica interface {
	// CommitTx returns once the commit is durable on a quorum.
	CommitTx(context.Context, *graphstore.Commit) (commit.Applied, error)
	// Current waits until the store has all that was committed before the call.
	Current(context.Context) error
	LeaderReservations() contention.Leader
	LeadsHere() bool
	Bookmark(replication.Position) string
	FormatLevel() replication.FormatLevel
	// CountWrite tells a leader where a client that wrote is.
	CountWrite(region string)
}

// Raft is the part of consensus.Group that leader reads need.
type Raft interface {
	IsLeader() bool
	Alone() bool
	ReadIndex() (consensus.ReadIndex, error)
	Confirm(ctx context.Context, term uint64) error
	WaitAsLeader(ctx context.Context, term, index uint64) error
}

// Database is a replica on this server, with what its transactions share. The exported fields are set before first use.
type Database struct {
	Store   *graphstore.Store
	IDs     graphstore.IDSource
	Replica Replica
	Raft    Raft            // nil on a secondary
	Life    context.Context // ends when the replica is closed

	Triggers *trigger.Runner // may be nil

	queues         queues
	retries        contention.Retries        // explicit transactions that their drivers will retry
	currentAt      atomic.Pointer[time.Time] // the store has all that was committed before then
	optimismFailed atomic.Pointer[time.Time] // see pessimisticFor
}

// stalenessKey names in a transaction's metadata how old its snapshot may be.
const stalenessKey = "maxStaleness"

// MaxStaleness reads the bound that a transaction's metadata gives, in milliseconds or as a duration.
func MaxStaleness(metadata *graph.Map) (bound time.Duration, given bool, err error) {
	if metadata == nil {
		return 0, false, nil
	}
	v, given := metadata.Get(stalenessKey)
	switch {
	case !given:
		return 0, false, nil
	case v.Kind() == graph.KindInt:
		if ms := v.AsInt(); ms >= 0 && ms <= int64(math.MaxInt64/time.Millisecond) {
			return time.Duration(ms) * time.Millisecond, true, nil
		}
	case v.Kind() == graph.KindDuration:
		if d := v.AsDuration(); d.Months == 0 && d.Days == 0 && d.Seconds >= 0 && d.Seconds < 1e9 {
			return time.Duration(d.Seconds)*time.Second + time.Duration(d.Nanos), true, nil
		}
	}
	return 0, false, status.New(status.ArgumentError, "22N01",
		"%s takes milliseconds or a duration of hours, minutes and seconds.", stalenessKey)
}

// AwaitFresh waits until the store has what was committed longer ago than bound. It asks the leader only if the last
// answer is older than that.
func (d *Database) AwaitFresh(ctx context.Context, bound, timeout time.Duration) error {
	if last := d.currentAt.Load(); last != nil && time.Since(*last) <= bound {
		return nil
	}
	asked := time.Now()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := d.Replica.Current(ctx); err != nil {
		return err
	}
	d.currentAt.Store(&asked)
	return nil
}
