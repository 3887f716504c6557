package standby

import (
	"testing"
	"time"

	"graticule/internal/testing/golden"
)

func TestGoldenMessages(t *testing.T) {
	at := Position{Txn: 7, Time: time.Date(2020, 1, 2, 3, 4, 5, 6, time.UTC), Sealed: true}
	golden.CheckJSON(t, "messages.golden", map[string]any{
		opStatus:              &map[string]Status{"d1": {Position: at, Archived: 9, Lag: time.Second, Error: "refused"}},
		opPromote:             &Promotion{Planned: true, Fence: true},
		opPromote + "-result": &Promoted{Position: at, Warnings: []string{"not fenced"}},
	})
}
