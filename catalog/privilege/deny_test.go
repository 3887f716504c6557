package privilege

import "testing"

func TestSchemaListingsFollowDenyShow(t *testing.T) {
	for action, want := range map[string]bool{"show_index": false, "constraint": false, "drop_index": true} {
		s := NewSet(OfBuiltIn(Public), []Privilege{{Deny: true, Action: action, Graph: "shop", Segment: "database"}})
		if s.Executes("PROCEDURE", "apoc.schema.nodes") != want || !s.Executes("PROCEDURE", "db.labels") {
			t.Errorf("DENY %s: apoc.schema.nodes should be allowed: %v, and db.labels always", action, want)
		}
	}
}
