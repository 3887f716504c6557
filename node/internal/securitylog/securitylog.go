package securitylog

import (
	"context"
	"log/slog"
	"math"
	"strings"
	"sync"
	"time"

	"graticule/node/internal/redact"
)

const (
	nameMax    = 512      // bytes
	messageMax = 16 << 10 // bytes

	// An HTTP client logs in with each request. That is logged once in repeatAfter for each connection.
	repeatAfter    = 10 * time.Minute
	connectionsMax = 10_000
)

// Kinds of events.
const (
	Login         = "login"
	Refusal       = "refusal"
	Command       = "command"
	Impersonation = "impersonation"
	Backup        = "backup"
	Restore       = "restore"
)

// Outcomes of events.
const (
	Success    = "success"
	Failure    = "failure"
	RolledBack = "rolled back"
	Unknown    = "unknown"
)

// Actor says who did something, and from where.
type Actor struct {
	User         string // who logged in, or tried to
	Impersonated string
	Provider     string
	DN           string // of the directory's entry
	Client       string // address
	Source       string // protocol and connection
	TraceID      string
}

// Event is one line. Empty fields are left out.
type Event struct {
	Actor
	Kind, Outcome string
	Message       string
	Database      string
	Parameters    string
	Code, Reason  string // of a failure
}

// Log is the security log. A nil Log records nothing.
type Log struct {
	out    *slog.Logger
	logins bool

	mu     sync.Mutex
	logged map[Actor]time.Time
}

// New returns a Log that writes to out, with or without successful logins.
func New(out *slog.Logger, logins bool) *Log {
	return &Log{out: out, logins: logins, logged: map[Actor]time.Time{}}
}

// LoggedIn records a successful login. perRequest says that the client repeats it with each request.
func (l *Log) LoggedIn(who Actor, perRequest bool) {
	if l != nil && l.logins && (!perRequest || l.due(who)) {
		l.Record(Event{Actor: who, Kind: Login, Outcome: Success, Message: "logged in"})
	}
}

func (l *Log) due(who Actor) bool {
	who.TraceID = ""
	l.mu.Lock()
	defer l.mu.Unlock()
	if at, ok := l.logged[who]; ok && time.Since(at) < repeatAfter {
		return false
	}
	if len(l.logged) >= connectionsMax {
		clear(l.logged)
	}
	l.logged[who] = time.Now()
	return true
}

// Record writes an event, whatever level the log is set to.
func (l *Log) Record(e Event) {
	if l == nil {
		return
	}
	level := slog.LevelInfo
	if e.Outcome == Failure {
		level = slog.LevelError
	}
	textMax := messageMax
	if e.Kind == Command { // its writer bounds each value; a cut here would let padding hide the rest
		textMax = math.MaxInt
	}
	r := slog.NewRecord(time.Now(), level, clean(e.Message, textMax), 0)
	executing := e.Impersonated
	if executing == "" {
		executing = e.User
	}
	for _, f := range []struct {
		key, value string
		limit      int
	}{
		{"type", "security", nameMax}, {"event", e.Kind, nameMax}, {"outcome", e.Outcome, nameMax},
		{"authenticatedUser", e.User, nameMax}, {"executingUser", executing, nameMax}, {"provider", e.Provider, nameMax},
		{"dn", e.DN, messageMax}, {"client", e.Client, nameMax}, {"source", e.Source, nameMax}, {"database", e.Database, nameMax},
		{"parameters", e.Parameters, textMax}, {"code", e.Code, nameMax}, {"reason", e.Reason, messageMax},
		{"trace_id", e.TraceID, nameMax},
	} {
		if f.value != "" {
			r.AddAttrs(slog.String(f.key, clean(f.value, f.limit)))
		}
	}
	_ = l.out.Handler().Handle(context.Background(), r) // there is nowhere else to tell
}

// clean bounds a text and removes tokens, which users paste into any field.
func clean(text string, limit int) string {
	if text = redact.Tokens(text); len(text) > limit {
		return strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return text
}
