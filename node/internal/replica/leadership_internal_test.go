package replica

import (
	"testing"

	"graticule/region"
)

// Three primaries 40, 80 and 120 ms from each other, and a secondary 5 ms from c.
func TestTheBestLeaderIsNearTheWriters(t *testing.T) {
	servers := []region.Member{{ID: "a", Region: "A"}, {ID: "b", Region: "B"}, {ID: "c", Region: "C"}, {ID: "d", Region: "D"}}
	known := ways{"a": {"b": 40, "c": 80, "d": 85}, "b": {"a": 40, "c": 120, "d": 125}, "c": {"a": 80, "b": 120, "d": 5}}
	for _, c := range []struct {
		self string
		from map[string]int
		want string
	}{
		{"a", map[string]int{"A": 100}, ""},
		{"b", map[string]int{"A": 100}, "a"},
		{"c", map[string]int{"B": 100}, "b"},
		{"a", map[string]int{"C": 100}, "c"},
		{"b", map[string]int{"D": 100}, "c"},
		{"a", map[string]int{"A": 50, "C": 50}, ""},          // 80 ms on average, there 120
		{"b", map[string]int{"A": 40, "B": 50, "C": 10}, ""}, // 68 ms, and a would have 68
		{"a", map[string]int{"elsewhere": 100}, ""},
	} {
		if got := bestLeader(c.self, []string{"a", "b", "c"}, servers, c.from, known); got != c.want {
			t.Errorf("%s leads, writes come from %v: %q is better, want %q", c.self, c.from, got, c.want)
		}
	}
	if got := bestLeader("b", []string{"c"}, servers[:0], map[string]int{"A": 100}, known); got != "" {
		t.Errorf("%s is better, and no voter is alive", got)
	}
	delete(known["c"], "b")
	if got := bestLeader("b", []string{"a", "b", "c"}, servers, map[string]int{"A": 100}, known); got != "" {
		t.Errorf("%s is better, at an unknown distance", got)
	}
}

// A leader goes where it has been wanted for long, not where it was wanted at times.
func TestLeadersDoNotFollowEveryWrite(t *testing.T) {
	var b better
	for n := range 3 * leaderLooks {
		if b.look([]string{"a", "b"}[n/(leaderLooks-1)%2]) {
			t.Fatalf("it goes to %s after %d looks", b.server, n)
		}
	}
	for range 2 * leaderLooks {
		if b.look("") {
			t.Fatal("it goes nowhere")
		}
	}
	for n := 1; n <= leaderLooks; n++ {
		if b.look("c") != (n == leaderLooks) {
			t.Fatalf("look %d at c: %+v", n, b)
		}
	}
}

func TestFewWritesAreCountedOn(t *testing.T) {
	var w writers
	for range leaderWrites - 1 {
		w.Count("a")
	}
	if got := w.take(); got != nil {
		t.Errorf("%v is enough", got)
	}
	w.Count("b")
	if got := w.take(); got["a"] != leaderWrites-1 || got["b"] != 1 || w.take() != nil {
		t.Errorf("counted %v", got)
	}
}
