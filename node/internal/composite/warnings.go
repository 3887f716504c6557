package composite

import (
	"slices"
	"sync"

	"graticule/status"
)

// warningsMax bounds the different warnings that the fragments of one statement report.
const warningsMax = 100

// warnings collects those of fragments, each once. It is safe for concurrent use.
type warnings struct {
	mu  sync.Mutex
	all []status.Notification
}

func includes(notes []status.Notification, n status.Notification) bool {
	return slices.ContainsFunc(notes, func(o status.Notification) bool { return o.Code == n.Code && o.Description == n.Description })
}

// add leaves out what is about the text of a fragment, which the client has not written: positions, and deprecations,
// which the outer scope finds in the client's text.
func (w *warnings) add(notes []status.Notification) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range notes {
		if n.Severity == "WARNING" && n.Category != "DEPRECATION" && len(w.all) < warningsMax && !includes(w.all, n) {
			n.Position = status.Position{}
			w.all = append(w.all, n)
		}
	}
}

// after returns the notifications of the outer scope with the warnings behind them.
func (w *warnings) after(own []status.Notification) []status.Notification {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := slices.Clone(own)
	for _, n := range w.all {
		if !includes(own, n) {
			out = append(out, n)
		}
	}
	return out
}
