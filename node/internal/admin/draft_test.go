package admin

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
)

// slowSystem finds no leader for a minute.
type slowSystem struct{ System }

func (slowSystem) Submit(ctx context.Context, _ catalog.Command) (uint64, error) {
	if !local.Sleep(ctx, time.Minute) {
		return 0, context.Cause(ctx)
	}
	return 0, errSentLate
}

var errSentLate = errors.New("the command was sent late")

type idleCaller struct{ Caller }

func (idleCaller) SetSystemPosition(replication.Position) {}

func TestARecreationIsNotSentAfterItsHoldsHaveEnded(t *testing.T) {
	machine, err := catalog.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	state, _ := machine.State()
	n := &Service{Deps{Resources: &local.Resources{Catalog: machine}, System: slowSystem{}}}
	synctest.Test(t, func(t *testing.T) {
		held := &step{expiry: time.Now().Add(replica.HoldMargin)}
		d := Draft{steps: []*step{{}, held}, command: catalog.Command{ReplaceExisting: true}, before: state, state: state}
		if err := d.propose(t.Context(), n, idleCaller{}); err == nil || errors.Is(err, errSentLate) {
			t.Errorf("with a hold: %v", err)
		}
		d.steps = d.steps[:1]
		if err := d.propose(t.Context(), n, idleCaller{}); !errors.Is(err, errSentLate) {
			t.Errorf("without one: %v", err)
		}
	})
}
