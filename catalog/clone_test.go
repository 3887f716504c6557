package catalog

import (
	"testing"
	"time"

	"graticule/internal/testing/golden"
)

func TestACloneTakesItsIDOnce(t *testing.T) {
	s := newState()
	s.Cluster = "8d8ac610-566d-4ef0-9c22-186b2a5ed793"
	command, want := Command{Clone: "staging"}, s.ClusterAs("staging")
	if want == s.Cluster || want == s.ClusterAs("drill") {
		t.Fatalf("the id %s is not new", want)
	}
	for range 2 {
		var err error
		if s, err = s.After(command, time.Time{}); err != nil || s.Cluster != want || s.ClusterAs("staging") != want {
			t.Fatalf("id %s, want %s: %v", s.Cluster, want, err)
		}
	}
	golden.Check(t, "clone.golden",
		golden.Bytes{Name: "command", Data: command.Encode()}, golden.Bytes{Name: "id", Data: []byte(want)})
}
