package composite

import (
	"sync"

	"graticule/graph"
	"graticule/routing"
)

// readMarksMax bounds the databases whose reads a bookmark records, as it travels with every transaction of a session.
// Writes are always recorded.
const readMarksMax = 256

// ledger holds the log positions that a transaction and its inner ones have seen. It is safe for concurrent use.
type ledger struct {
	given routing.Bookmarks // by the client; read only

	mu    sync.Mutex
	seen  routing.Bookmarks
	stale bool // an inner transaction has committed since the readers began
}

// required returns the bookmarks that a new transaction on a database must wait for.
func (l *ledger) required(database string) (bookmarks []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, marks := range []routing.Bookmarks{l.given, l.seen} {
		if p, ok := marks[database]; ok {
			bookmarks = append(bookmarks, routing.Mark(database, p))
		}
	}
	return bookmarks
}

func (l *ledger) add(bookmark string, written bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if bookmark == "" || !written && len(l.seen) >= readMarksMax {
		return
	}
	if l.seen == nil {
		l.seen = routing.Bookmarks{}
	}
	_ = l.seen.Parse(bookmark) // a server of this cluster made it
}

func (l *ledger) setStale(stale bool) (was bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	was, l.stale = l.stale, stale
	return was
}

func (l *ledger) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seen.String()
}

// counters sums what fragments have changed. It is safe for concurrent use.
type counters struct {
	mu  sync.Mutex
	sum *graph.Map // nil if nothing
}

func (c *counters) add(more *graph.Map) {
	if more.Len() == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sum == nil {
		c.sum = graph.NewMap(more.Len())
	}
	for i := range more.Len() {
		name, v := more.At(i)
		if before, ok := c.sum.Get(name); ok && v.Kind() == graph.KindInt {
			v = graph.Int(before.AsInt() + v.AsInt())
		}
		c.sum.Put(name, v)
	}
}

func (c *counters) total() *graph.Map {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sum
}
