package transport

import (
	"maps"
	"sync"
)

// Traffic counts the bytes of the QUIC packets exchanged with one server, retransmissions included.
type Traffic struct{ Sent, Received uint64 }

func (t Traffic) plus(l *link) Traffic {
	stats := l.conn.ConnectionStats()
	return Traffic{t.Sent + stats.BytesSent, t.Received + stats.BytesReceived}
}

// meter adds up the traffic of open and closed connections. The zero value is ready.
type meter struct {
	mu     sync.Mutex
	open   map[*link]struct{}
	closed map[string]Traffic
}

// watch counts a connection until done is called.
func (m *meter) watch(l *link) (done func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.open == nil {
		m.open, m.closed = map[*link]struct{}{}, map[string]Traffic{}
	}
	m.open[l] = struct{}{}
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.open, l)
		m.closed[l.server] = m.closed[l.server].plus(l)
	}
}

// Traffic returns the traffic since Listen, by server id.
func (e *Endpoint) Traffic() map[string]Traffic {
	e.meter.mu.Lock()
	defer e.meter.mu.Unlock()
	total := maps.Clone(e.meter.closed)
	for l := range e.meter.open {
		total[l.server] = total[l.server].plus(l)
	}
	return total
}
