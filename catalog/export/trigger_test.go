package export

import (
	"reflect"
	"strings"
	"testing"

	"graticule/catalog"
	"graticule/internal/testing/golden"
)

func TestTriggersAreRestored(t *testing.T) {
	trigger := func(name, statement string) catalog.Trigger {
		return catalog.Trigger{Name: name, Statement: statement, Phase: "before", Selector: []byte{0xc0}, Params: []byte{0xa0}}
	}
	s := example()
	s.Databases["orders"].Triggers = []catalog.Trigger{trigger("b", "RETURN 1")}
	s.Databases["orders"].Capture = catalog.Capture{Mode: "DIFF", Version: 3}
	pinned := golden.Check(t, "trigger.golden", golden.Bytes{Name: "system", Data: encode(t, s)})[0].Data
	if e, err := Decode(pinned); err != nil || e.Version != versionLevel3 || e.Databases[0].Capture != "DIFF" {
		t.Errorf("decoded %+v (%v)", e, err)
	}

	databases := example().Databases
	databases["orders"].Triggers = []catalog.Trigger{trigger("a", "RETURN 2"), trigger("b", "RETURN 3")}
	got, skipped, err := restore(pinned, databases)
	want := []catalog.Trigger{trigger("a", "RETURN 2"), trigger("b", "RETURN 1")}
	if err != nil || len(skipped) > 0 || !reflect.DeepEqual(got.Databases["orders"].Triggers, want) {
		t.Errorf("restored %+v, skipped %v (%v)", got.Databases["orders"], skipped, err)
	}
	databases["orders"].Triggers = []catalog.Trigger{trigger("a", strings.Repeat(" ", catalog.TriggerBytesMax-5))}
	for why, databases := range map[string]map[string]*catalog.Database{"they do not fit": databases, "the database does not": nil} {
		if _, skipped, err := restore(pinned, databases); !strings.Contains(strings.Join(skipped, "\n"), "triggers of orders: "+why) {
			t.Errorf("skipped %v (%v), want %s", skipped, err, why)
		}
	}
	for _, edit := range [][2]string{{`"before"`, `"later"`}, {`"params":"oA=="`, `"params":""`}, {`"RETURN 1"`, `""`}} {
		if _, err := Decode([]byte(strings.Replace(string(pinned), edit[0], edit[1], 1))); err == nil {
			t.Errorf("%s is accepted", edit[1])
		}
	}
}

func TestTheLanguageOfATriggerNeedsVersion3(t *testing.T) {
	s := example()
	s.Databases["orders"].Triggers = []catalog.Trigger{
		{Name: "t", Statement: "RETURN 1", Phase: "before", Language: 25, Selector: []byte{0xc0}, Params: []byte{0xa0}},
	}
	data := encode(t, s)
	if e, err := Decode(data); err != nil || e.Version != versionLevel4 || e.Databases[0].Triggers[0].Language != 25 {
		t.Errorf("decoded %+v (%v)", e, err)
	}
	if _, err := Decode([]byte(strings.Replace(string(data), `"before","language":25`, `"before","language":7`, 1))); err == nil {
		t.Error("Cypher 7 is accepted")
	}
}
