package lifecycle

import (
	"slices"
	"testing"
)

func subset(bits int) (ids []string) {
	for i, id := range []string{"a", "b", "c", "d", "e"} {
		if bits&(1<<i) != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// Every group of up to five servers that has a quorum keeps it on the way to any wanted voters, and gets there when
// the newcomers and a majority of the wanted ones answer. An archive that stays behind is waited for at most once.
func TestMembershipChangesKeepTheQuorum(t *testing.T) {
	for bits := range 1 << 16 {
		g := Group{Leader: "a", Voters: subset(bits | 1), Wanted: subset(bits >> 5), Answering: subset(bits>>10 | 1)}
		if g.CaughtUp = g.Answering; !Quorate(g.Voters, g.Answering) {
			continue
		}
		g.Unarchived = bits>>15 == 1
		start, c, waits := g, NextChange(g), 0
		for steps := 0; c.Verb != Nothing && c.Verb != Blocked; steps, c = steps+1, NextChange(g) {
			switch c.Verb {
			case AddLearner:
				g.Learners = append(g.Learners, c.Server)
			case AddVoter:
				g.Voters, g.Learners = append(slices.Clone(g.Voters), c.Server), without(g.Learners, c.Server)
			case Remove:
				g.Voters, g.Learners = without(g.Voters, c.Server), without(g.Learners, c.Server)
			case HandOver:
				g.Leader, g.Unarchived = c.Server, start.Unarchived
			case Archive:
				g.Unarchived, waits = false, waits+1
			}
			leads := slices.Contains(g.Voters, g.Leader) && slices.Contains(g.Answering, g.Leader)
			if !leads || !Quorate(g.Voters, g.Answering) || steps > 20 || waits > 1 {
				t.Fatalf("%+v becomes %+v by %v", start, g, c)
			}
		}
		arrived := len(without(without(g.Wanted, start.Voters...), g.Answering...)) == 0
		if possible := arrived && Quorate(g.Wanted, g.Answering); possible && !g.Settled() {
			t.Fatalf("%+v ends as %+v", start, g)
		} else if arrived && !g.Settled() && c.Verb != Blocked {
			t.Fatalf("%+v ends as %+v without a reason", start, g)
		}
	}
}

func TestMembersThatAreAwayLeaveFirst(t *testing.T) {
	g := Group{Leader: "a", Voters: subset(31), Wanted: []string{"a"}, Answering: []string{"a", "b", "d"}}
	if got := NextChange(g); got != (Change{Remove, "c"}) {
		t.Errorf("the first change is %v", got)
	}
}

func TestLearnersWaitOrLeave(t *testing.T) {
	g := Group{Leader: "a", Voters: []string{"a"}, Learners: []string{"b"}, Wanted: []string{"c"}, Preloading: []string{"c"}}
	if got := NextChange(g); got != (Change{Remove, "b"}) {
		t.Errorf("with an abandoned learner: %v", got)
	}
	if g.Learners = nil; NextChange(g) != (Change{}) {
		t.Errorf("while the newcomer preloads: %v", NextChange(g))
	}
}

func TestAPrimaryStaysForTheArchiveIfItAnswers(t *testing.T) {
	g := Group{Leader: "b", Voters: subset(7), Wanted: []string{"b"}, Answering: []string{"a", "b"}, Unarchived: true}
	if got := NextChange(g); got != (Change{Remove, "c"}) {
		t.Errorf("with one that is away: %v", got)
	}
	if g.Voters = subset(3); NextChange(g) != (Change{Archive, "a"}) {
		t.Errorf("with one that answers: %v", NextChange(g))
	}
}

func TestALeaderThatLeavesLetsItsSuccessorWaitForTheArchive(t *testing.T) {
	g := Group{Leader: "b", Voters: subset(7), Wanted: []string{"c"}, Answering: subset(7), Unarchived: true}
	if got := NextChange(g); got != (Change{HandOver, "c"}) {
		t.Errorf("the leader that leaves: %v", got)
	}
	if g.Leader = "c"; NextChange(g) != (Change{Archive, "a"}) {
		t.Errorf("its successor: %v", NextChange(g))
	}
}
