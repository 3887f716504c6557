package consensus

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"graticule/replication/internal/failures"
)

// libraryLog leads what raft and its transport log to l. Elections are told as
// information, errors that persist as a warning once a minute, everything else
// only when details are asked for.
func libraryLog(l *slog.Logger, group string) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{Level: hclog.Debug, Output: relay{l.With("group", group), map[string]*failures.Streak{}}, DisableTime: true})
}

type relay struct {
	l       *slog.Logger
	streaks map[string]*failures.Streak // by message; hclog serializes writes
}

// repeated reports whether an error of raft has recurred often enough for a warning.
func (r relay) repeated(text string) bool {
	message, _, _ := strings.Cut(text, ":")
	if !strings.HasPrefix(message, "failed to") || message == "failed to get log" { // that one precedes each snapshot
		return false
	}
	if strings.Contains(text, errTermOver.Error()) { // the sender is about to end
		return false
	}
	if r.streaks[message] == nil {
		r.streaks[message] = &failures.Streak{}
	}
	return r.streaks[message].Add(time.Now())
}

// elections are the beginnings of raft's messages that tell of leaders coming and going.
var elections = []string{"entering leader state", "heartbeat timeout reached", "election won", lostQuorum}

// lostQuorum begins what a leader says that does not reach a majority any more.
const lostQuorum = "failed to contact quorum"

// Write implements io.Writer for one line.
func (r relay) Write(b []byte) (int, error) {
	severity, text, _ := strings.Cut(strings.TrimSpace(string(b)), "]")
	text = strings.TrimSpace(text)
	for _, e := range elections {
		if strings.HasPrefix(text, e) {
			level := slog.LevelInfo
			if e == lostQuorum {
				level = slog.LevelWarn
			}
			r.l.Log(context.Background(), level, "raft", "text", text)
			return len(b), nil
		}
	}
	if severity == "[ERROR" && r.repeated(text) {
		r.l.Warn("replication keeps failing", "error", text)
		return len(b), nil
	}
	r.l.Debug("raft", "text", text)
	return len(b), nil
}
