package archiver

import (
	"testing"

	"graticule/catalog"
)

func TestEndings(t *testing.T) {
	state := func(cluster string, d *catalog.Database) *catalog.State {
		s := &catalog.State{Cluster: cluster, Databases: map[string]*catalog.Database{}}
		if d != nil {
			s.Databases[d.Name] = d
		}
		return s
	}
	orders := func(id, uri string) *catalog.Database {
		return &catalog.Database{ID: id, Name: "orders", Archive: catalog.Archive{URI: uri}}
	}
	standby := orders("1", "a")
	standby.Standby.PullURI = "source"
	for _, c := range []struct {
		before, after *catalog.State
		want          string
	}{
		{state("c", orders("1", "a")), state("c", orders("1", "a")), ""},
		{state("c", orders("1", "")), state("c", nil), ""},
		{state("c", standby), state("c", nil), ""},
		{state("c", orders("1", "a")), state("clone", nil), ""},
		{state("c", orders("1", "a")), state("c", nil), "a: it was dropped"},
		{state("c", orders("1", "a")), state("c", orders("2", "a")), "a: it was replaced or recreated"},
		{state("c", orders("1", "a")), state("c", orders("1", "b")), "a: it has another archiveURI"},
		{&catalog.State{SystemArchive: catalog.Archive{URI: "s"}}, &catalog.State{}, "s: its archiveURI was removed"},
	} {
		got := ""
		for _, e := range endings(c.before, c.after) {
			got += e.uri + ": " + e.reason
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
