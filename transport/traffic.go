package transport

import (
	"sync"
	"time"
)

// Traffic counts the bytes of the QUIC packets exchanged with one server, retransmissions included.
type Traffic struct{ Sent, Received uint64 }

// LinkStats describes all connections with one server. Its counts never fall.
type LinkStats struct {
	Traffic
	PacketsSent, PacketsLost uint64
	Connections              int           // open now
	RTT                      time.Duration // 0 without a shared connection
	Remote                   string        // the address of the shared connection, if there is one
}

func (t LinkStats) plus(l *link) LinkStats {
	stats := l.conn.ConnectionStats()
	t.Sent += stats.BytesSent
	t.Received += stats.BytesReceived
	t.PacketsSent += stats.PacketsSent
	t.PacketsLost += stats.PacketsLost
	return t
}

// meter adds up the traffic of open and closed connections. The zero value is ready.
type meter struct {
	mu     sync.Mutex
	open   map[*link]struct{}
	closed map[string]LinkStats
	lost   map[string]uint64 // the most that was reported: quic-go takes back losses that were only late
}

// watch counts a connection until done is called.
func (m *meter) watch(l *link) (done func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.open == nil {
		m.open, m.closed, m.lost = map[*link]struct{}{}, map[string]LinkStats{}, map[string]uint64{}
	}
	m.open[l] = struct{}{}
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.open, l)
		m.closed[l.server] = m.closed[l.server].plus(l)
	}
}

func (m *meter) total() map[string]LinkStats {
	m.mu.Lock()
	defer m.mu.Unlock()
	total := make(map[string]LinkStats, len(m.closed))
	for server, t := range m.closed {
		total[server] = t
	}
	for l := range m.open {
		t := total[l.server].plus(l)
		t.Connections++
		total[l.server] = t
	}
	for server, t := range total {
		t.PacketsLost = max(t.PacketsLost, m.lost[server])
		total[server], m.lost[server] = t, t.PacketsLost
	}
	return total
}

// Links returns the statistics since Listen, by server id.
func (e *Endpoint) Links() map[string]LinkStats {
	total := e.meter.total()
	for server, t := range total {
		if l := e.pool.find("", server); l != nil {
			t.Remote = l.remote()
			t.RTT, _ = e.RTT(server)
			total[server] = t
		}
	}
	return total
}

// Traffic returns the traffic since Listen, by server id.
func (e *Endpoint) Traffic() map[string]Traffic {
	total := map[string]Traffic{}
	for server, t := range e.meter.total() {
		total[server] = t.Traffic
	}
	return total
}
