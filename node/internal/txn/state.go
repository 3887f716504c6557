package txn

import (
	"slices"

	"graticule/status"
)

// State is where a client's transaction is in its life. docs/ARCHITECTURE.md draws the transitions.
type State int

const (
	// Starting waits for bookmarks and has no database yet.
	Starting State = iota
	// Open runs statements.
	Open
	// Committing is validated by the leader, and runs again after conflicts.
	Committing
	// Committed is final.
	Committed
	// Failed has reported an error, and can only be closed.
	Failed
	// Closed is final: rolled back, or with an unknown outcome if its commit failed so.
	Closed
)

var (
	stateNames  = [...]string{"starting", "open", "committing", "committed", "failed", "closed"}
	transitions = [...][]State{
		Starting:   {Open, Failed},
		Open:       {Committing, Failed, Closed},
		Committing: {Committed, Failed},
		Committed:  nil,
		Failed:     {Closed},
		Closed:     nil,
	}
)

func (s State) String() string { return stateNames[s] }

// To moves to the next state if the table allows it, and reports whether it did.
func (s *State) To(next State) bool {
	allowed := slices.Contains(transitions[*s], next)
	if allowed {
		*s = next
	}
	return allowed
}

// Err refuses a request to a transaction that is not Open.
func (s State) Err() error {
	if s == Open {
		return nil
	}
	return status.New(status.RequestInvalid, "25N02", "The transaction is %s, and takes no further requests.", s)
}
