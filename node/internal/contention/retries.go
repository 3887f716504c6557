package contention

import (
	"slices"
	"sync"
	"time"
)

const (
	retryTTL       = time.Minute // above the longest pause of a driver between two attempts
	retriesMax     = 1024
	retryHashesMax = 4 << 20 // 32 MiB

	// sharedFor is how long after a failure every identical transaction counts as its retry. Otherwise a busy client
	// with the same statement would use up the entry while the loser's driver pauses.
	sharedFor = 5 * time.Second
)

// Identity is what a transaction and its retry have in common. Bolt does not mark retries, so matching is a guess; a
// wrong one costs a needless reservation.
type Identity struct {
	User, Text string        // of the first statement
	Params     func() uint64 // hashes its parameters
	Connection string
}

// Retries remembers transactions that failed with a conflict until they are tried again. The zero value is empty.
type Retries struct {
	mu     sync.Mutex
	failed []*failed // oldest first
}

type failed struct {
	user, text, connection string
	params                 uint64
	contender              Contender
	at                     time.Time
	recalled               bool
}

// Remember releases c and keeps its history for the retry. A contender that never lost is not kept.
func (r *Retries) Remember(id Identity, c *Contender) {
	c.Release()
	if c.losses == 0 {
		return
	}
	f := &failed{user: id.User, text: id.Text, connection: id.Connection, params: id.hash(), contender: *c, at: time.Now()}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed = append(r.failed, f)
	hashes := 0
	for i, f := range slices.Backward(r.failed) {
		if hashes > retryHashesMax || len(r.failed)-i > retriesMax {
			r.failed = slices.Delete(r.failed, 0, i+1)
			break
		}
		hashes += len(f.contender.last.Reads) + len(f.contender.last.Writes)
	}
}

// Recall returns the history of the failed transaction that id most likely retries: one with the same statement and
// parameters, or else, since parameters may be made anew for each attempt, one of the same connection or a bulk one.
// The zero Identity takes out the newest history that was remembered under it.
func (r *Retries) Recall(id Identity) (Contender, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.failed) == 0 {
		return Contender{}, false
	}
	now := time.Now()
	r.failed = slices.DeleteFunc(r.failed, func(f *failed) bool { return f.expired(now) })
	params := sync.OnceValue(id.hash)
	for _, exact := range []bool{true, false} {
		for i, f := range slices.Backward(r.failed) {
			if f.user != id.User || f.text != id.Text {
				continue
			}
			if exact && f.params != params() || !exact && (f.recalled || f.connection != id.Connection && !f.contender.Bulk()) {
				continue
			}
			if f.recalled = true; id.Text == "" {
				r.failed = slices.Delete(r.failed, i, i+1)
			}
			return f.contender, true
		}
	}
	return Contender{}, false
}

func (f *failed) expired(now time.Time) bool {
	age := now.Sub(f.at)
	return age > retryTTL || f.recalled && age > sharedFor
}

func (id Identity) hash() uint64 {
	if id.Params == nil {
		return 0
	}
	return id.Params()
}
