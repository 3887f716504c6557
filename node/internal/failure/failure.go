package failure

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/headroom"
	"graticule/internal/room"
	"graticule/node/internal/peerauth"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// Of is the one place where errors of the engines become what clients are told.
func Of(err error) *status.Error {
	if e := status.As(err); e != nil {
		return e
	}
	if e := graphstore.Status(err); e != nil {
		return status.Told(e, err)
	}
	var topology *catalog.TopologyError
	switch { // an unknown outcome comes before its cause, such as a leader that gave no answer
	case errors.As(err, &topology):
		return status.New(status.ArgumentError, "51N41", "%v", topology)
	case errors.Is(err, commit.ErrOutcomeUnknown), errors.Is(err, consensus.ErrOutcomeUnknown):
		return status.New(status.TransactionCommitFailed, "08007", "It is not known whether the transaction was committed. Check before you run it again.")
	case errors.Is(err, commit.ErrNotLeader), errors.Is(err, consensus.ErrNotLeader), errors.Is(err, ErrNoLeader), errors.Is(err, ErrNoAnswer):
		return status.New(status.LeaderSwitch, "51N34",
			"No leader of the database can be reached now. The transaction wrote nothing; run it again.")
	case errors.Is(err, replication.ErrFormatLevel):
		return status.New(status.UnsupportedOperation, "51N26", "%v.", err)
	case errors.Is(err, peerauth.ErrNotEnabled), errors.Is(err, catalog.ErrServerDropped):
		return status.New(status.Forbidden, "42NFF", "Not allowed here: %v. Connect to an enabled server.", err)
	case errors.Is(err, headroom.ErrNoRoom):
		return status.New(status.MemoryPoolOutOfMemory, "50N42",
			"The leader has too little free memory for this commit. It wrote nothing; retry, or use smaller transactions.")
	case errors.Is(err, ErrReplicaClosed):
		return status.New(status.DatabaseUnavailable, "08N09",
			"The replica that the transaction ran on was stopped or moved. The transaction wrote nothing; run it again.")
	case errors.Is(err, ErrReplicaFull): // drivers look for another server
		return status.New(status.DatabaseUnavailable, "08N09",
			"%v. The transaction wrote nothing; ask another server, or make room.", err)
	case errors.Is(err, room.ErrFull):
		return status.New(status.TransactionLogError, "50N42",
			"%v. The transaction wrote nothing; reads go on, and so do writes when there is room again.", err)
	case errors.Is(err, context.Canceled):
		return status.New(status.Terminated, "25N14", "The transaction has been terminated.")
	}
	return status.New(status.UnknownError, "50N42", "%v", err)
}

// OfBatch is Of for an inner transaction. Its statement must not simply run again, which would repeat earlier batches.
func OfBatch(err error) *status.Error {
	told := Of(err)
	for _, claim := range []string{". The transaction wrote nothing; ", ". It wrote nothing; "} {
		if cause, _, found := strings.Cut(told.Message, claim); found {
			batch := *told
			batch.Message = cause + ". This batch wrote nothing; those that were committed stay."
			return &batch
		}
	}
	return told
}

var (
	ErrNoAnswer = errors.New("no server answered")
	// ErrReplicaFull means that this server's replica has fallen behind for lack of room, which others may have.
	ErrReplicaFull = fmt.Errorf("this server's replica of the database is behind: %w", room.ErrFull)
	// ErrReplicaClosed means that a transaction's snapshot is outdated, and that its replica will get no newer one.
	ErrReplicaClosed = errors.New("the replica that the transaction ran on was stopped or moved")
	// ErrNotAsked is an errNoAnswer where the question was surely not received.
	ErrNotAsked = fmt.Errorf("%w: it could not be reached", ErrNoAnswer)
)

// ErrNoLeader means that no leader was found in time; nothing was done.
var ErrNoLeader = errors.New("no leader of the database was found")

// ErrSeenOtherwise means that a client would have seen something else, had its
// transaction begun now.
var ErrSeenOtherwise = errors.New("the transaction would show something else now")
