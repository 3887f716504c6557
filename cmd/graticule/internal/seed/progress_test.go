package seed

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressOfLongStepsOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		p := StartProgress(&out)
		p.Step("short", nil)
		p.Add(7)
		p.Step("nodes", func(rows int64) float64 { return float64(rows) / 400 })
		p.Add(100)
		time.Sleep(progressInterval + time.Second)
		p.Stop()
		if want := "nodes: 2s, 100 rows, 50 a second, 25%\n"; out.String() != want {
			t.Errorf("got %q, want %q", &out, want)
		}
	})
}
