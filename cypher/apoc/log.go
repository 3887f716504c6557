package apoc

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// Any user may call apoc.log.*, so these bound what a server writes for it.
const (
	logTextMax     = 4096 // bytes of a message
	logWindow      = 10 * time.Second
	logMessagesMax = 1000 // in a window
)

// userLog is the server's log as statements write to it.
type userLog struct {
	log *slog.Logger

	mu    sync.Mutex
	since time.Time // the start of the window
	count int       // of messages in it, with the dropped ones
}

// LogProcedures returns apoc.log.debug, info, warn and error of APOC Extended, which write to log.
func LogProcedures(log *slog.Logger) (all []*exec.Procedure) {
	l := &userLog{log: log}
	for _, level := range []slog.Level{slog.LevelDebug, slog.LevelInfo, slog.LevelWarn, slog.LevelError} {
		name := strings.ToLower(level.String())
		all = append(all, procedure("DEFAULT", "apoc.log."+name+"(message :: STRING, params = [] :: LIST<ANY>)",
			"Writes a message to this server's log at the level "+name+". With params, it is a format as in apoc.text.format.",
			func(c *call) ([][]graph.Value, error) {
				return nil, l.write(c.Context, level, textOr(c.arg("message"), "null"), c.arg("params"))
			}))
	}
	return all
}

func (l *userLog) write(ctx context.Context, level slog.Level, message string, values graph.Value) error {
	text, err := filledMessage(message, values)
	if err != nil || !l.log.Enabled(ctx, level) {
		return err
	}
	if len(text) > logTextMax {
		text = strings.ToValidUTF8(text[:logTextMax], "") + "…"
	}
	switch nth := l.counted(time.Now()); {
	case nth <= logMessagesMax:
		l.log.Log(ctx, level, "apoc.log", "text", text)
	case nth == logMessagesMax+1:
		l.log.Warn("apoc.log drops messages over its limit", "limit", logMessagesMax, "window", logWindow)
	}
	return nil
}

// counted returns the number of a new message within its window.
func (l *userLog) counted(now time.Time) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.since) >= logWindow {
		l.since, l.count = now, 0
	}
	l.count++
	return l.count
}
