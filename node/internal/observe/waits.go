package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/telemetry"
)

// What a transaction may wait for, as its trace and the log of statements tell.
const (
	ForCopy      = "copy"      // to apply what a bookmark, the transaction's own commit or the leader names
	ForLeader    = "leader"    // to tell what is committed, or that it still leads
	ForLock      = "lock"      // of another writer on this server
	ForTurn      = "turn"      // among the statements that write the same
	ForAdmission = "admission" // among heavy statements
	ForStart     = "start"     // of the copy: it lacks what it had before the server was started
	ForCommit    = "commit"    // to be in the log of a majority; the log of statements alone has it
)

// Waited sums up what the statements of a transaction waited for, for their log.
type Waited struct {
	mu sync.Mutex
	by map[string]time.Duration
}

type waitedKey struct{}

// Summing gives a context whose waits w sums up.
func (w *Waited) Summing(ctx context.Context) context.Context {
	return context.WithValue(ctx, waitedKey{}, w)
}

func (w *Waited) add(what string, took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.by == nil {
		w.by = map[string]time.Duration{}
	}
	w.by[what] += took
}

// Take gives what was waited for since the last call, as text, "" for nothing
// that took a millisecond.
func (w *Waited) Take() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []string
	for what, took := range w.by {
		if took >= time.Millisecond {
			out = append(out, fmt.Sprintf("%s %d ms", what, took.Milliseconds()))
		}
	}
	w.by = nil
	slices.Sort(out)
	return strings.Join(out, ", ")
}

// Wait is one wait of a transaction. The zero wait is none.
type Wait struct {
	span  telemetry.Span
	sum   *Waited
	what  string
	began time.Time
}

// StartWait begins a wait of the transaction that ctx belongs to.
func StartWait(ctx context.Context, traces *telemetry.Telemetry, what string) (context.Context, Wait) {
	w := Wait{what: what, began: time.Now()}
	w.sum, _ = ctx.Value(waitedKey{}).(*Waited)
	if what != ForCommit { // it has spans of its own
		ctx, w.span = traces.Start(ctx, "tx.wait")
		w.span.Text("graticule.waits_for", what)
	}
	return ctx, w
}

// End ends the wait; err, if any, is its outcome.
func (w Wait) End(err error) {
	w.span.End(err)
	if w.sum != nil {
		w.sum.add(w.what, time.Since(w.began))
	}
}
