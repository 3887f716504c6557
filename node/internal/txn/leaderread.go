package txn

import (
	"context"
	"errors"
	"time"

	"graticule/graphstore"
	"graticule/node/internal/observe"
	"graticule/replication/consensus"
)

// pessimisticFor is how long all transactions of a replica wait for the full read index after one has failed for not
// waiting. It covers a driver's retries.
const pessimisticFor = 30 * time.Second

// leaderRead makes a write-mode transaction linearizable when it ends without a write. One that writes is validated in
// log order instead.
type leaderRead struct {
	expectsWrite bool // the statement that takes the snapshot is an update
	shared       bool // the snapshot also serves the statement of a Strict transaction
	taken        bool // there has been a snapshot
	missed       bool // a snapshot turned out to be older than its read index

	readIndex
	confirmation chan error // of an auto-commit read, which is confirmed while its rows are made
}

// readIndex is what is known about the freshness of one snapshot.
type readIndex struct {
	atLeader  bool   // this server believed that it leads
	term      uint64 // in which it did; 0 if it was not ready to
	confirmed bool   // a quorum has agreed
	pending   uint64 // the read index, if the snapshot did not wait for it
	current   bool   // on another server: the snapshot waited for the leader's read index
	snapshot  uint64 // the log index of the snapshot when it was taken
}

// awaitReadIndex waits until the replica is new enough for a snapshot. With noWait a follower does not ask the leader;
// confirmRead makes up for that if nothing is written.
func (t *Local) awaitReadIndex(ctx context.Context, noWait bool) error {
	r, raft := &t.read, t.db.Raft
	r.readIndex, r.taken = readIndex{}, true
	if t.ReadOnly {
		return nil
	}
	leads := raft != nil && raft.IsLeader()
	if leads {
		if index, err := raft.ReadIndex(); err == nil {
			if err := t.awaitAsLeader(ctx, index); !t.waitsOutElection(err) {
				return err
			}
			r.readIndex = readIndex{}
		}
	}
	if !noWait && (leads || r.shared || t.Strict) {
		err := t.db.Replica.Current(ctx)
		r.current = err == nil
		return err
	}
	r.atLeader = leads // not ready yet, so no quorum confirms it
	return nil
}

func (t *Local) awaitAsLeader(ctx context.Context, index consensus.ReadIndex) error {
	r, raft := &t.read, t.db.Raft
	r.atLeader, r.term = true, index.Term
	switch {
	case index.Index == index.Committed:
	case t.optimistic(): // waiting for early commits would double the latency of writes at the leader
		r.pending, index.Index = index.Index, index.Committed
	default: // the round trip that the read needs anyway takes as long as the wait
		if err := raft.Confirm(ctx, index.Term); err != nil {
			return err
		}
		r.confirmed = true
	}
	return raft.WaitAsLeader(ctx, index.Term, index.Index)
}

// waitsOutElection reports whether err is a loss of leadership that the client should not see. Drivers do not retry an
// auto-commit statement, so one that writes nothing waits for the next leader, as one that writes does.
func (t *Local) waitsOutElection(err error) bool {
	return t.Mode == AutoCommit && errors.Is(err, consensus.ErrNotLeader)
}

// optimistic reports whether the snapshot may be taken while early commits are in flight.
func (t *Local) optimistic() bool {
	failed := t.db.optimismFailed.Load()
	return t.read.expectsWrite && !t.read.missed && (failed == nil || time.Since(*failed) > pessimisticFor)
}

// needsQuorum reports whether only a quorum can tell that the snapshot was current.
func (t *Local) needsQuorum() bool {
	return t.read.atLeader && t.outcome.position.Index == 0 && !t.db.Raft.Alone()
}

// confirmRead checks that the snapshot held every write acknowledged before the transaction began. After
// graphstore.ErrConflict the transaction runs again, on a snapshot that does.
func (t *Local) confirmRead() error {
	if t.needsQuorum() {
		ctx, wait := t.Activity.Wait(observe.ForLeader)
		err := t.confirmLeadership(ctx)
		if t.waitsOutElection(err) {
			err = t.confirmAtNextLeader(ctx, err)
		}
		wait.End(err)
		return err
	}
	switch {
	case t.outcome.position.Index != 0 || t.read.atLeader || t.read.current:
		return nil
	case t.Strict:
		return graphstore.ErrConflict
	}
	return t.confirmUnchanged()
}

func (t *Local) confirmLeadership(ctx context.Context) error {
	r := &t.read
	if !r.confirmed {
		if err := t.db.Raft.Confirm(ctx, r.term); err != nil {
			return err
		}
	}
	if r.pending == 0 || t.store != nil && t.store.Position().Index >= r.pending {
		return nil
	}
	if err := t.db.Raft.WaitAsLeader(ctx, r.term, r.pending); err != nil {
		return err
	}
	r.confirmed, r.missed = true, true
	return graphstore.ErrConflict
}

// confirmAtNextLeader accepts the snapshot if the graph has not changed up to the read index of whichever server leads
// now. Otherwise an update runs again; a read fails with cause, since its client may have seen rows.
func (t *Local) confirmAtNextLeader(ctx context.Context, cause error) error {
	switch err := t.db.Replica.Current(ctx); {
	case err != nil:
		return err
	case t.read.snapshot >= t.db.Store.Changed():
		return nil
	case t.update != nil:
		t.read.readIndex = readIndex{current: true} // as any later snapshot is
		return graphstore.ErrConflict
	}
	return cause
}

// confirmMeanwhile overlaps the round trip of an auto-commit read with its execution.
func (t *Local) confirmMeanwhile() {
	if !t.needsQuorum() {
		return
	}
	confirmation := make(chan error, 1)
	t.read.confirmation = confirmation
	go func() { confirmation <- t.confirmRead() }()
}

// rememberMissedRead keeps the client's retry from failing in the same way.
func (t *Local) rememberMissedRead() {
	if t.read.missed {
		t.db.optimismFailed.Store(new(time.Now()))
	}
}
