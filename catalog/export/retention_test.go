package export

import (
	"testing"
	"time"

	"graticule/catalog"
	"graticule/internal/testing/golden"
)

func TestChangeRetentionIsExported(t *testing.T) {
	s, kept := example(), catalog.ChangeRetention{Time: time.Hour, Bytes: 1 << 30}
	s.Databases["orders"].Capture.Retention = kept
	pinned := golden.Check(t, "retention.golden", golden.Bytes{Name: "system", Data: encode(t, s)})[0].Data
	if e, err := Decode(pinned); err != nil || e.Version != versionLevel4 || e.Databases[0].ChangeRetention != kept {
		t.Errorf("decoded %+v (%v)", e, err)
	}
}
