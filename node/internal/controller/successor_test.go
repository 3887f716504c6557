package controller

import (
	"strings"
	"testing"
	"time"

	"graticule/catalog"
)

func TestAServerThatCameBackEmptyIsLostAtOnce(t *testing.T) {
	db := &catalog.Database{ID: "d", Name: "d", Voters: []string{"old", "other"}}
	state := &catalog.State{Databases: map[string]*catalog.Database{"d": db}, Servers: map[string]*catalog.Server{
		"old": {ID: "old", Name: "db1"}, "new": {ID: "new", Name: "db1", State: "Free"}, "other": {ID: "other", Name: "db2"},
	}}
	look := func(d *detector, down ...string) map[string]catalog.Liveness {
		d.observe(down, time.Second, time.Hour)
		d.observeSuccessors(state, down)
		return d.liveness(time.Hour)
	}
	var d detector
	if got := look(&d, "old", "new"); got["old"] != catalog.Down {
		t.Errorf("while both are down: %v", got)
	}
	if got := look(&d, "old"); got["old"] != catalog.Lost || got["new"] != catalog.Stable {
		t.Errorf("with the new one up: %v", got)
	}
	var beside detector
	for range sideBySide/time.Second + 1 {
		look(&beside)
	}
	if got := look(&beside, "old"); got["old"] != catalog.Down {
		t.Errorf("after both have run side by side: %v", got)
	}
	state.Events = emptyFolderEvents(state, d.successorOf, 1)
	if len(state.Events) != 1 || !strings.Contains(state.Events[0].Message, "ENABLE SERVER 'new'") ||
		len(emptyFolderEvents(state, d.successorOf, 2)) > 0 {
		t.Errorf("it is to be reported once: %+v", state.Events)
	}
	db.Readers = []string{"new"}
	if got := look(&d, "old"); got["old"] != catalog.Lost {
		t.Errorf("after the first repair: %v", got)
	}
	if got := look(new(detector), "old"); got["old"] != catalog.Down {
		t.Errorf("beside a namesake that had replicas already: %v", got)
	}
	if got := d.liveness(-1); got["old"] != catalog.Down {
		t.Errorf("with self-healing off: %v", got)
	}
}
