package node_test

import (
	"bytes"
	"net"
	"sync"
	"time"

	"graticule/internal/host"
	"graticule/node"
)

// simulatedNetwork is that of one server in a bubble. Its cluster port obeys simulatedWires and Config.Emulate, which
// the transport applies only to sockets of the operating system.
type simulatedNetwork struct {
	host.Network
	delays []node.PeerDelay
}

func (n simulatedNetwork) ListenPacket(address string) (net.PacketConn, error) {
	socket, err := n.Network.ListenPacket(address)
	if err != nil {
		return nil, err
	}
	s := &simulatedSocket{PacketConn: socket, address: address, links: map[string]*slowLink{}}
	for _, d := range n.delays {
		s.links[d.Addr] = &slowLink{delay: d.RTT / 2}
	}
	return s, nil
}

type simulatedSocket struct {
	net.PacketConn
	address string
	links   map[string]*slowLink // by destination
}

// slowLink has the packets that are in flight. They are queued because timers of one instant fire in any order.
type slowLink struct {
	delay   time.Duration
	mu      sync.Mutex
	packets [][]byte
}

func (s *simulatedSocket) WriteTo(b []byte, to net.Addr) (int, error) {
	if !simulatedWires.whole(s.address, to.String()) {
		return len(b), nil
	}
	l := s.links[to.String()]
	if l == nil {
		return s.PacketConn.WriteTo(b, to)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.packets = append(l.packets, bytes.Clone(b))
	time.AfterFunc(l.delay, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		_, _ = s.PacketConn.WriteTo(l.packets[0], to) // a datagram may be lost
		l.packets = l.packets[1:]
	})
	return len(b), nil
}
