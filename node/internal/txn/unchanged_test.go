package txn

import (
	"errors"
	"sync"
	"testing"

	"graticule/graphstore"
	"graticule/node/internal/failure"
)

// behind returns a follower that gets the effect of a statement each time it catches up, and counts those times.
func behind(t *testing.T, arrives string) (f *fixture, asked *int) {
	f, asked = newFixture(t), new(int)
	f.follows = true
	f.catchUp = func() error {
		*asked++
		tx := f.begin(Explicit) // not through the queue, which may be the one that waits
		defer tx.Rollback(nil)
		f.run(tx, arrives)
		return tx.Commit()
	}
	return f, asked
}

func (f *fixture) beginStrictUpdates(mode Mode) *Local {
	tx := f.begin(mode)
	tx.StrictUpdates = true
	return tx
}

func TestAnUpdateDoesNotMissAnAcknowledgedWrite(t *testing.T) {
	for _, text := range []string{"MATCH (c:C) DELETE c", "MATCH (c:C) CALL (c) { DELETE c } IN TRANSACTIONS"} {
		f, asked := behind(t, counter)
		tx := f.beginStrictUpdates(AutoCommit)
		f.run(tx, text)
		tx.Rollback(nil)
		if f.expect(count, ""); *asked != 1 {
			t.Errorf("%s asked the leader %d times", text, *asked)
		}
	}
}

func TestOnlyAnUpdateWithoutAChangeAsksTheLeader(t *testing.T) {
	for text, want := range map[string]int{count: 0, counter: 0, "EXPLAIN " + increment: 0, increment: 1} {
		for _, mode := range []Mode{AutoCommit, Explicit} {
			f, asked := behind(t, "CREATE (:Unrelated)")
			tx := f.beginStrictUpdates(mode)
			f.run(tx, text)
			if err := tx.Commit(); err != nil || *asked != want {
				t.Errorf("%s in mode %d: %v after asking %d times, want %d", text, mode, err, *asked, want)
			}
		}
	}
}

func TestTheRetryOfAnOutdatedTransactionCatchesUpFirst(t *testing.T) {
	for _, repeatable := range []bool{true, false} {
		f, asked := behind(t, map[bool]string{true: counter, false: "CREATE (:Unrelated)"}[repeatable])
		for attempt, want := range []error{graphstore.ErrConflict, nil} {
			tx := f.beginStrictUpdates(Explicit)
			if f.run(tx, increment); !repeatable {
				tx.DisableReplay()
			}
			err := tx.Commit()
			if tx.Rollback(err); !errors.Is(err, want) || *asked != attempt+1 {
				t.Errorf("attempt %d: %v after asking %d times, want %v", attempt+1, err, *asked, want)
			}
		}
	}
}

func TestAnUpdateWithoutAChangeFailsWithoutALeader(t *testing.T) {
	f := newFixture(t)
	f.catchUp = func() error { return failure.ErrNoLeader }
	if _, err := f.try(f.beginStrictUpdates(AutoCommit), increment); !errors.Is(err, failure.ErrNoLeader) {
		t.Errorf("it gives %v", err)
	}
}

func TestUpdatesWithoutAChangeEndBesideWriters(t *testing.T) {
	f, _ := behind(t, "CREATE (:Unrelated)")
	f.auto(counter)
	var turn sync.Mutex
	arrive := f.catchUp
	f.catchUp = func() error {
		turn.Lock()
		defer turn.Unlock()
		return arrive()
	}
	var clients sync.WaitGroup
	for range 16 {
		clients.Go(func() {
			for range 20 {
				tx := f.beginStrictUpdates(AutoCommit)
				if rows := f.run(tx, "MERGE (c:C) RETURN c.n"); rows != "[0]" {
					t.Errorf("it returned %s", rows)
				}
				tx.Rollback(nil)
			}
		})
	}
	clients.Wait()
}

func TestALargeUpdateWithoutAChangeIsConfirmedBeforeItsRowsAreShown(t *testing.T) {
	f, _ := behind(t, "CREATE (:Unrelated)")
	f.auto(counter)
	tx := f.beginStrictUpdates(AutoCommit)
	defer tx.Rollback(nil)
	r, err := f.start(tx, "UNWIND range(1, 12000) AS i MERGE (c:C) RETURN i")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if commits, err := r.(Buffered).CommitsBefore(1000); !commits || err != nil {
		t.Errorf("its client would see rows of an outdated snapshot: %v, %v", commits, err)
	}
}

// dynamicBatches copies each :C in a batch of its own. Its procedure counts errors rather than return them.
const dynamicBatches = `CALL apoc.cypher.doIt("CALL apoc.periodic.iterate('MATCH (c:C) RETURN c', 'CREATE (:Copy)', {}) ` +
	`YIELD batches RETURN 1 AS one", {}) YIELD value RETURN 1`

const copies = "MATCH (c:Copy) RETURN count(c)"

func TestBatchesOfDynamicCypherRunOnceOnAcknowledgedWrites(t *testing.T) {
	for _, before := range []string{"", "MERGE (:One)"} {
		f, asked := behind(t, counter)
		f.auto("CREATE (:One)")
		tx := f.beginStrictUpdates(map[bool]Mode{true: AutoCommit, false: Explicit}[before == ""])
		if before != "" {
			f.run(tx, before)
		}
		f.run(tx, dynamicBatches)
		if err := tx.Commit(); err != nil || *asked != 1 {
			t.Errorf("after %q: %v after asking %d times", before, err, *asked)
		}
		f.expect(copies, "[1]")
	}
}

func TestBatchesDoNotFollowAnOutdatedUpdate(t *testing.T) {
	for _, batches := range []string{dynamicBatches, "CALL apoc.periodic.iterate('RETURN 1', 'CREATE (:Copy)', {})"} {
		f, _ := behind(t, counter)
		tx := f.beginStrictUpdates(Explicit)
		f.run(tx, "MATCH (c:C) DELETE c")
		tx.DisableReplay()
		if _, err := f.try(tx, batches); !errors.Is(err, graphstore.ErrConflict) {
			t.Errorf("%s gives %v", batches, err)
		}
		f.expect(copies, "[0]")
	}
}

func TestDynamicCypherDoesNotReplayAWrite(t *testing.T) {
	f, _ := behind(t, "CREATE (:Unrelated)")
	tx := f.beginStrictUpdates(Explicit)
	f.run(tx, "CREATE (n {id: randomUUID()}) RETURN n.id")
	f.run(tx, "CALL apoc.do.when(true, 'CREATE (:Copy)', '') YIELD value RETURN 1")
	if err := tx.Commit(); err != nil {
		t.Error(err)
	}
}

func TestAReplayCommitsNoBatches(t *testing.T) {
	f := newFixture(t, "CREATE (:Hot {n: 0})")
	tx := f.begin(Explicit)
	f.run(tx, "MATCH (h:Hot) CREATE (:Log {n: h.n})")
	f.run(tx, dynamicBatches)
	f.auto("MATCH (h:Hot) SET h.n = 1 CREATE (:C)")
	if err := tx.Commit(); !errors.Is(err, graphstore.ErrConflict) {
		t.Errorf("the commit gives %v", err)
	}
	f.expect(copies, "[0]")
}
