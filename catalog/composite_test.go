package catalog

import (
	"encoding/json"
	"errors"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestCompositeCommands(t *testing.T) {
	shop := Composite{ID: "c1", Name: "my.shop", Stopped: true, Language: 25, Created: 1, LastStart: 2, LastStop: 3}
	commands := []Command{
		{PutComposite: &shop},
		{PutAlias: &Alias{Name: "my.shop.eu", Target: "eu", Composite: "my.shop"}},
		{DropComposite: "My.Shop", DropAliases: []string{"my.shop.eu"}},
	}
	states := []*State{newState()}
	states[0].FormatLevel = replication.Level2
	for i, c := range commands {
		if err := states[0].Permits(c); !errors.Is(err, replication.ErrFormatLevel) {
			t.Errorf("command %d at level 2: %v", i, err)
		}
		next, err := states[i].apply(c.Encode(), 9, uint64(i+1))
		if err != nil {
			t.Fatal(err)
		}
		states = append(states, next)
	}
	full, dropped := states[2], states[3]
	if got, _ := full.Namespace("MY.shop.eu.west"); got != shop || len(full.Constituents("MY.SHOP")) != 1 {
		t.Errorf("namespace %+v, constituents %+v", got, full.Constituents("my.shop"))
	}
	if full.Within("my") != "my.shop" || full.Within("my.shop") != "" || full.Resolve("my.shop").ID != "c1" {
		t.Errorf("within my: %q, within my.shop: %q", full.Within("my"), full.Within("my.shop"))
	}
	if len(dropped.Composites)+len(dropped.Aliases)+len(states[0].Composites) != 0 {
		t.Errorf("left over: %+v", dropped)
	}
	state, err := json.Marshal(full)
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "composite.golden",
		golden.Bytes{Name: "put", Data: commands[0].Encode()}, golden.Bytes{Name: "alias", Data: commands[1].Encode()},
		golden.Bytes{Name: "drop", Data: commands[2].Encode()}, golden.Bytes{Name: "state", Data: state})
}
