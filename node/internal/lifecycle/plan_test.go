package lifecycle

import (
	"cmp"
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

type state struct {
	want Desired
	disk Disk
	open Role
}

var answers = []Membership{Unknown, Member, Removed}

func allStates() iter.Seq[state] {
	return func(yield func(state) bool) {
		for _, database := range []Database{Unlisted, Running, Stopped, Dropped} {
			for _, role := range []Role{None, Primary, Secondary} {
				for _, open := range []Role{None, Primary, Secondary, Preloading, Preloaded} {
					for bits := range 16 {
						disk := Disk{Files: bits&1 != 0, Log: bits&2 != 0, Quarantined: bits&4 != 0}
						if !yield(state{Desired{database, role, bits&8 != 0}, disk, open}) {
							return
						}
					}
				}
			}
		}
	}
}

// settle models the reconciler, with a leader whose answer stays the same.
func settle(t *testing.T, s state, answer Membership) (_ state, steps []Step) {
	t.Helper()
	for membership := Unasked; len(steps) < 10; {
		step := Plan(s.want, s.disk, s.open, membership)
		steps, membership = append(steps, step), Unasked
		switch step.Action {
		case Keep:
			return s, steps
		case AskLeader:
			membership = answer
		case OpenPrimary, Promote:
			s.open, s.disk.Files, s.disk.Log = Primary, true, true
		case OpenSecondary:
			s.open, s.disk.Files = Secondary, true
		case Close:
			s.open = None
		case DropLog:
			s.disk.Log = false
		case Delete:
			s.disk = Disk{}
		}
	}
	t.Fatalf("%+v with %s does not settle: %v", s, answer, steps)
	return s, nil
}

func TestDataIsDeletedOnlyAfterACommittedRemovalOrADrop(t *testing.T) {
	for s := range allStates() {
		for _, m := range append(answers, Unasked) {
			a := Plan(s.want, s.disk, s.open, m).Action
			if a != Delete && a != DropLog {
				continue
			}
			unwanted := s.want.Excluded || s.want.Role == None || a == DropLog && s.want.Role == Secondary
			removed := s.want.Database == Running && m == Removed && unwanted
			if s.open != None || !removed && s.want.Database != Dropped {
				t.Errorf("%+v, %s: %s", s, m, a)
			}
		}
	}
}

func TestAServerWhoseVoteMayBeNeededRunsTheGroup(t *testing.T) {
	for s := range allStates() {
		for _, m := range []Membership{Unknown, Member} {
			if s.want.Database != Running || !s.disk.Log || s.open == Preloading {
				continue
			}
			end, steps := settle(t, s, m)
			obstacle := steps[len(steps)-1].Obstacle
			switch {
			case end.open == Primary:
			case obstacle == IsQuarantined && s.disk.Quarantined:
			case obstacle == IsExcluded && s.want.Excluded && (s.want.Role != None || m == Member):
			default:
				t.Errorf("%+v, %s: %v", s, m, steps)
			}
		}
	}
}

func TestALogNeverOutlivesItsRole(t *testing.T) {
	for s := range allStates() {
		for _, m := range answers {
			if s.disk.Log && Plan(s.want, s.disk, s.open, m).Action == OpenSecondary {
				t.Errorf("%+v, %s: opened as a secondary with a log", s, m)
			}
			end, steps := settle(t, s, m)
			left := s.want.Database == Running && m == Removed && (s.want.Role != Primary || s.want.Excluded)
			if end.disk.Log && (end.open == Secondary || left || s.want.Database == Dropped) {
				t.Errorf("%+v, %s: the log stays after %v", s, m, steps)
			}
		}
	}
}

func TestStepsReachTheDesiredStateOrNameTheObstacle(t *testing.T) {
	for s := range allStates() {
		for _, m := range answers {
			end, steps := settle(t, s, m)
			var reached, justified bool
			switch {
			case s.want.Database == Dropped, s.want.Database == Running && s.want.Role == None:
				reached = end.open == None && !end.disk.Files && !end.disk.Log
			case s.want.Database != Running:
				reached = end.open == None && end.disk == s.disk
			default:
				reached = !s.want.Excluded && (end.open == s.want.Role || end.open == Preloading && s.want.Role == Primary)
			}
			switch steps[len(steps)-1].Obstacle {
			case "":
				justified = reached
			case IsQuarantined:
				justified = !reached && s.disk.Quarantined
			case IsExcluded:
				justified = !reached && s.want.Excluded
			case StillMember:
				justified = !reached && m == Member
			case NoLeader:
				justified = !reached && m == Unknown
			}
			if !justified {
				t.Errorf("%+v, %s: ends as %+v after %v", s, m, end, steps)
			}
		}
	}
}

func TestAnExcludedReplicaRunsOnlyToHandOver(t *testing.T) {
	for s := range allStates() {
		for _, m := range answers {
			end, steps := settle(t, s, m)
			if s.want.Excluded && end.open != None && (end.open != Primary || s.want.Role != None || m == Removed) {
				t.Errorf("%+v, %s: open after %v", s, m, steps)
			}
		}
	}
}

// TestPlan plays testdata/plan; -rewrite accepts new output.
func TestPlan(t *testing.T) {
	datadriven.RunTest(t, "testdata/plan", func(t *testing.T, td *datadriven.TestData) string {
		text := func(key string) string { arg, _ := td.Arg(key); return strings.Join(arg.Vals, "") }
		s := state{
			Desired{Database(td.Cmd), Role(text("want")), td.HasArg("excluded")},
			Disk{td.HasArg("files"), td.HasArg("log"), td.HasArg("quarantined")},
			Role(text("open")),
		}
		var out strings.Builder
		for _, m := range answers {
			_, steps := settle(t, s, m)
			var words []string
			for _, step := range steps {
				words = append(words, cmp.Or(string(step.Obstacle), string(step.Action)))
			}
			fmt.Fprintf(&out, "%-8s %s\n", m+":", strings.Join(words, ", "))
		}
		return out.String()
	})
}
