package apoc

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"graticule/graph"
)

func TestLogIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		l := &userLog{log: slog.New(slog.NewTextHandler(&out, nil))}
		logged := func(level slog.Level, times int, message string, values ...graph.Value) string {
			out.Reset()
			for range times {
				if err := l.write(t.Context(), level, message, graph.List(values)); err != nil {
					t.Fatal(err)
				}
			}
			return out.String()
		}
		debug, warn := slog.LevelDebug, slog.LevelWarn
		if got := logged(warn, 1, "a\n%s", graph.Int(1)); !strings.HasSuffix(got, `level=WARN msg=apoc.log text="a\n1"`+"\n") {
			t.Errorf("logged %q", got)
		}
		if got := logged(debug, 1, "x") + logged(warn, 1, strings.Repeat("x", 1<<20)); strings.Count(got, "xx") != logTextMax/2 {
			t.Errorf("logged %d bytes", len(got))
		}
		if got := logged(warn, 2*logMessagesMax, "x"); strings.Count(got, "text=x") != logMessagesMax-2 || strings.Count(got, "drops") != 1 {
			t.Errorf("logged %d lines", strings.Count(got, "\n"))
		}
		time.Sleep(logWindow)
		if logged(warn, 1, "x") == "" {
			t.Error("the limit outlasts its window")
		}
	})
}
