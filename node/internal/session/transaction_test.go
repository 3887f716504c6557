package session

import (
	"testing"

	"graticule/cypher/exec"
	"graticule/node/internal/activity"
	"graticule/node/internal/local"
	"graticule/node/internal/txn"
)

type panickingCatalog struct{ txn.Catalog }

func (panickingCatalog) CommitDraft() error { panic("a fault in the commit") }

// Bolt survives a panic, so the transaction must not keep its locks and memory.
func TestAPanicInACommitReleasesTheTransaction(t *testing.T) {
	tracker, pool := activity.Tracker{Server: &local.Resources{}}, exec.MemoryPool{}
	tx := &transaction{state: txn.Open, scope: txn.Scope{Mode: txn.Explicit, Memory: exec.Account{Pool: &pool}}}
	tx.scope.Context = tx.record.Start(t.Context(), &tracker, activity.Request{Client: &activity.Client{}})
	tx.record.List(tx.scope.Context, nil, "")
	tx.system = txn.System{Scope: &tx.scope, Catalog: panickingCatalog{}}
	if err := tx.TakeMemory(1024); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if recover() == nil || tx.state != txn.Closed || tracker.Count() != 0 || pool.Used() != 0 {
			t.Errorf("the transaction is %s; %d are listed, with %d bytes", tx.state, tracker.Count(), pool.Used())
		}
	}()
	_, _ = tx.Commit(t.Context())
}
