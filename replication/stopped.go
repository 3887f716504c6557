package replication

import "errors"

// ErrStopped marks an error of StateMachine.Apply that stops one replica, not the server: the replica met an entry it
// cannot apply, and its owner is closing it. The caller must not skip the entry, apply later ones, or take a snapshot.
var ErrStopped = errors.New("the replica has stopped")
