package system

import (
	"errors"
	"testing"

	"graticule/node/internal/failure"
	"graticule/node/internal/local"
)

// A server that stops is still asked to join the system database's members, by then
// without a log store.
func TestAServerThatStopsDoesNotJoin(t *testing.T) {
	n := &Database{Deps: Deps{Resources: &local.Resources{DataDir: t.TempDir()}}, stopSystemFeed: func() { t.Error("it left its feed") }}
	n.closeSystemGroup()
	if err := n.joinSystem(); !errors.Is(err, failure.ErrNoAnswer) {
		t.Errorf("got %v", err)
	}
}
