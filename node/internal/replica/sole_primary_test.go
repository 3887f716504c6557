package replica

import (
	"strings"
	"testing"
)

func TestSolePrimaryAsksItsSecondaries(t *testing.T) {
	for name, c := range map[string]struct {
		restored bool
		applied  map[string]uint64
		reason   string
		final    bool
	}{
		"none is ahead":             {false, map[string]uint64{"a": 10, "b": 3}, "", true},
		"restored without a loss":   {true, map[string]uint64{"a": 10, "b": 3}, "", true},
		"one is down":               {false, map[string]uint64{"a": 10}, "", false},
		"restored, and one is down": {true, map[string]uint64{"a": 10}, "on b, which may have more", false},
		"one is ahead":              {false, map[string]uint64{"b": 11}, "on b with 11", true},
		"an unlisted one is ahead":  {false, map[string]uint64{"a": 11, "b": 3, "c": 12}, "on c with 12", true},
	} {
		reason, final := solePrimary{10, c.restored, []string{"a", "b"}, c.applied}.objection()
		if !strings.Contains(reason, c.reason) || (reason == "") != (c.reason == "") || final != c.final {
			t.Errorf("%s: got %q, %v", name, reason, final)
		}
	}
}
