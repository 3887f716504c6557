package transport

import "time"

// silenceMax is how long a connection may be silent after a newer one to the same
// server was made.
const silenceMax = time.Second

// leaveOutlived ends the connections that l has outlived: a server that restarted
// connects anew, but what still waits for its old self would wait until QUIC sends
// again, which it does more and more rarely (RFC 9002, 6.2.1). Each older connection
// is asked for a sign of life, by a packet without content; what lives acknowledges it.
func (e *Endpoint) leaveOutlived(l *link) {
	older := e.pool.olderThan(l)
	if len(older) == 0 {
		return
	}
	heard := make([]uint64, len(older))
	for i, o := range older {
		heard[i] = o.conn.ConnectionStats().PacketsReceived
		e.spawn(func() { _ = o.conn.SendDatagram(nil) }) // may wait for room, until the connection ends
	}
	wait := time.NewTimer(silenceMax + 2*l.conn.ConnectionStats().SmoothedRTT)
	defer wait.Stop()
	select {
	case <-wait.C:
	case <-e.ctx.Done():
		return
	}
	for i, o := range older {
		if o.alive() && o.conn.ConnectionStats().PacketsReceived == heard[i] {
			e.log.Debug("gave up a connection that a newer one has outlived", "server", o.server, "addr", o.conn.RemoteAddr().String())
			e.retire(o, l)
		}
	}
}
