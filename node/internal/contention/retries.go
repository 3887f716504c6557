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

// Recall takes out the history of the failed transaction that id most likely retries: one with the same statement and
// parameters, or else, since parameters may be made anew for each attempt, one of the same connection or a bulk one.
func (r *Retries) Recall(id Identity) (Contender, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.failed) > 0 && time.Since(r.failed[0].at) > retryTTL {
		r.failed = slices.Delete(r.failed, 0, 1)
	}
	if len(r.failed) == 0 {
		return Contender{}, false
	}
	params := sync.OnceValue(id.hash)
	for _, matches := range []func(*failed) bool{
		func(f *failed) bool { return f.connection == id.Connection && f.params == params() },
		func(f *failed) bool { return f.params == params() },
		func(f *failed) bool { return f.connection == id.Connection || f.contender.Bulk() },
	} {
		for i, f := range r.failed {
			if f.user == id.User && f.text == id.Text && matches(f) {
				r.failed = slices.Delete(r.failed, i, i+1)
				return f.contender, true
			}
		}
	}
	return Contender{}, false
}

func (id Identity) hash() uint64 {
	if id.Params == nil {
		return 0
	}
	return id.Params()
}
