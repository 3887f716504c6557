package transport

import (
	"net"
	"runtime"
	"time"

	"golang.org/x/net/ipv4"
)

// So many packets within so short a time are a burst.
const (
	burstPackets = 32
	burstWindow  = 2 * time.Millisecond
)

// burstLimiter keeps a burst in the socket's buffer, which holds megabytes. quic-go reads the socket on one goroutine
// and drops what exceeds 256 packets queued for a connection; at a long round trip the sender needs minutes to regain
// the window that such a loss costs. Yielding lets the connection's goroutine drain its queue. Only the reading
// goroutine uses it.
type burstLimiter struct {
	packets int
	since   time.Time
}

func (b *burstLimiter) beforeRead() {
	if b.packets < burstPackets {
		return
	}
	if time.Since(b.since) < burstWindow {
		runtime.Gosched()
	}
	b.packets, b.since = 0, time.Now()
}

// batchSocket is a UDP socket with a burstLimiter. It keeps the methods by which quic-go detects ECN and GSO.
type batchSocket struct {
	*net.UDPConn
	batches *ipv4.PacketConn // works for IPv6 too
	burst   burstLimiter
}

func newBatchSocket(udp *net.UDPConn) *batchSocket {
	return &batchSocket{UDPConn: udp, batches: ipv4.NewPacketConn(udp)}
}

// ReadBatch is what quic-go reads with when a socket has it.
func (s *batchSocket) ReadBatch(messages []ipv4.Message, flags int) (int, error) {
	s.burst.beforeRead()
	n, err := s.batches.ReadBatch(messages, flags)
	s.burst.packets += max(n, 0)
	return n, err
}

// ReadFrom implements net.PacketConn.
func (s *delayedSocket) ReadFrom(b []byte) (int, net.Addr, error) {
	s.burst.beforeRead()
	s.burst.packets++
	return s.udp.ReadFrom(b)
}
