package txn

import (
	"context"
	"errors"
	"testing"

	"graticule/commit"
	"graticule/graph"
	"graticule/node/internal/failure"
)

// Statements that were committed together and may be in the log are not run
// again, each by itself: they would have their effect twice. Without a leader
// each would wait as long as all together.
func TestStatementsOfAnUnknownOutcomeRunOnce(t *testing.T) {
	wrong := errors.New("one of them is wrong")
	for _, c := range []struct {
		outcome error
		runs    int
	}{{commit.ErrOutcomeUnknown, 1}, {failure.ErrNoLeader, 1}, {commit.ErrNotLeader, 1}, {failure.ErrNoAnswer, 1}, {wrong, 4}} {
		runs := 0
		l := queue{commit: func(batch []*job) error {
			runs++
			for _, j := range batch {
				j.rows = &rowBuffer{rows: [][]graph.Value{{graph.Int(1)}}}
			}
			return c.outcome
		}}
		var batch []*job
		for range 3 {
			batch = append(batch, &job{update: &update{tx: &Local{Scope: &Scope{Context: context.Background()}}}, done: make(chan struct{})})
		}
		l.process(l.claim(batch))
		for i, j := range batch {
			if <-j.done; !errors.Is(j.err, c.outcome) {
				t.Errorf("statement %d was told %v, want %v", i, j.err, c.outcome)
			}
			if j.rows.rows != nil {
				t.Errorf("the rows of statement %d are kept", i)
			}
		}
		if runs != c.runs {
			t.Errorf("%v: %d runs, want %d", c.outcome, runs, c.runs)
		}
	}
}
