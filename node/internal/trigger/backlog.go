package trigger

import "time"

const (
	// Limits of one database on one server. Past those of the backlog, the committing client runs all phases itself.
	workersMax      = 8 // of afterAsync
	backlogMax      = 10_000
	backlogBytesMax = 64 << 20

	// Once the backlogs of a server hold serverBytesMax together, each is limited to backlogBytesMin.
	serverBytesMax  = 256 << 20
	backlogBytesMin = 1 << 20

	drainTimeout = 10 * time.Second
)

// backlog holds the events of one database whose later phases have not ended.
type backlog struct {
	workers chan struct{} // a token for each event in afterAsync

	// Guarded by Runner.mu.
	events, bytes int64
}

// admit adds an event to the backlog of its database, which it returns; nil if there is no room.
func (r *Runner) admit(e *Event) *backlog {
	r.mu.Lock()
	defer r.mu.Unlock()
	b, limit := r.backlogs[e.database.ID], int64(backlogBytesMax)
	if r.bytes >= serverBytesMax {
		limit = backlogBytesMin
	}
	switch {
	case r.closed, b != nil && (b.events >= backlogMax || b.bytes+e.bytes > limit):
		return nil
	case b == nil:
		b = &backlog{workers: make(chan struct{}, workersMax)}
		r.backlogs[e.database.ID] = b
	}
	b.events, b.bytes, r.bytes = b.events+1, b.bytes+e.bytes, r.bytes+e.bytes
	r.cfg.Waiting.WithLabelValues(e.database.Name).Inc()
	r.running.Add(1)
	return b
}

func (r *Runner) leave(b *backlog, e *Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b.events, b.bytes, r.bytes = b.events-1, b.bytes-e.bytes, r.bytes-e.bytes
	if b.events == 0 {
		delete(r.backlogs, e.database.ID)
	}
	r.cfg.Waiting.WithLabelValues(e.database.Name).Dec()
	r.running.Done()
}

// Waiting returns the number of events of all databases whose later phases have not ended.
func (r *Runner) Waiting() (events int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, b := range r.backlogs {
		events += b.events
	}
	return events
}

// Close waits for the backlogs to empty. It drops what is left once no run has ended for drainTimeout.
func (r *Runner) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	defer r.stop()
	go func() {
		defer r.stop()
		for seen := int64(-1); seen != r.ended.Load(); {
			seen = r.ended.Load()
			select {
			case <-time.After(drainTimeout):
			case <-r.life.Done():
				return
			}
		}
	}()
	r.running.Wait()
}
