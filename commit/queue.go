package commit

import (
	"slices"
	"time"

	"graticule/graphstore"
)

// queue orders the reservations of one term and the commits they delay. Door.mu guards it.
//
// Waits cannot form a cycle: a commit waits only for granted reservations, and the commit of a holder only for those
// older than its own. Delayed commits go before reservations that would delay them again.
type queue struct {
	tickets []*ticket // oldest first
	held    []*graphstore.Commit
	changed chan struct{} // nil while nobody waits
}

type ticket struct {
	Reservation
	granted bool
	expires time.Time
}

func (t *ticket) claimedBy(c *graphstore.Commit) bool {
	_, found := slices.BinarySearch(c.Reads, t.ID)
	return found
}

func (q *queue) find(id uint64) *ticket {
	if i := slices.IndexFunc(q.tickets, func(t *ticket) bool { return t.ID == id }); i >= 0 {
		return q.tickets[i]
	}
	return nil
}

func (q *queue) put(r Reservation, expires time.Time) *ticket {
	t := q.find(r.ID)
	if t == nil {
		t = &ticket{}
		q.tickets = append(q.tickets, t)
	}
	t.Reservation, t.expires = r, expires
	return t
}

// grant grants t unless it overlaps an older reservation or a delayed commit.
func (q *queue) grant(t *ticket) bool {
	if t.granted {
		return true
	}
	for _, older := range q.tickets {
		if older == t {
			break
		}
		if intersect(older.Reads, t.Writes) || intersect(older.Writes, t.Reads) {
			return false
		}
	}
	t.granted = !slices.ContainsFunc(q.held, func(c *graphstore.Commit) bool { return intersect(c.Writes, t.Reads) })
	return t.granted
}

// blocks tells whether c has to wait.
func (q *queue) blocks(c *graphstore.Commit) bool {
	for _, t := range q.tickets {
		if t.claimedBy(c) {
			break
		}
		if t.granted && intersect(c.Writes, t.Reads) {
			return true
		}
	}
	return false
}

// hold notes that c waits, until the returned function is called.
func (q *queue) hold(c *graphstore.Commit) (done func()) {
	q.held = append(q.held, c)
	return func() {
		q.held = slices.DeleteFunc(q.held, func(other *graphstore.Commit) bool { return other == c })
		q.notify()
	}
}

func (q *queue) remove(ended func(*ticket) bool) {
	before := len(q.tickets)
	if q.tickets = slices.DeleteFunc(q.tickets, ended); len(q.tickets) < before {
		q.notify()
	}
}

// watch returns a channel that is closed when a reservation or a delayed commit leaves.
func (q *queue) watch() <-chan struct{} {
	if q.changed == nil {
		q.changed = make(chan struct{})
	}
	return q.changed
}

func (q *queue) notify() {
	if q.changed != nil {
		close(q.changed)
		q.changed = nil
	}
}

// intersect tells whether two sorted sets share an element. Usually one is tiny and the other large.
func intersect(a, b []uint64) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, h := range a {
		at, found := slices.BinarySearch(b, h)
		if found {
			return true
		}
		b = b[at:]
	}
	return false
}
