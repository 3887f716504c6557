package observe

import (
	"sync"
	"time"

	"graticule/catalog"
)

// EventQueue holds this server's events until the system database takes them, which needs its quorum. The zero value
// is ready.
type EventQueue struct {
	mu      sync.Mutex
	pending []catalog.Event
}

// Add queues events, dating those without a time. Beyond what the log would keep, the earliest are dropped.
func (q *EventQueue) Add(events ...catalog.Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, e := range events {
		if e.Time == 0 {
			e.Time = time.Now().UnixNano()
		}
		q.pending = append(q.pending, e)
	}
	q.pending = q.pending[max(0, len(q.pending)-catalog.EventsMax):]
}

// Take empties the queue.
func (q *EventQueue) Take() (events []catalog.Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	events, q.pending = q.pending, nil
	return events
}
