package sim

import (
	"slices"
	"strings"
	"testing"
)

func TestASeedGivesOneScheduleWhichSurvivesItsText(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(2000) {
		s := draw(seed)
		text := s.String()
		if again, err := parse(text); err != nil || again.String() != text || draw(seed).String() != text {
			t.Fatalf("%s\nbecomes\n%s\n%v", text, again, err)
		}
		for _, l := range s.steps {
			drawn[l.name] = true
		}
	}
	for name := range steps {
		if !drawn[name] {
			t.Errorf("the step %s is never drawn", name)
		}
	}
}

func TestMistakesInAScheduleAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"crash":                     `no line begins with "world"`,
		"world\n\nexplode":          `line 3: unknown step "explode"`,
		"world features=magic":      `unknown feature "magic"`,
		"world\ncrash how=gently":   "how=gently: expected one of",
		"world\ncrash machine=one":  `unknown argument "machine"`,
		"world\npromote":            "the step promote needs the feature standby",
		"world features=standby":    "the feature standby needs the feature archive",
		"world\nworld":              "line 2: a schedule has only one world",
		"world seed=abc":            "seed=abc: expected a number",
		"world servers 3":           `"servers": expected NAME=VALUE`,
		"world servers=3 servers=5": "each name once",
		"world\ncrash for=-2s":      "for=-2s: expected one of",
	} {
		if _, err := parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestShrinkingKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	s, err := parse("world servers=5 latency=75ms features=archive,encryption,triggers\n" +
		"loss\nbucket-outage\nidle\ncrash\npartition\nloss")
	if err != nil {
		t.Fatal(err)
	}
	has := func(s schedule, name string) bool {
		return slices.ContainsFunc(s.steps, func(l line) bool { return l.name == name })
	}
	small := shrink(s, func(s schedule) bool { return has(s, "bucket-outage") && has(s, "crash") && s.world["servers"] == "5" })
	if len(small.steps) != 2 || small.world["features"] != "archive" || small.world["latency"] != "10ms" {
		t.Errorf("shrunk to\n%s", small)
	}
}

func TestShrinkingDropsAStepThatOnlyTheLargerWorldNeeds(t *testing.T) {
	s, err := parse("world servers=5 features=archive\ncrash\nbucket-outage")
	if err != nil {
		t.Fatal(err)
	}
	small := shrink(s, func(s schedule) bool {
		text := s.String()
		return strings.Contains(text, "crash") && (s.world["servers"] == "3" || strings.Contains(text, "bucket-outage"))
	})
	if len(small.steps) != 1 || small.world["features"] != "" {
		t.Errorf("shrunk to\n%s", small)
	}
}

func TestTheCheckerOfSerializability(t *testing.T) {
	write := func(id int64, key int, from, to int64, outcome outcome, saw map[int][]int64) *operation {
		return &operation{id: id, key: key, called: from, returned: to, outcome: outcome, saw: saw, db: &database{site: &site{}}}
	}
	read := func(from, to int64, first, second []int64) *operation {
		return write(0, 0, from, to, acknowledged, map[int][]int64{0: first, 1: second})
	}
	for name, c := range map[string]struct {
		history []*operation
		ok      bool
	}{
		"concurrent read":  {[]*operation{write(1, 0, 11, 14, acknowledged, nil), read(12, 13, nil, nil)}, true},
		"stale read":       {[]*operation{write(1, 0, 11, 12, acknowledged, nil), read(13, 14, nil, nil)}, false},
		"late unknown":     {[]*operation{write(1, 0, 11, 12, unknown, nil), read(13, 14, nil, nil), read(15, 16, []int64{1}, nil)}, true},
		"unknown is gone":  {[]*operation{write(1, 0, 11, 12, unknown, nil), read(13, 14, []int64{1}, nil), read(15, 16, nil, nil)}, false},
		"earlier period":   {[]*operation{write(1, 0, 1, 2, acknowledged, nil), read(13, 14, []int64{1}, nil)}, true},
		"read from future": {[]*operation{read(11, 12, []int64{1}, nil), write(1, 0, 13, 14, acknowledged, nil)}, false},
		"write skew": {[]*operation{
			write(1, 0, 11, 14, acknowledged, map[int][]int64{1: nil}), write(2, 1, 12, 13, acknowledged, map[int][]int64{0: nil}),
		}, false},
		"lost update": {[]*operation{
			write(1, 0, 11, 14, acknowledged, map[int][]int64{0: nil}), write(2, 0, 12, 13, acknowledged, map[int][]int64{0: nil}),
		}, false},
	} {
		if err := checkSerializable(c.history, period{10, never}); (err == nil) != c.ok {
			t.Errorf("%s: %v", name, err)
		}
	}
}
