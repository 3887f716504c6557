package replica

import (
	"log/slog"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/replication/consensus"
)

func TestASlowCloseHoldsUpNoOtherDatabase(t *testing.T) {
	resources := &local.Resources{DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)}
	resources.Metrics = observe.NewMetrics()
	var err error
	if resources.Catalog, err = catalog.Open(resources.Path("system")); err != nil {
		t.Fatal(err)
	}
	if resources.Logs, err = consensus.OpenLogDB(consensus.LogConfig{Dir: resources.Path("raft")}); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resources.Logs.Close() }()
	n := &Set{Deps: Deps{Resources: resources}}
	n.Init()
	// The catalog lists neither replica, and each closes only once the other has begun to.
	replicas := []*Replica{{Def: catalog.Database{ID: "a"}}, {Def: catalog.Database{ID: "b"}}}
	for i, d := range replicas {
		if d.Store, err = graphstore.OpenMemory(); err != nil {
			t.Fatal(err)
		}
		d.n, d.health = n, &health{}
		d.wg.Add(1)
		d.role, d.stop, n.databases[d.Def.ID] = "secondary", replicas[1-i].wg.Done, d
	}
	closed := make(chan struct{})
	go func() {
		n.reconciler.startAll(t.Context())
		n.reconciler.workers.Wait()
		close(closed)
	}()
	select {
	case <-closed:
	case <-time.After(time.Minute):
		t.Fatal("one close waits for the other")
	}
	if open := n.All(); len(open) > 0 {
		t.Errorf("%d replicas are open", len(open))
	}
}
