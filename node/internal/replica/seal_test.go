package replica

import (
	"testing"

	"graticule/catalog"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestGoldenAwaitSeal(t *testing.T) {
	request := awaitSealRequest(&catalog.Database{ID: "d1", Seal: 301})
	golden.CheckJSON(t, "await-seal.golden", map[string]any{"request": &request})
}

func TestAStopCountsTheVotersOfTheGroup(t *testing.T) {
	in := func(voters ...string) Holding {
		return Holding{Log: true, Voters: voters, Configured: replication.Position{Term: 1, Index: 1}}
	}
	for name, c := range map[string]struct {
		all  Holdings
		want bool
	}{
		"two of three":              {Holdings{"b": in("a", "b", "c"), "c": in("a", "b", "c")}, true},
		"one of two":                {Holdings{"b": in("a", "b"), "c": {}}, true},
		"learners of a sole voter":  {Holdings{"b": in("a"), "c": in("a")}, false},
		"empty logs, one is silent": {Holdings{"b": {Log: true}, "c": {}}, false},
		"never bootstrapped":        {Holdings{"a": {}, "b": {}, "c": {}}, true},
	} {
		if got := c.all.stoppedBy([]string{"b", "c"}, 3); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
