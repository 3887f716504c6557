package observe

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Each throttled message is logged at most this often.
const (
	throttleBurst  = 5
	throttleWindow = time.Minute
)

// Throttled returns a logger that limits some messages, over all loggers derived from it. It is for those that one
// fault repeats for every database or every attempt. The next one that passes says how many were left out.
func Throttled(l *slog.Logger, messages ...string) *slog.Logger {
	return slog.New(throttledHandler{l.Handler(), &throttle{messages: messages, windows: make([]window, len(messages))}})
}

type throttle struct {
	messages []string
	mu       sync.Mutex
	windows  []window // of each message
}

type window struct {
	began time.Time
	count int
}

type throttledHandler struct {
	slog.Handler
	*throttle
}

func (h throttledHandler) Handle(ctx context.Context, r slog.Record) error {
	if i := slices.Index(h.messages, r.Message); i >= 0 {
		pass, suppressed := h.admit(i, r.Time)
		if !pass {
			return nil
		}
		if suppressed > 0 {
			r = r.Clone()
			r.AddAttrs(slog.Int("suppressed", suppressed))
		}
	}
	return h.Handler.Handle(ctx, r)
}

func (t *throttle) admit(message int, now time.Time) (pass bool, suppressed int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := &t.windows[message]
	if now.Sub(w.began) >= throttleWindow {
		suppressed, *w = max(0, w.count-throttleBurst), window{began: now}
	}
	w.count++
	return w.count <= throttleBurst, suppressed
}

func (h throttledHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return throttledHandler{h.Handler.WithAttrs(attrs), h.throttle}
}

func (h throttledHandler) WithGroup(name string) slog.Handler {
	return throttledHandler{h.Handler.WithGroup(name), h.throttle}
}
