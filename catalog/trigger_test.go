package catalog

import (
	"errors"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestTriggersNeedLevel3(t *testing.T) {
	command := Command{AlterDatabase: &Database{ID: "1", Name: "orders", Triggers: []Trigger{
		{Name: "t", Statement: "RETURN 1", Phase: "after", Paused: true, Selector: []byte{0xC0}, Params: []byte{0xA0}},
	}}}
	pinned := golden.Check(t, "trigger.golden", golden.Bytes{Name: "command", Data: command.Encode()})
	decoded, err := DecodeCommand(pinned[0].Data)
	if s := (State{FormatLevel: replication.Level2}); err != nil || !errors.Is(s.Permits(decoded), replication.ErrFormatLevel) {
		t.Errorf("the command is permitted at level 2: %v", err)
	}
}

func TestTheLanguageOfATriggerNeedsLevel4(t *testing.T) {
	command := Command{AlterDatabase: &Database{ID: "1", Name: "orders", Triggers: []Trigger{
		{Name: "t", Statement: "RETURN 1", Phase: "after", Language: 25, Selector: []byte{0xC0}, Params: []byte{0xA0}},
	}}}
	pinned := golden.Check(t, "trigger-language.golden", golden.Bytes{Name: "command", Data: command.Encode()})
	decoded, err := DecodeCommand(pinned[0].Data)
	if s := (State{FormatLevel: replication.Level3}); err != nil || !errors.Is(s.Permits(decoded), replication.ErrFormatLevel) {
		t.Errorf("the command is permitted at level 3: %v", err)
	}
}
