package controller

import (
	"fmt"
	"testing"

	"graticule/catalog"
)

func TestSystemVotersGrowWithTheCluster(t *testing.T) {
	s := &catalog.State{Servers: map[string]*catalog.Server{"free": {State: "Free"}, "reader": {State: "Enabled", Mode: "SECONDARY"}}}
	for i, want := range []int{3, 3, 3, 3, 5, 5, 7, 7, 7} { // of 1, 2, … servers that may hold primaries
		s.Servers[fmt.Sprint(i)] = &catalog.Server{State: "Enabled", Mode: "NONE"}
		if got := systemVoters(s, 3); got != want {
			t.Errorf("%d of %d servers vote, want %d", got, i+1, want)
		}
	}
}
