package readiness

import (
	"context"
	"strings"
	"testing"

	"graticule/catalog"
)

func TestVotesAfterALostFolder(t *testing.T) {
	for _, c := range []struct {
		name, placed, voting, system string
		want                         bool
	}{
		{"nothing was replaced yet", "a b old", "", "a b old", false},
		{"the replica is not open yet", "a b new", "", "a b new", false},
		{"it is a learner", "a b new", "a b old", "a b new", false},
		{"the old vote still counts", "a b new", "a b old new", "a b new", false},
		{"system is not repaired", "a b new", "a b new", "a b old new", false},
		{"nobody tells of system", "a b new", "a b new", "", false},
		{"all is repaired", "a b new", "a b new", "a b new", true},
		{"the only primary was lost, which waiting does not repair", "old", "", "a b new", true},
		{"it had no vote", "a b", "", "a b", true},
	} {
		state := &catalog.State{
			Servers: map[string]*catalog.Server{
				"a": {Name: "a", Cluster: "a:1"}, "b": {Name: "b", Cluster: "b:1"},
				"old": {Name: "c", Cluster: "c:1"}, "new": {Name: "c", Cluster: "c:1"},
			},
			Databases: map[string]*catalog.Database{"orders": {Voters: strings.Fields(c.placed)}},
		}
		view := View{Self: "new", State: state, Voters: func(string) []string { return strings.Fields(c.voting) }}
		votes := Votes{
			View:         func() View { return view },
			SystemVoters: func(context.Context) []string { return strings.Fields(c.system) },
		}
		if got := votes.Restored(t.Context()); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
		view.Self = "a"
		if other := (Votes{View: votes.View}); !other.Restored(t.Context()) {
			t.Errorf("%s: a server that kept its folder waits", c.name)
		}
	}
}
