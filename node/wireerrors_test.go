package node

import (
	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/room"
	"graticule/node/internal/peererr"
	"graticule/replication"
	"graticule/replication/consensus"
)

// wireErrors are the errors that the first release recognises by their text.
var wireErrors = []error{
	commit.ErrNotLeader, commit.ErrFenced, commit.ErrOutcomeUnknown, consensus.ErrNotLeader,
	consensus.ErrOutcomeUnknown, graphstore.ErrConflict, graphstore.ErrBaseTooOld, graphstore.ErrStaleTerm,
	room.ErrFull, catalog.ErrDatabaseExists, catalog.ErrDatabaseNotFound, catalog.ErrUserExists,
	catalog.ErrUserNotFound, catalog.ErrServerNotFound, catalog.ErrServerDropped, catalog.ErrChanged,
}

func encodeError(err error) string {
	_, text := peererr.Encode(err, replication.Level1)
	return text
}

func decodeError(text string) error { return peererr.Decode("", text) }
