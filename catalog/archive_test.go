package catalog

import (
	"errors"
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestArchiveCommands(t *testing.T) {
	archive := Archive{URI: "s3://bucket/orders", Retention: time.Hour, Recipients: []string{"age1key"}, Begun: true}
	standby := Standby{PullURI: "s3://other/orders", Remote: "orders", History: "0123456789abcdef"}
	create := Command{CreateDatabase: &Database{ID: "d1", Name: "orders", Archive: archive, Standby: standby, Seal: 2}}
	set, remove := Command{SystemArchive: &archive}, Command{SystemArchive: &Archive{}}
	s := newState()
	s.FormatLevel = replication.Level2
	for i, c := range []Command{create, set, remove} {
		if err := s.Permits(c); !errors.Is(err, replication.ErrFormatLevel) {
			t.Errorf("command %d at level 2: %v", i, err)
		}
		next, err := s.apply(c.Encode(), 9, uint64(i+1))
		if err != nil || (next.SystemArchive.URI != "") != (i == 1) {
			t.Fatalf("command %d: %+v, %v", i, next.SystemArchive, err)
		}
		s = next
	}
	golden.Check(t, "archive.golden", golden.Bytes{Name: "create", Data: create.Encode()},
		golden.Bytes{Name: "system", Data: set.Encode()}, golden.Bytes{Name: "no-system", Data: remove.Encode()})
}

func TestSealFollowsAccess(t *testing.T) {
	var d Database
	for i, step := range []struct {
		readOnly     bool
		archive, src string
		want         uint64
	}{
		{false, "", "", 0}, {true, "a", "b", 0}, {true, "a", "", 1}, {true, "a", "", 1},
		{false, "a", "", 2}, {true, "a", "", 3}, {true, "", "", 3}, {false, "", "", 4}, {true, "", "", 5},
	} {
		d.ReadOnly, d.Archive.URI, d.Standby.PullURI = step.readOnly, step.archive, step.src
		if d.Reseal(); d.Seal != step.want {
			t.Errorf("step %d: seal %d, want %d", i, d.Seal, step.want)
		}
	}
}
