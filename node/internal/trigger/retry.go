package trigger

import (
	"errors"
	"time"

	"graticule/node/internal/failure"
	"graticule/status"
)

// A transaction that certainly had no effect, as during an election, a move or READ ONLY, is tried again after 0.1 s,
// 0.2 s, and so on: at least attemptsMin times, and until its event is retryFor old.
const (
	attemptsMin = 8
	retryFor    = 10 * time.Minute
	firstPause  = 100 * time.Millisecond
	pauseMax    = 5 * time.Second
)

// ErrNotStarted marks the failure of a trigger's transaction that never began.
var ErrNotStarted = errors.New("the transaction of the trigger did not begin")

// outcome is how the run of a trigger has ended. The values are labels of a metric.
type outcome string

const (
	again     outcome = "" // not yet
	succeeded outcome = "succeeded"
	failed    outcome = "failed"  // with an error that would not pass, or an unknown outcome
	dropped   outcome = "dropped" // it never got to commit
)

// attempt is one transaction of a later phase.
type attempt struct {
	err       error
	number    int           // from 1
	age       time.Duration // of the event
	committed bool
	batches   bool // the statement commits transactions of its own
}

// next is the retry policy. It never repeats what may have committed.
func next(a attempt) (outcome, time.Duration) {
	if a.err == nil {
		return succeeded, 0
	}
	e := failure.Of(a.err)
	switch passes := e.Transient() || e.Code == status.NotALeader || readOnly(a.err); {
	case a.committed, !passes, a.batches && !errors.Is(a.err, ErrNotStarted):
		return failed, 0
	case a.number >= attemptsMin && a.age >= retryFor:
		return dropped, 0
	}
	return again, min(firstPause<<min(a.number-1, attemptsMin), pauseMax)
}

// readOnly reports whether a run was refused by the access mode, which lasts until an operator changes it.
func readOnly(err error) bool { return failure.Of(err).Code == status.WriteOnReadOnlyDatabase }
