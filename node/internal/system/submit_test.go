package system

import (
	"errors"
	"testing"
	"testing/synctest"

	"graticule/catalog"
	"graticule/internal/room"
	"graticule/node/internal/failure"
	"graticule/replication/consensus"
)

func TestNothingWasChangedOnlyWhenThatIsKnown(t *testing.T) {
	silent, follower, unknown := failure.ErrNoAnswer, consensus.ErrNotLeader, consensus.ErrOutcomeUnknown
	for name, c := range map[string]struct {
		answers []error // of two candidates in turn; the last repeats
		want    error
	}{
		"nobody leads":                     {[]error{follower}, follower},
		"nobody is reached":                {[]error{failure.ErrNotAsked}, follower},
		"the leader dies with the command": {[]error{silent, follower}, unknown},
		"the leader steps down with it":    {[]error{unknown, follower}, unknown},
		"the next leader takes it":         {[]error{silent, follower, nil}, nil},
		"the next leader is full":          {[]error{silent, room.ErrFull}, unknown},
		"the only leader is full":          {[]error{follower, room.ErrFull}, room.ErrFull},
		"its basis is outdated":            {[]error{silent, catalog.ErrChanged}, catalog.ErrChanged},
	} {
		synctest.Test(t, func(t *testing.T) {
			asked := 0
			_, err := submit(t.Context(), func() (uint64, error) {
				return askInTurn([]string{"a", "b"}, func(string) (uint64, error) {
					asked++
					return 0, c.answers[min(asked, len(c.answers))-1]
				})
			})
			if !errors.Is(err, c.want) || errors.Is(c.want, unknown) && (noLeader(err) || errors.Is(err, silent)) {
				t.Errorf("%s: %v, want %v", name, err, c.want)
			}
		})
	}
}
