package catalog

import (
	"errors"
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestChangeRetentionNeedsLevel4(t *testing.T) {
	capture := Capture{Mode: "FULL", Version: 1, Retention: ChangeRetention{Time: time.Hour, Bytes: 1 << 30}}
	create := Command{CreateDatabase: &Database{ID: "d", Name: "orders", Capture: capture}}
	if err := (&State{FormatLevel: replication.Level3}).Permits(create); !errors.Is(err, replication.ErrFormatLevel) {
		t.Errorf("at level 3: %v", err)
	}
	pinned := golden.Check(t, "retention.golden", golden.Bytes{Name: "create", Data: create.Encode()})[0].Data
	c, err := DecodeCommand(pinned)
	if err != nil || c.CreateDatabase.Capture != capture || (&State{FormatLevel: replication.Level4}).Permits(c) != nil {
		t.Errorf("read %+v (%v)", c.CreateDatabase, err)
	}
}
