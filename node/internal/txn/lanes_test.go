package txn

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"graticule/graphstore"
	"graticule/node/internal/failure"
)

const counters = "CREATE (:A {v: 0}), (:B {v: 0}), (:C {v: 0})"

func bump(labels ...string) (text string) {
	for _, l := range labels {
		text += "CALL () { MATCH (n:" + l + ") SET n.v = n.v + 1 } "
	}
	return text
}

// hold returns an open transaction that has locked the node with a label.
func (f *fixture) hold(label string) *Local {
	tx := f.begin(Explicit)
	f.run(tx, bump(label))
	return tx
}

func TestALockDelaysOnlyTheUpdatesThatNeedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, counters)
		idle, brief := f.hold("A"), f.hold("B")
		var waiting, others sync.WaitGroup
		for range 300 {
			waiting.Go(func() { f.auto(bump("A")) })
			others.Go(func() { f.auto(bump("B")) })
		}
		synctest.Wait()
		began := time.Now()
		brief.Rollback(nil)
		if others.Wait(); time.Since(began) > 2*lockPatience {
			t.Errorf("the updates of B took %v", time.Since(began))
		}
		f.expect("MATCH (a:A), (b:B) RETURN a.v, b.v", "[0, 300]")
		time.Sleep(time.Minute)
		f.commits = 0
		idle.Rollback(nil)
		waiting.Wait()
		f.expect("MATCH (a:A) RETURN a.v", "[300]")
		if f.commits > 4 || len(f.db.queues.lanes) > 0 {
			t.Errorf("%d commits for the updates that waited, and %d lanes are left", f.commits, len(f.db.queues.lanes))
		}
	})
}

// After an election, all updates that were under way run again.
func TestSlowRerunsDelayNeitherEachOtherNorSmallUpdates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, counters)
		f.refuseFirst(6, graphstore.ErrBaseTooOld)
		began := time.Now()
		var slow sync.WaitGroup
		for range 5 {
			slow.Go(func() { f.auto("CALL apoc.util.sleep(1000) CREATE (:Slow)") })
		}
		time.Sleep(1100 * time.Millisecond)
		if f.auto(bump("A")); time.Since(began) > 1200*time.Millisecond {
			t.Errorf("the small update ended after %v", time.Since(began))
		}
		if slow.Wait(); time.Since(began) > 2200*time.Millisecond {
			t.Errorf("the slow updates ended after %v", time.Since(began))
		}
		f.expect("MATCH (a:A), (s:Slow) RETURN a.v, count(s)", "[1, 5]")
	})
}

func TestAnUpdateGetsSeveralContendedLocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, counters)
		holders := []*Local{f.hold("A"), f.hold("B"), f.hold("C")}
		var update sync.WaitGroup
		update.Go(func() { f.auto(bump("A", "B", "C")) })
		for _, tx := range holders {
			time.Sleep(time.Second)
			if err := tx.Commit(); err != nil {
				t.Error(err)
			}
			tx.Rollback(nil)
		}
		update.Wait()
		f.expect("MATCH (a:A), (b:B), (c:C) RETURN a.v, b.v, c.v", "[2, 2, 2]")
	})
}

func TestTheLockTimeoutHoldsInALane(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, counters)
		f.hold("A")
		var all sync.WaitGroup
		for range 20 {
			tx, began := f.begin(AutoCommit), time.Now()
			tx.LockTimeout = time.Second
			all.Go(func() {
				_, err := f.try(tx, bump("A"))
				if took := time.Since(began); !errors.Is(err, graphstore.ErrLockTimeout) || took > 3*time.Second {
					t.Errorf("%v after %v", err, took)
				}
			})
		}
		all.Wait()
	})
}

// The server runs an update again after a conflict, but never the batches that a procedure has committed for it.
func TestBatchesOfAProcedureRunOnce(t *testing.T) {
	const batches = "CALL apoc.cypher.doIt('CALL () { CREATE (:Batch) } IN TRANSACTIONS', {}) YIELD value RETURN count(*) AS n"
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, counters)
		holder := f.hold("A")
		tx := f.begin(AutoCommit)
		_, err := f.try(tx, "CALL () { "+batches+" } "+bump("A"))
		if tx.Rollback(err); err == nil || failure.Of(err).Transient() {
			t.Errorf("a conflict after the batches gives %v", err)
		}
		f.expect("RETURN COUNT { (:Batch) }", "[1]")

		var update sync.WaitGroup
		update.Go(func() { f.auto(bump("A") + batches) })
		time.Sleep(time.Second)
		holder.Rollback(nil)
		update.Wait()
		f.expect("MATCH (a:A) RETURN a.v, COUNT { (:Batch) }", "[1, 2]")
	})
}
