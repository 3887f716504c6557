package replica

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"graticule/graphstore"
	"graticule/node/internal/local"
)

// A commit holds although the copy that ran it is closed before it has applied it:
// the client must hear of it.
func TestACopyThatMovesAwayHoldsBackNoAnswer(t *testing.T) {
	store, err := graphstore.OpenMemory()
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	d := &Replica{n: &Set{Deps: Deps{Resources: &local.Resources{}}}, Store: store}
	d.Life, d.stop = context.WithCancel(t.Context())
	answered := make(chan error)
	go func() { answered <- d.AwaitOwn(context.Background(), store.Applied().Index+1) }()
	d.stop()
	select {
	case err := <-answered:
		if err != nil {
			t.Errorf("the answer is %v", err)
		}
	case <-time.After(10 * time.Second):
		t.Error("there is no answer")
	}
}

// So does one that cannot catch up, for a while.
func TestACopyThatStaysBehindHoldsBackNoAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := graphstore.OpenMemory()
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		d := &Replica{n: &Set{Deps: Deps{Resources: &local.Resources{}}}, Store: store, Life: t.Context()}
		began := time.Now()
		if err := d.AwaitOwn(context.Background(), store.Applied().Index+1); err != nil || time.Since(began) != local.OwnPatience {
			t.Errorf("the answer is %v after %v", err, time.Since(began))
		}
	})
}
