package contention

import (
	"errors"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/failure"
)

// Limits of the retry policy.
const (
	// RerunsMax bounds how often the server runs a transaction again on its client's goroutine.
	RerunsMax = 100

	batchAttemptsMax = 200
	localAttempts    = 2 // of a batch, before the leader is asked to run it
	lockedRerunsMax  = 3 // within one attempt of a batch

	bulkChanges = 500 // from which a statement of an explicit transaction is validated early
)

// Work is the unit that failed and could run again.
type Work int

const (
	// Update is the first attempt of an auto-commit statement that writes.
	Update Work = iota
	// Batch is one or more queued updates that commit together.
	Batch
	// Transaction is work whose client may have seen results, so that a rerun must reproduce them.
	Transaction
	// Tail is the updating clauses after the last CALL IN TRANSACTIONS.
	Tail
)

// Cause classifies the error of an attempt.
type Cause int

const (
	// Other is an error that a rerun would repeat.
	Other Cause = iota
	// Conflict means that the snapshot is outdated. The attempt had no effect.
	Conflict
	// Deadlock means that the attempt must give up its locks. It had no effect.
	Deadlock
	// Unavailable means that no leader answered. The commit may be in the log.
	Unavailable
	// Behind means that the replica cannot catch up, so a rerun here would get the same snapshot. It had no effect.
	Behind
)

// CauseOf classifies err.
func CauseOf(err error) Cause {
	switch {
	case err == nil:
		return Other
	case errors.Is(err, commit.ErrOutcomeUnknown), errors.Is(err, commit.ErrNotLeader),
		errors.Is(err, failure.ErrNoLeader), errors.Is(err, failure.ErrNoAnswer):
		return Unavailable
	case errors.Is(err, failure.ErrReplicaFull), errors.Is(err, failure.ErrReplicaClosed):
		return Behind
	case errors.Is(err, graphstore.ErrDeadlock):
		return Deadlock
	case errors.Is(err, graphstore.ErrConflict), errors.Is(err, graphstore.ErrBaseTooOld),
		errors.Is(err, graphstore.ErrStaleTerm):
		return Conflict
	}
	return Other
}

// Retryable reports whether the attempt lost to another transaction, and had no effect.
func (c Cause) Retryable() bool { return c == Conflict || c == Deadlock }

// Situation is all that the policy knows about a failed attempt.
type Situation struct {
	Work     Work
	Cause    Cause
	Attempts int // so far, this one included

	// Of a Transaction or Tail.
	Repeatable bool // everything that a rerun must repeat is known, and has no effect outside the transaction
	Starving   bool // see Contender.Starving

	// Of a Batch.
	Shared       bool // it has several statements
	Bulk         bool
	LeaderOnly   bool // only transactions on the leader can reserve, as at format level 1
	Overtaken    bool // it holds locks whose previous owners have committed since its snapshot
	LockedReruns int  // within this attempt
}

// Action is what to do about a failed attempt.
type Action int

const (
	// Fail reports the error to the client.
	Fail Action = iota
	// Rerun runs the work again on a newer snapshot.
	Rerun
	// RerunLocked does so at once, and keeps the locks.
	RerunLocked
	// Reserve runs it again under a reservation at the leader.
	Reserve
	// Queue hands an update to the queue of its database, where it becomes part of a Batch.
	Queue
	// Forward asks the leader to run the statements.
	Forward
	// Split runs each statement of a batch on its own, so that only the faulty one fails.
	Split
)

// Next is the retry policy. It never repeats work that may have committed.
func Next(s Situation) Action {
	switch {
	case s.Cause == Unavailable:
		return Fail
	case s.Work == Batch:
		return nextForBatch(s)
	case s.Work == Update && s.Cause != Other:
		return Queue
	case !s.Cause.Retryable():
		return Fail
	case !s.Repeatable || s.Attempts > RerunsMax:
		return Fail
	case s.Work == Tail: // no driver retries it
		return Reserve
	case s.Cause == Deadlock: // a replay keeps its locks, so the cycle would stay
		return Fail
	case s.Starving:
		return Reserve
	}
	return Rerun
}

func nextForBatch(s Situation) Action {
	switch {
	case s.Cause == Behind && s.Attempts <= localAttempts:
		return Forward
	case !s.Cause.Retryable() || s.Attempts >= batchAttemptsMax:
		if s.Shared {
			return Split
		}
		return Fail
	case s.Overtaken && s.Cause == Conflict && !s.Bulk && s.LockedReruns < lockedRerunsMax:
		return RerunLocked
	case s.Bulk && !s.LeaderOnly:
		return Reserve
	case s.Attempts >= localAttempts: // a distant server loses every race against the leader's own clients
		return Forward
	}
	return Rerun
}

// ValidateEarly reports whether a statement of an explicit transaction should reserve before its client sees a result.
// A conflict that changes a result which was seen is left to the driver, and drivers pause a second or more. A
// statement driven by its parameters usually has the same result again, so it is spared the round trip.
func ValidateEarly(changes, parameterBytes int64) bool {
	return changes >= max(bulkChanges, parameterBytes)
}
