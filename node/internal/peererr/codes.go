package peererr

import (
	"errors"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/headroom"
	"graticule/internal/room"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/seedsource"
	"graticule/replication"
	"graticule/replication/consensus"
)

// codes is part of the wire protocol: add rows, never change one. An error that matches several rows travels as the
// first, so those of package commit come before the ones they wrap.
var codes = []struct {
	code string
	err  error
	text string // at level 1; "" if the error has no identity there
}{
	{"reserved", commit.ErrReserved, ""},
	{"not-leader", commit.ErrNotLeader, "this server does not lead the database"},
	{"fenced", commit.ErrFenced, "the commit was given up before it arrived"},
	{"outcome-unknown", commit.ErrOutcomeUnknown, "the outcome of the commit is not known yet"},
	{"raft-not-leader", consensus.ErrNotLeader, "this server does not lead the group"},
	{"raft-outcome-unknown", consensus.ErrOutcomeUnknown, "it is not known whether the entry was committed"},
	{"conflict", graphstore.ErrConflict, "the transaction read data that a newer commit changed"},
	{"base-too-old", graphstore.ErrBaseTooOld, "the transaction began before what the leader remembers of recent writes"},
	{"stale-term", graphstore.ErrStaleTerm, "the entry was validated in an older term"},
	{"disk-full", room.ErrFull, "the disk of the server is full"},
	{"no-memory", headroom.ErrNoRoom, "not enough free memory"},
	{"database-exists", catalog.ErrDatabaseExists, "the database exists already"},
	{"database-not-found", catalog.ErrDatabaseNotFound, "the database does not exist"},
	{"user-exists", catalog.ErrUserExists, "the user exists already"},
	{"user-not-found", catalog.ErrUserNotFound, "the user does not exist"},
	{"server-not-found", catalog.ErrServerNotFound, "the server does not exist"},
	{"server-dropped", catalog.ErrServerDropped, "the server was dropped from the cluster"},
	{"catalog-changed", catalog.ErrChanged, "the catalog has changed in the meantime"},
	{"not-enabled", peerauth.ErrNotEnabled, "the server is not enabled in the cluster"},
	{"format-level", replication.ErrFormatLevel, "the cluster's format level is too low"},
	{"server-outdated", catalog.ErrServerOutdated, ""},
	{"newer-format", replication.ErrNewer, ""},
	{"undescribed", commit.ErrUndescribed, ""}, // from level 3
	{"seed-barred", seedsource.ErrBarred, ""},  // from level 4
}

// Encode returns the code and the message to send at a format level. The code is "" if there is none.
func Encode(err error, level replication.FormatLevel) (code, message string) {
	for _, c := range codes {
		switch {
		case !errors.Is(err, c.err):
		case level >= replication.Level2:
			return c.code, err.Error()
		case c.text != "":
			return "", c.text
		}
	}
	return "", err.Error()
}

// Decode returns the error that a server of any level has sent.
func Decode(code, message string) error {
	for _, c := range codes {
		switch {
		case code == c.code:
			return &remote{c.err, message}
		case code == "" && c.text != "" && message == c.text:
			return c.err
		}
	}
	return errors.New(message)
}

// remote is a known error in the words of the server that sent it.
type remote struct {
	kind    error
	message string
}

func (e *remote) Error() string { return e.message }
func (e *remote) Unwrap() error { return e.kind }
