package system

import (
	"encoding/json"
	"testing"

	"graticule/internal/history"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestOnlyItsOwnLogContinuesACatalog(t *testing.T) {
	entry := func(index, term uint64, data string) replication.Entry {
		return replication.Entry{Index: index, Term: term, Data: []byte(data)}
	}
	end := catalogEnd{history.At(5, 2, history.DigestOf([]byte("a"))), 6}
	for name, c := range map[string]struct {
		log  []replication.Entry
		want bool
	}{
		"the same log":               {[]replication.Entry{entry(5, 2, "a"), entry(6, 3, "")}, true},
		"it has gone on":             {[]replication.Entry{entry(5, 2, "a"), entry(6, 3, ""), entry(7, 3, "b")}, true},
		"it is shorter":              {nil, false},
		"the term was won again":     {[]replication.Entry{entry(5, 2, "b"), entry(6, 3, "")}, false},
		"it has no command there":    {[]replication.Entry{entry(5, 3, ""), entry(6, 3, ""), entry(7, 3, "a")}, false},
		"a command would be skipped": {[]replication.Entry{entry(5, 2, "a"), entry(6, 2, "b")}, false},
	} {
		if got := end.continuedBy(c.log); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
	payload, err := json.Marshal(end)
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "continues-catalog.golden", golden.Bytes{Name: "payload", Data: payload})
}
