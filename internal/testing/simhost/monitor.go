package simhost

import (
	"os"
	"sync"
	"time"
)

// monitor is a condition variable whose waits end at a time.
type monitor struct {
	sync.Mutex
	changed chan struct{} // nil while nobody waits
}

// broadcast wakes all waiters. The caller holds the lock.
func (m *monitor) broadcast() {
	if m.changed != nil {
		close(m.changed)
		m.changed = nil
	}
}

// wait releases the lock until the next broadcast, or until a time unless that is zero.
func (m *monitor) wait(until time.Time) {
	if m.changed == nil {
		m.changed = make(chan struct{})
	}
	changed := m.changed
	m.Unlock()
	defer m.Lock()
	if until.IsZero() {
		<-changed
		return
	}
	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	}
}

// update makes a change under the lock and wakes the waiters. Its result suits the methods of net.Conn.
func (m *monitor) update(change func()) error {
	m.Lock()
	defer m.Unlock()
	change()
	m.broadcast()
	return nil
}

// expired returns the error of a deadline that has passed, or nil.
func expired(op string, deadline time.Time) error {
	if deadline.IsZero() || time.Now().Before(deadline) {
		return nil
	}
	return opError(op, os.ErrDeadlineExceeded)
}
