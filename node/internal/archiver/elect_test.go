package archiver

import (
	"slices"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/replication/archive"
)

func TestSecondariesInAllowedRegionsRankFirst(t *testing.T) {
	state := &catalog.State{Servers: map[string]*catalog.Server{
		"a": {Region: "eu"}, "b": {Region: "eu"}, "c": {Region: "us"}, "d": {Region: "eu"},
	}}
	d := &catalog.Database{Voters: []string{"b", "a"}, Readers: []string{"d", "c"}, Policy: catalog.Policy{AllowedRegions: []string{"eu"}}}
	if got := ranking(state, d); !slices.Equal(got, []string{"d", "a", "b"}) {
		t.Errorf("ranking %v", got)
	}
}

func TestWhoUploads(t *testing.T) {
	type heard = map[string]time.Duration
	for name, c := range map[string]struct {
		view
		want bool
	}{
		"the first, at once":          {view{self: "a", current: true, silence: heard{"b": 0}}, true},
		"not one that lags":           {view{self: "a"}, false},
		"not one outside the ranking": {view{self: "x", current: true, age: time.Hour}, false},
		"the second waits":            {view{self: "b", current: true, age: time.Second}, false},
		"the second hears the first":  {view{self: "b", current: true, age: time.Hour, silence: heard{"a": time.Second}}, false},
		"the second takes over":       {view{self: "b", current: true, age: time.Hour, silence: heard{"a": takeOverAfter, "c": 0}}, true},
		"the third waits longer":      {view{self: "c", current: true, age: time.Hour, silence: heard{"a": takeOverAfter}}, false},
		"the second hands back":       {view{self: "b", current: true, running: true, silence: heard{"a": 0}}, false},
		"but not the first base":      {view{self: "b", current: true, running: true, founding: true, silence: heard{"a": 0}}, true},
	} {
		if c.ranking = []string{"a", "b", "c"}; c.uploads() != c.want {
			t.Errorf("%s: uploads is %v", name, !c.want)
		}
	}
}

func TestLagIsTheWaitOfTheOldestCommit(t *testing.T) {
	b, start := newBoard("uri"), time.Now()
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	b.post(Report{URI: "uri", Server: "a", Started: true, Archived: 5}, at(0))
	b.observe(5, at(0))
	b.observe(6, at(100))
	b.observe(9, at(101))
	b.post(Report{URI: "other", Server: "a", Archived: 99}, at(102))
	b.post(Report{URI: "uri", Server: "b", Error: "refused"}, at(103))
	if s := b.status(at(103)); s.Lag != 3*time.Second || s.Archived != 5 || s.Error != "refused" || !s.Started {
		t.Errorf("%+v", s)
	}
	b.post(Report{URI: "uri", Server: "a", Started: true, Archived: 9}, at(104))
	b.post(Report{URI: "uri", Server: "b", Error: "refused"}, at(104))
	if s := b.status(at(104)); s.Lag != 0 || s.Error != "" {
		t.Errorf("%+v", s)
	}
}

func TestAFailureStandsUntilAnUploaderSucceeds(t *testing.T) {
	for _, started := range []bool{false, true} {
		b, now := newBoard("uri"), time.Now()
		b.post(Report{URI: "uri", Server: "a", Started: started, Error: "refused"}, now)
		for range 2 {
			now = now.Add(2 * takeOverAfter)
			b.post(Report{URI: "uri", Server: "b"}, now)
			if s := b.status(now); s.Error != "refused" || b.silence(now)["b"] != 0 {
				t.Errorf("while the next one tries: %+v", s)
			}
		}
		b.post(Report{URI: "uri", Server: "b", Started: true}, now)
		if s := b.status(now); s.Error != "" {
			t.Errorf("after its success: %+v", s)
		}
	}
}

func TestOnlyCommitsMakeABaseDue(t *testing.T) {
	now := time.Now()
	old, large := archive.Base{Taken: now.Add(-48 * time.Hour)}, archive.Base{Taken: now, Size: 4 * baseLogMin}
	week := catalog.DefaultRetention
	if baseDue(old, 0, week, now) || !baseDue(old, 1, week, now) || baseDue(large, 2*baseLogMin, week, now) || !baseDue(large, large.Size, week, now) {
		t.Error("wrong")
	}
}
