package contention

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/failure"
)

var (
	workNames   = []string{"update", "batch", "transaction", "tail"}
	causeNames  = []string{"other", "conflict", "deadlock", "unavailable", "behind"}
	actionNames = []string{"fail", "rerun", "rerun-locked", "reserve", "queue", "forward", "split"}
)

func parseSituation(t *testing.T, work, line string) Situation {
	words := strings.Fields(line)
	s := Situation{Work: Work(slices.Index(workNames, work)), Cause: Cause(slices.Index(causeNames, words[0])), Attempts: 1}
	flags := map[string]*bool{
		"repeatable": &s.Repeatable, "starving": &s.Starving, "shared": &s.Shared, "bulk": &s.Bulk,
		"leader-only": &s.LeaderOnly, "overtaken": &s.Overtaken,
	}
	counts := map[string]*int{"attempts": &s.Attempts, "locked-reruns": &s.LockedReruns}
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		if n, err := strconv.Atoi(value); err == nil && counts[name] != nil {
			*counts[name] = n
		} else if flags[word] != nil {
			*flags[word] = true
		} else {
			t.Fatalf("unknown word %q", word)
		}
	}
	if s.Work < 0 || s.Cause < 0 {
		t.Fatalf("unknown work or cause in %s %q", work, line)
	}
	return s
}

func TestPolicy(t *testing.T) {
	datadriven.RunTest(t, "testdata/policy", func(t *testing.T, td *datadriven.TestData) string {
		var out strings.Builder
		for line := range strings.SplitSeq(td.Input, "\n") {
			fmt.Fprintf(&out, "%s: %s\n", line, actionNames[Next(parseSituation(t, td.Cmd, line))])
		}
		return out.String()
	})
}

func TestPolicyInvariants(t *testing.T) {
	for n := range len(workNames) * len(causeNames) << 6 {
		bit := func(i int) bool { return n>>i&1 == 1 }
		for _, attempts := range []int{1, 2, RerunsMax + 1, batchAttemptsMax} {
			s := Situation{
				Work: Work(n >> 6 % len(workNames)), Cause: Cause(n >> 6 / len(workNames)), Attempts: attempts,
				Repeatable: bit(0), Starving: bit(1), Shared: bit(2), Bulk: bit(3), LeaderOnly: bit(4), Overtaken: bit(5),
			}
			switch action := Next(s); {
			case action == Fail:
			case s.Cause == Unavailable:
				t.Errorf("%+v: work that may have committed runs again", s)
			case (s.Work == Transaction || s.Work == Tail) && !s.Repeatable:
				t.Errorf("%+v: work that cannot be repeated runs again", s)
			case s.Cause == Behind && !slices.Contains([]Action{Queue, Forward, Split}, action):
				t.Errorf("%+v: work runs again on the same snapshot", s)
			case s.Cause == Deadlock && (action == RerunLocked || s.Work == Transaction):
				t.Errorf("%+v: a deadlock keeps its locks", s)
			case action != Split && (s.Cause == Other || attempts == batchAttemptsMax && s.Work != Update):
				t.Errorf("%+v: the retries do not end", s)
			}
		}
	}
}

func TestCauseOf(t *testing.T) {
	for err, want := range map[error]Cause{
		nil: Other, errors.New("wrong"): Other, failure.ErrSeenOtherwise: Other, failure.ErrNotAsked: Unavailable,
		graphstore.ErrBaseTooOld: Conflict, graphstore.ErrStaleTerm: Conflict, graphstore.ErrDeadlock: Deadlock,
		failure.ErrReplicaFull:                                        Behind,
		fmt.Errorf("commit: %w", graphstore.ErrConflict):              Conflict,
		errors.Join(commit.ErrOutcomeUnknown, graphstore.ErrConflict): Unavailable,
	} {
		if got := CauseOf(err); got != want {
			t.Errorf("%v: %s, want %s", err, causeNames[got], causeNames[want])
		}
	}
}
