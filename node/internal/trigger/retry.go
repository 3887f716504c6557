package trigger

import (
	"errors"
	"time"

	"graticule/internal/room"
	"graticule/node/internal/failure"
	"graticule/status"
)

// A transaction that certainly had no effect is tried again after 0.1 s, 0.2 s, and so on. While its database takes no
// writes there is no limit. A transient error of its own may never pass, as when it needs more memory than there is, and
// is a failure after retryFor.
const (
	attemptsAwaited = 8 // by the client
	retryFor        = 10 * time.Minute
	firstPause      = 100 * time.Millisecond
	pauseMax        = 5 * time.Second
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
	age       time.Duration // since the database was last unavailable, or since the first attempt
	committed bool
	batches   bool // the statement commits transactions of its own
}

// next is the retry policy. It never repeats what may have committed.
func next(a attempt) (outcome, time.Duration) {
	if a.err == nil {
		return succeeded, 0
	}
	passes := unavailable(a.err) || failure.Of(a.err).Transient() && a.age < retryFor
	if a.committed || !passes || a.batches && !errors.Is(a.err, ErrNotStarted) {
		return failed, 0
	}
	return again, min(firstPause<<min(a.number-1, attemptsAwaited), pauseMax)
}

// unavailable reports whether an error says that the database takes no such write now, whatever the trigger does.
func unavailable(err error) bool {
	switch failure.Of(err).Code {
	case status.NotALeader, status.LeaderSwitch, status.DatabaseUnavailable, status.BookmarkTimeout:
		return true
	}
	return readOnly(err) || errors.Is(err, room.ErrFull)
}

// readOnly reports whether a run was refused by the access mode, which lasts until an operator changes it.
func readOnly(err error) bool { return failure.Of(err).Code == status.WriteOnReadOnlyDatabase }
