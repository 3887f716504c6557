package consensus

import (
	"slices"
	"testing"
	"time"

	"graticule/replication"
)

func TestReplayAppliesTheRestOfTheLog(t *testing.T) {
	c := newCluster(t, "a")
	_, g := c.leader()
	first, last := c.propose(g, "one"), c.propose(g, "two")
	term, group := g.Term(), g.cfg.Group
	c.stop("a")

	state, err := c.logs["a"].State(group)
	if err != nil || state.Last.Term != term || state.Last.Index != last || !slices.Equal(state.Voters, []string{"a"}) {
		t.Errorf("the log is %+v (%v)", state, err)
	}
	all := c.data["a"].list()
	for name, from := range map[string]struct {
		at   replication.Position
		want []string
	}{
		"an empty state":      {replication.Position{}, all},
		"one that is behind":  {replication.Position{Term: term, Index: first}, all[1:]},
		"one of a later term": {replication.Position{Term: term + 1, Index: first}, nil},
	} {
		machine := &journal{at: from.at}
		if err := c.logs["a"].Replay(t.Context(), group, machine); err != nil || !slices.Equal(machine.list(), from.want) {
			t.Errorf("%s gets %v (%v), want %v", name, machine.list(), err, from.want)
		}
	}
}

func TestAnUncommittedRemovalIsNotReported(t *testing.T) {
	c := newCluster(t, "a", "b", "c")
	leader, g := c.leader()
	if members, err := g.CommittedMembers(t.Context()); err != nil || len(members) != 3 {
		t.Fatalf("the members are %v (%v)", members, err)
	}
	others := slices.DeleteFunc([]string{"a", "b", "c"}, func(id string) bool { return id == leader })
	c.stop(others[0])
	removed := make(chan error, 1)
	go func() { removed <- g.RemoveMember(others[1]) }()
	for tick := time.Tick(time.Millisecond); len(removed) == 0; <-tick {
		if members, _ := g.CommittedMembers(t.Context()); len(members) == 2 {
			t.Fatalf("the members are said to be %v", members)
		}
	}
	if <-removed == nil {
		t.Error("the removal was committed without a quorum")
	}
}
