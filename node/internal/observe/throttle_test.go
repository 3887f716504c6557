package observe

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneFaultDoesNotFloodTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		log := Throttled(slog.New(slog.NewTextHandler(&out, nil)), "failing")
		for database := range 100 {
			log.With("database", database).Warn("failing")
			log.Warn("other")
		}
		time.Sleep(throttleWindow)
		log.Warn("failing")
		for text, want := range map[string]int{"msg=failing": throttleBurst + 1, "msg=other": 100, "suppressed=95": 1} {
			if got := strings.Count(out.String(), text); got != want {
				t.Errorf("%d lines have %s, want %d", got, text, want)
			}
		}
	})
}
