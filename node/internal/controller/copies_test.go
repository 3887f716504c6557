package controller

import (
	"slices"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
)

func TestCopiesThatMakeNoProgressAreGivenUp(t *testing.T) {
	const grace = 5 * time.Second
	copying := func(bytes int64, percent int) replica.Status {
		return replica.Status{Status: "store copying", Copying: replication.CopyProgress{Active: true, Bytes: bytes, Percent: percent}}
	}
	for name, c := range map[string]struct {
		status            func(second int64) replica.Status
		full, quarantined bool
		leaderless        bool
		want              time.Duration // when it is given up; 0 for never
	}{
		"a slow copy":              {status: func(s int64) replica.Status { return copying(s/20, 1) }},
		"a stuck one":              {status: func(int64) replica.Status { return copying(7, 1) }, want: stallMin},
		"one that starts over":     {status: func(s int64) replica.Status { return copying(s%3, 1) }, want: stallMin + 2*time.Second},
		"one that is installed":    {status: func(int64) replica.Status { return copying(7, 100) }, want: installFactor * stallMin},
		"a server that is stuck":   {want: stallMin},
		"a full one":               {full: true, want: grace},
		"a quarantined newcomer":   {quarantined: true, want: grace},
		"a group without a leader": {leaderless: true},
	} {
		state := &catalog.State{Databases: map[string]*catalog.Database{"db": {ID: "db", Voters: []string{"old", "new"}}}}
		var tracker copyTracker
		var got time.Duration
		for second := int64(0); second < 1000 && got == 0; second++ {
			answers := statuses{"old": {"db": {Status: "online", Leader: !c.leaderless, Term: 1, Voters: []string{"old"}}}, "new": {}}
			var full []string
			switch {
			case c.status != nil:
				answers["new"]["db"] = c.status(second)
			case c.full:
				full = []string{"new"}
			case c.quarantined:
				answers["new"][local.SystemGroup] = replica.Status{Unopened: map[string]string{"db": "broken"}}
			}
			if !tracker.follow(state, nil) {
				t.Fatalf("%s is not followed", name)
			}
			group := tracker.observe(answers, nil, full, grace, time.Unix(second, 0)).Groups["db"]
			if slices.Contains(group.Stalled, "new") {
				if got = time.Duration(second) * time.Second; len(group.Loading) > 0 || group.Unfit["new"] == "" {
					t.Errorf("%s keeps its slot or has no reason: %+v", name, group)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s is given up after %v, want %v", name, got, c.want)
		}
	}
}

func TestASettledClusterIsNotPolled(t *testing.T) {
	state := &catalog.State{Databases: map[string]*catalog.Database{
		"db": {ID: "db", Voters: []string{"a"}, Readers: []string{"b"}},
	}}
	var tracker copyTracker
	tracker.follow(state, nil)
	tracker.observe(statuses{
		"a": {"db": {Status: "online", Leader: true, Term: 1, Voters: []string{"a"}}},
		"b": {"db": {Status: "online", Applied: 1}},
	}, nil, nil, time.Second, time.Unix(0, 0))
	if tracker.follow(state, nil) {
		t.Errorf("it still follows %v", tracker.pending)
	}
}
