package admin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/replication/archive"
)

func TestKnownLoss(t *testing.T) {
	noon, atEnd := archive.Until{Time: time.Unix(43200, 0)}, &archive.Result{Txn: 8, AtEnd: true}
	for name, c := range map[string]struct {
		discard
		want string
	}{
		"no archive":                    {discard{committed: 9}, ""},
		"the archive is current":        {discard{committed: 9, archives: true, archived: 9}, ""},
		"the archive is behind":         {discard{committed: 9, archives: true, archived: 4}, "lacks transactions 5 to 9"},
		"no replica answers":            {discard{archives: true, archived: 4}, ""},
		"the restore meets its time":    {discard{committed: 99, restored: &archive.Result{Txn: 8}, until: noon}, ""},
		"its time is disputed":          {discard{committed: 99, restored: &archive.Result{Doubt: "x"}, until: noon}, "may end before"},
		"the restore meets its id":      {discard{committed: 99, restored: atEnd, until: archive.Until{Txn: 9}}, ""},
		"the archive ends before it":    {discard{committed: 99, restored: atEnd, until: noon}, "lacks transactions 9 to 99"},
		"later commits are after it":    {discard{committed: 99, restored: atEnd, until: noon, complete: true}, ""},
		"commits during a full restore": {discard{committed: 99, restored: atEnd, complete: true}, "has reached 99"},
		"the primaries are down":        {discard{unheard: true, restored: atEnd, until: noon}, "too few primaries answer"},
		"they are, and no time is set":  {discard{unheard: true, restored: atEnd}, ""},
		"a full restore":                {discard{committed: 8, restored: atEnd}, ""},
	} {
		if got := c.loss(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestInheritance(t *testing.T) {
	source := archive.Settings{
		Recipients: []string{"source"}, Retention: time.Hour, AllowedRegions: []string{"eu", "ch"}, Capture: "DIFF", Triggers: 2,
	}
	replaced := &catalog.Database{
		Archive: catalog.Archive{Recipients: []string{"own"}}, Policy: catalog.Policy{AllowedRegions: []string{"us"}},
		Triggers: []catalog.Trigger{{Name: "audit"}},
	}
	for _, c := range []struct {
		replaced *catalog.Database
		regions  []string
		want     string
	}{
		{nil, []string{"eu", "us"}, "[source] 1h0m0s [eu] DIFF, 0 triggers, 1 dropped"},
		{nil, []string{"us"}, "[source] 1h0m0s [] DIFF, 0 triggers, 2 dropped"},
		{replaced, []string{"eu", "us"}, "[own] 1h0m0s [us] DIFF, 1 triggers, 0 dropped"},
	} {
		h := inherit(source, c.replaced, c.regions)
		got := fmt.Sprintf("%v %v %v %s, %d triggers, %d dropped",
			h.Recipients, h.Retention, h.AllowedRegions, h.Capture, len(h.triggers), len(h.dropped))
		if got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
