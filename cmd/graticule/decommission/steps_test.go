package decommission

import (
	"fmt"
	"strings"
	"testing"

	"graticule/cmd/graticule/internal/httpclient"
)

func texts(steps []step) string {
	var all []string
	for _, s := range steps {
		all = append(all, s.text)
	}
	return strings.Join(all, "; ")
}

func TestServersAreDroppedOnlyWhenAllAreEmpty(t *testing.T) {
	for states, want := range map[string]string{
		"Enabled Cordoned":         "deallocating s0, s1",
		"Deallocated Enabled":      "deallocating s1",
		"Deallocated Deallocating": "",
		"Deallocated Free":         "dropping s0; dropping s1",
	} {
		var servers []httpclient.Row
		for i, state := range strings.Fields(states) {
			servers = append(servers, httpclient.Row{"name": fmt.Sprint("s", i), "state": state})
		}
		if got := texts(advance(servers)); got != want {
			t.Errorf("%s: %q", states, got)
		}
	}
}

func TestOnlyTopologiesAboveTheLimitsAreLowered(t *testing.T) {
	database := func(name string, primaries, secondaries float64) httpclient.Row {
		return httpclient.Row{"name": name, "requestedPrimariesCount": primaries, "requestedSecondariesCount": secondaries}
	}
	databases := []httpclient.Row{database("system", 5, 2), database("small", 1, 0), database("wide", 1, 2), database("all", 5, 1)}
	if got := texts(shrink(databases, 3, 1)); got != "lowering wide to 1 primaries 1 secondaries; lowering all to 3 primaries 1 secondaries" {
		t.Error(got)
	}
	if got := texts(shrink(databases, -1, -1)); got != "" {
		t.Error(got)
	}
}

func TestAnAmbiguousNameIsRefused(t *testing.T) {
	servers := []httpclient.Row{{"name": "a", "serverId": "1"}, {"name": "a", "serverId": "2"}}
	if _, err := leaving(servers, []string{"a"}); err == nil {
		t.Error("the name stands for both")
	}
	if found, err := leaving(servers, []string{"2", "2", "gone"}); len(found) != 1 || err != nil {
		t.Errorf("found %v (%v)", found, err)
	}
}
