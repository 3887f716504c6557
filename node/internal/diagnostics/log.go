package diagnostics

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync"

	"graticule/internal/diagnosis"
)

const (
	entriesMax = 2000
	textMax    = 2000
	withheld   = "(withheld)"
)

// Entry is one record of the log, after redaction.
type Entry = diagnosis.LogEntry

// Log keeps the last records of level Info and above. The zero value is empty.
type Log struct {
	mu      sync.Mutex
	entries []Entry
	next    int // the oldest, once it is full
}

// Tee returns a logger that writes to log and to l.
func (l *Log) Tee(log *slog.Logger) *slog.Logger {
	return slog.New(slog.NewMultiHandler(log.Handler(), handler{log: l}))
}

// Entries returns the records, oldest first.
func (l *Log) Entries() []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Concat(l.entries[l.next:], l.entries[:l.next])
}

func (l *Log) add(e Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.entries) < entriesMax {
		l.entries = append(l.entries, e)
		return
	}
	l.entries[l.next], l.next = e, (l.next+1)%entriesMax
}

type handler struct {
	log   *Log
	attrs []slog.Attr
}

func (handler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.log, slices.Concat(h.attrs, attrs)}
}

func (h handler) WithGroup(string) slog.Handler { return h }

func (h handler) Handle(_ context.Context, r slog.Record) error {
	caller, _ := runtime.CallersFrames([]uintptr{r.PC}).Next()
	if r.Level < slog.LevelWarn && strings.HasPrefix(caller.Function, "graticule/node/internal/session") {
		return nil // the query log would displace everything else
	}
	e := Entry{Time: r.Time, Level: r.Level.String(), Message: r.Message, Attrs: map[string]string{}}
	keep := func(a slog.Attr) bool {
		text := redact(caller.Function, a.Key, a.Value.Resolve())
		e.Attrs[a.Key] = strings.Clone(text[:min(len(text), textMax)])
		return true
	}
	for _, a := range h.attrs {
		keep(a)
	}
	r.Attrs(keep)
	h.log.add(e)
	return nil
}

var (
	// dataFree are the packages that never handle statements, graph data or users.
	dataFree = []string{"graticule/transport.", "graticule/region.", "graticule/internal/room.", "graticule/node/internal/clusterkey.",
		"graticule/node/internal/observe.(*LinkMonitor)."}
	// nameKeys are attributes that hold names and addresses of the cluster's parts.
	nameKeys = strings.Fields("database group server name region role kind port host addr bolt http to store folder files endpoints")
	// knownCauses are all that is repeated of any other text. An error can quote a key of the store or a value.
	knownCauses = []string{
		"no space left on device", "input/output error", "read-only file system", "permission denied", "too many open files",
		"no such file or directory", "cannot allocate memory", "checksum", "corrupt", "damaged", "unexpected EOF",
		"connection refused", "connection reset", "network is unreachable", "no such host", "timeout", "deadline exceeded",
		"context canceled", "TLS handshake", "certificate has expired", "unknown authority", "bad certificate",
		"does not match", "entering leader state", "election won", "failed to contact quorum", "failed to heartbeat",
		"failed to appendEntries", "snapshot", "not the leader", "nil pointer dereference", "out of range",
	}
)

// redact renders an attribute that a function has logged. It allows what is known to be safe, so a new log statement
// cannot leak.
func redact(function, key string, v slog.Value) string {
	text := v.String()
	scalar := v.Kind() != slog.KindString && v.Kind() != slog.KindAny && v.Kind() != slog.KindGroup
	switch {
	case key == "stack":
		return locations(text)
	case scalar && key != "panic" && key != "value", slices.Contains(nameKeys, key),
		slices.ContainsFunc(dataFree, func(pkg string) bool { return strings.HasPrefix(function, pkg) }):
		return text
	}
	causes := slices.DeleteFunc(slices.Clone(knownCauses), func(cause string) bool { return !strings.Contains(text, cause) })
	if len(causes) == 0 {
		return withheld
	}
	return fmt.Sprintf("%s %s", withheld, strings.Join(causes, ", "))
}

// locations keeps the files and lines of a stack trace, and drops the functions with their arguments.
func locations(stack string) string {
	var files []string
	for line := range strings.Lines(stack) {
		if file, ok := strings.CutPrefix(line, "\t"); ok {
			file, _, _ = strings.Cut(strings.TrimSpace(file), " ")
			files = append(files, file)
		}
	}
	return strings.Join(files, " ")
}
