package export

import (
	"reflect"
	"strings"
	"testing"

	"graticule/catalog"
	"graticule/internal/testing/golden"
)

func TestCompositesAreRestored(t *testing.T) {
	s := example()
	s.Default = "mall"
	s.Composites = map[string]catalog.Composite{"mall": {ID: "c1", Name: "mall", Language: 25, Created: 1, LastStart: 2}}
	s.Aliases["mall.eu"] = &catalog.Alias{Name: "mall.eu", Target: "orders", Composite: "mall"}
	pinned := golden.Check(t, "composite.golden", golden.Bytes{Name: "system", Data: encode(t, s)})[0].Data
	if got, skipped, err := restore(pinned, s.Databases); len(skipped) > 0 || !reflect.DeepEqual(got, s) {
		t.Errorf("restored %+v, skipped %v (%v)", got, skipped, err)
	}
	if !strings.HasPrefix(string(pinned), `{"version":2,`) {
		t.Error("older releases would restore the constituents as plain aliases")
	}
	for _, name := range []string{"mall", "mall.us"} {
		databases := example().Databases
		databases[name] = &catalog.Database{Name: name}
		got, skipped, err := restore(pinned, databases)
		if err != nil || len(got.Composites) > 0 || got.Aliases["mall.eu"] != nil || len(skipped) < 2 {
			t.Errorf("beside database %s: restored %+v, skipped %v (%v)", name, got, skipped, err)
		}
	}
	for room := range 2 {
		bare := &catalog.State{Databases: s.Databases, Users: s.Users}
		_, skipped, err := Of(s).RestoreWithin(bare, len(s.Databases)+room)
		if refused := strings.Contains(strings.Join(skipped, ""), "max_databases"); err != nil || refused != (room == 0) {
			t.Errorf("with room for %d: skipped %v (%v)", room, skipped, err)
		}
	}
	if _, skipped, err := Of(s).RestoreWithin(s, 1); err != nil || len(skipped) > 0 {
		t.Errorf("over the existing composite: skipped %v (%v)", skipped, err)
	}
	for _, edit := range [][2]string{{`"id":"c1"`, `"id":""`}, {`"composite":"mall"`, `"composite":"other"`}} {
		if _, err := Decode([]byte(strings.Replace(string(pinned), edit[0], edit[1], 1))); err == nil {
			t.Errorf("%s is accepted", edit[1])
		}
	}
}
