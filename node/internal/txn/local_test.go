package txn

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"graticule/commit"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/consensus"
)

const (
	counter   = "CREATE (:C {n: 0})"
	increment = "MATCH (c:C) SET c.n = c.n + 1 RETURN c.n"
	count     = "MATCH (c:C) RETURN c.n"
)

func TestContendedUpdatesEachApplyOnce(t *testing.T) {
	f := newFixture(t, counter)
	var seen sync.Map
	var clients sync.WaitGroup
	for range 16 {
		clients.Go(func() {
			for range 20 {
				if row, twice := seen.LoadOrStore(f.auto(increment), true); twice {
					t.Errorf("two updates returned %v", row)
				}
			}
		})
	}
	clients.Wait()
	f.expect(count, "[320]")
}

func TestAnUpdateCommitsOnlyWithItsLastRow(t *testing.T) {
	for _, finishes := range []bool{false, true} {
		f := newFixture(t)
		tx := f.begin(AutoCommit)
		r, err := f.start(tx, "UNWIND [1, 2] AS i CREATE (n:N) RETURN id(n)")
		if err != nil {
			t.Fatal(err)
		}
		if last, err := r.(Buffered).CommitsBefore(1); last || err != nil || f.reservations != 1 {
			t.Fatalf("before the first row: commits %v, error %v, %d reservations", last, err, f.reservations)
		}
		rows, _ := fetch(r, 1)
		want := ""
		if finishes {
			f.refuseFirst(1, graphstore.ErrConflict) // the replay must create the ids that the client has seen
			if err := tx.Commit(); err != nil {
				t.Fatal(err)
			}
			rest, _ := fetch(r, 1)
			want = rows + rest
		}
		tx.Rollback(nil)
		f.expect("MATCH (n:N) RETURN id(n) ORDER BY id(n)", want)
	}
}

func TestAReplayMustShowTheSame(t *testing.T) {
	for read, want := range map[string]error{"MATCH (c:C) RETURN c.n >= 0": nil, count: graphstore.ErrConflict} {
		f := newFixture(t, counter)
		tx := f.begin(Explicit)
		f.run(tx, read)
		f.run(tx, "CREATE (:N)")
		f.auto(increment)
		if err := tx.Commit(); !errors.Is(err, want) {
			t.Errorf("%s: commit gives %v, want %v", read, err, want)
		}
		tx.Rollback(nil)
		f.expect("MATCH (n:N) RETURN count(n) = 1", map[bool]string{true: "[true]", false: "[false]"}[want == nil])
	}
}

func TestAStarvingTransactionReserves(t *testing.T) {
	for conflicts, want := range []int{0, 0, 1} {
		f := newFixture(t, counter)
		tx := f.begin(Explicit)
		f.run(tx, increment)
		f.refuseFirst(conflicts, graphstore.ErrConflict)
		if err := tx.Commit(); err != nil || f.reservations != want {
			t.Errorf("after %d conflicts: error %v and %d reservations, want %d", conflicts, err, f.reservations, want)
		}
	}
}

func TestAnUnknownOutcomeIsNotRetried(t *testing.T) {
	for _, mode := range []Mode{AutoCommit, Explicit} {
		f := newFixture(t, counter)
		f.refuseFirst(1, commit.ErrOutcomeUnknown)
		tx := f.begin(mode)
		_, err := f.try(tx, increment)
		if err == nil {
			err = tx.Commit()
		}
		if !errors.Is(err, commit.ErrOutcomeUnknown) || f.commits != 1 {
			t.Errorf("mode %d: error %v after %d commits", mode, err, f.commits)
		}
	}
}

func TestAFollowerThatKeepsLosingForwards(t *testing.T) {
	f := newFixture(t, counter)
	f.refuseFirst(100, graphstore.ErrConflict)
	asked := 0
	f.forward = func(emit func([]graph.Value) error) (ForwardReply, error) {
		if asked++; asked == 1 {
			return ForwardReply{}, ErrNotForwarded
		}
		return ForwardReply{Position: replication.Position{Index: 77}}, emit([]graph.Value{graph.Int(5)})
	}
	tx := f.begin(AutoCommit)
	if rows := f.run(tx, increment); rows != "[5]" || tx.Bookmark() != "77" || f.commits != 4 {
		t.Errorf("rows %s and bookmark %s after %d local commits", rows, tx.Bookmark(), f.commits)
	}
}

func TestImplicitTransactions(t *testing.T) {
	const batches = "UNWIND [1, 2] AS i CALL (i) { CREATE (:N) } IN TRANSACTIONS OF 1 ROW WITH count(*) AS n CREATE (:Tail)"
	const census = "RETURN COUNT { (:N) }, COUNT { (:Tail) }"
	f := newFixture(t)
	tx := f.begin(Implicit)
	f.run(tx, batches)
	tx.Rollback(nil)
	f.expect(census, "[2, 0]")

	tx = f.begin(Implicit)
	f.run(tx, "MATCH (n:N) RETURN count(n)")
	f.run(tx, batches)
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	f.expect(census, "[4, 1]")

	tx = f.begin(Implicit)
	f.run(tx, "CREATE (:N)")
	if _, err := f.try(tx, batches); err == nil || !strings.Contains(err.Error(), "cannot follow writes") {
		t.Errorf("batches after a write: %v", err)
	}
	tx.Rollback(nil)

	tx = f.begin(Implicit)
	if _, err := f.start(tx, "UNWIND [1, 2] AS i CALL (i) { CREATE (:N) } IN TRANSACTIONS OF 1 ROW RETURN i"); err != nil {
		t.Fatal(err)
	}
	if _, err := f.try(tx, "CREATE (:Tail)"); err == nil || !strings.Contains(err.Error(), "must be consumed") {
		t.Errorf("a write beside unfinished batches: %v", err)
	}
}

// deposed is a leader that no quorum confirms.
type deposed struct{}

func (deposed) IsLeader() bool                                     { return true }
func (deposed) Alone() bool                                        { return false }
func (deposed) ReadIndex() (consensus.ReadIndex, error)            { return consensus.ReadIndex{Term: 1}, nil }
func (deposed) Confirm(context.Context, uint64) error              { return consensus.ErrNotLeader }
func (deposed) WaitAsLeader(context.Context, uint64, uint64) error { return nil }

func TestALeaderReadNeedsAQuorum(t *testing.T) {
	f := newFixture(t, counter)
	f.db.Raft = deposed{}
	f.catchUp = func() error { return consensus.ErrNotLeader } // nor is there another leader
	for _, mode := range []Mode{AutoCommit, Explicit, Implicit} {
		for _, text := range []string{count, "MATCH (n:None) SET n.x = 1", "MATCH (n:None) CALL (n) { DELETE n } IN TRANSACTIONS"} {
			tx := f.begin(mode)
			_, err := f.try(tx, text)
			if err == nil {
				err = tx.Commit()
			}
			if !errors.Is(err, consensus.ErrNotLeader) {
				t.Errorf("mode %d, %s: %v", mode, text, err)
			}
		}
	}
}

// deposedWhileWaiting loses its term while a read waits for an early commit.
type deposedWhileWaiting struct{ deposed }

func (deposedWhileWaiting) ReadIndex() (consensus.ReadIndex, error) {
	return consensus.ReadIndex{Term: 1, Index: 1}, nil
}

func (deposedWhileWaiting) WaitAsLeader(context.Context, uint64, uint64) error {
	return consensus.ErrNotLeader
}

func TestAnAutoCommitStatementWaitsOutAnElection(t *testing.T) {
	for _, raft := range []Raft{deposed{}, deposedWhileWaiting{}} {
		for _, text := range []string{count, "MATCH (n:None) SET n.x = 1", "MATCH (n:None) CALL (n) { DELETE n } IN TRANSACTIONS"} {
			f := newFixture(t, counter)
			asked := false
			f.db.Raft, f.catchUp = raft, func() error { asked = true; return nil }
			if _, err := f.try(f.begin(AutoCommit), text); err != nil || !asked {
				t.Errorf("%T, %s: error %v, asked the next leader: %t", raft, text, err, asked)
			}
		}
	}
}

func TestWhatTheNextLeaderCommittedIsNotMissed(t *testing.T) {
	behind := func() *fixture {
		f := newFixture(t)
		f.db.Raft = deposed{}
		f.catchUp = func() error {
			f.catchUp = nil
			f.auto("CREATE (:New)")
			return nil
		}
		return f
	}
	f := behind()
	if _, err := f.try(f.begin(AutoCommit), "MATCH (n:New) RETURN count(n)"); !errors.Is(err, consensus.ErrNotLeader) {
		t.Errorf("a stale read: %v", err)
	}
	f = behind()
	f.expect("MATCH (n:New) SET n.x = 1 RETURN n.x", "[1]")
}

// steppingDown believes that it leads for its first snapshot only.
type steppingDown struct {
	deposed
	asked *int
}

func (s steppingDown) IsLeader() bool { *s.asked++; return *s.asked == 1 }

func TestASnapshotIsConfirmedBeforeTheNextReplacesIt(t *testing.T) {
	f := newFixture(t, counter)
	f.catchUp = func() error { return consensus.ErrNotLeader }
	for _, mode := range []Mode{AutoCommit, Implicit} {
		f.db.Raft = steppingDown{asked: new(0)}
		tx := f.begin(mode)
		_, err := f.try(tx, "MATCH (c) CALL (c) { MATCH (n:None) DELETE n } IN TRANSACTIONS WITH count(c) AS n MATCH (c) RETURN n")
		if err == nil {
			err = tx.Commit()
		}
		if !errors.Is(err, consensus.ErrNotLeader) {
			t.Errorf("mode %d: %v", mode, err)
		}
	}
}

func TestAnUpdateWithShownRowsAsksTheNextLeaderOnce(t *testing.T) {
	const merge = "UNWIND range(1, 3) AS i MERGE (p:P {i: i}) RETURN p.i"
	f := newFixture(t, merge)
	asked := 0
	f.db.Raft, f.catchUp = deposed{}, func() error {
		asked++
		f.auto("CREATE (:Unrelated)")
		return nil
	}
	tx := f.begin(AutoCommit)
	r, err := f.start(tx, merge)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if first, err := r.(Buffered).CommitsBefore(1); first || err != nil {
		t.Fatalf("commits before the first row: %t, %v", first, err)
	}
	if _, err = fetch(r, 1); err == nil {
		err = tx.Commit()
	}
	if err != nil || asked != 1 {
		t.Errorf("error %v after asking %d times", err, asked)
	}
}

func TestFinalStatesStay(t *testing.T) {
	for _, path := range [][]State{{Open, Committing, Committed}, {Open, Committing, Failed, Closed}, {Failed, Closed}} {
		s := Starting
		for _, next := range path {
			if !s.To(next) || (s.Err() == nil) != (next == Open) {
				t.Errorf("%v: stopped at %s", path, s)
			}
		}
		for next := Starting; next <= Closed; next++ {
			if s.To(next) {
				t.Errorf("%v: went on to %s", path, next)
			}
		}
	}
	if s := Failed; s.To(Committing) {
		t.Error("a failed transaction commits")
	}
}
