package catalog

import (
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestEndings(t *testing.T) {
	state := func(cluster string, d *Database) *State {
		s := &State{Cluster: cluster, Databases: map[string]*Database{}}
		if d != nil {
			s.Databases[d.Name] = d
		}
		return s
	}
	orders := func(id, uri string) *Database {
		return &Database{ID: id, Name: "orders", Archive: Archive{URI: uri}}
	}
	standby := orders("1", "a")
	standby.Standby.PullURI = "source"
	for _, c := range []struct {
		before, after *State
		want          string
	}{
		{state("c", orders("1", "a")), state("c", orders("1", "a")), ""},
		{state("c", orders("1", "")), state("c", nil), ""},
		{state("c", standby), state("c", nil), ""},
		{state("c", orders("1", "a")), state("clone", nil), ""},
		{state("c", orders("1", "a")), state("c", nil), "a: it was dropped"},
		{state("c", orders("1", "a")), state("c", orders("2", "a")), "a: it was replaced or recreated"},
		{state("c", orders("1", "a")), state("c", orders("1", "b")), "a: it has another archiveURI"},
		{&State{SystemArchive: Archive{URI: "s"}}, &State{}, "s: its archiveURI was removed"},
	} {
		got := ""
		for _, e := range c.after.EndingsSince(c.before, 0) {
			got += e.URI + ": " + e.Reason
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestEndingStaysUntilItIsWrittenOrTheDatabaseReturns(t *testing.T) {
	s := newState()
	s.Cluster, s.FormatLevel = "c", replication.Level4
	do := func(c Command, want int) {
		t.Helper()
		var err error
		if s, err = s.apply(c.Encode(), 7, 1); err != nil || len(s.Endings) != want {
			t.Fatalf("%+v: %v, endings %+v", c, err, s.Endings)
		}
	}
	at := func(uri string) *Database { return &Database{ID: "1", Name: "orders", Archive: Archive{URI: uri}} }
	do(Command{CreateDatabase: at("a")}, 0)
	do(Command{AlterDatabase: at("b")}, 1)
	do(Command{AlterDatabase: at("a")}, 1)
	do(Command{All: []Command{{DropDatabase: "orders"}}}, 2)
	ended := Command{Ended: &s.Endings[0]}
	golden.Check(t, "ending.golden", golden.Bytes{Name: "ended", Data: ended.Encode()})
	do(ended, 1)
	do(Command{Clone: "staging"}, 0)
}
