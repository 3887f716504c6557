package admin

import (
	"strings"
	"testing"

	"graticule/catalog"
	"graticule/node/internal/replica"
	"graticule/replication"
)

func TestTheSeedIsTheMostAdvancedLog(t *testing.T) {
	state := &catalog.State{Servers: map[string]*catalog.Server{
		"a": {ID: "a", Name: "a", State: "Enabled", Mode: "SECONDARY"},
		"b": {ID: "b", Name: "b", State: "Enabled"},
	}}
	at := func(term, index uint64, problem string) replica.Holding {
		return replica.Holding{Last: replication.Position{Term: term, Index: index}, Problem: problem}
	}
	for name, c := range map[string]struct {
		all  replica.Holdings
		from []string
		want string // the server, or part of the error
	}{
		"the term counts first":      {all: replica.Holdings{"a": at(3, 10, ""), "b": at(2, 99, "")}, want: "a"},
		"then the index":             {all: replica.Holdings{"a": at(3, 11, ""), "b": at(3, 10, "")}, want: "a"},
		"then who may be a primary":  {all: replica.Holdings{"a": at(3, 10, ""), "b": at(3, 10, "")}, want: "b"},
		"a dropped server is none":   {all: replica.Holdings{"gone": at(3, 10, "")}, want: "no server answers"},
		"a broken copy is not lost":  {all: replica.Holdings{"a": at(3, 11, "broken"), "b": at(3, 10, "")}, want: "used: broken"},
		"unless the operator agrees": {replica.Holdings{"a": at(3, 11, "broken"), "b": at(3, 10, "")}, []string{"b"}, "b"},
	} {
		got, err := furthest(state, &catalog.Database{Name: "db"}, c.all, c.from)
		if refused := err != nil && len(c.want) > 1 && strings.Contains(err.Error(), c.want); got != c.want && !refused {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}
