package simhost

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

type datagram struct {
	due  time.Time
	from netip.AddrPort
	data []byte
}

// socket is a UDP socket.
type socket struct {
	owner *Process
	port  uint16

	monitor
	inbox    []datagram // by due
	deadline time.Time
	closed   bool
}

// ListenPacket implements host.Network. Only the port of the address counts.
func (p *Process) ListenPacket(address string) (net.PacketConn, error) {
	_, port, err := splitAddress(address)
	if err != nil {
		return nil, err
	}
	s, m := &socket{owner: p, port: port}, p.machine
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	switch {
	case p.killed:
	case m.sockets[port] != nil:
		return nil, opError("listen", syscall.EADDRINUSE)
	default:
		m.sockets[port] = s
	}
	return s, nil
}

func (s *socket) WriteTo(b []byte, to net.Addr) (int, error) {
	m := s.owner.machine
	m.network.mu.Lock()
	peer, latency := m.network.route(m, to.(*net.UDPAddr).AddrPort())
	from, open := netip.AddrPortFrom(m.ip, s.port), m.sockets[s.port] == s
	m.network.mu.Unlock()
	if peer != nil && open {
		peer.deliver(datagram{time.Now().Add(latency), from, bytes.Clone(b)})
	}
	return len(b), nil
}

func (s *socket) deliver(d datagram) {
	s.Lock()
	defer s.Unlock()
	at := len(s.inbox)
	for at > 0 && s.inbox[at-1].due.After(d.due) {
		at--
	}
	if s.inbox = slices.Insert(s.inbox, at, d); at == 0 {
		s.broadcast()
	}
}

func (s *socket) ReadFrom(b []byte) (int, net.Addr, error) {
	s.Lock()
	defer s.Unlock()
	for !s.closed {
		if err := expired("read", s.deadline); err != nil {
			return 0, nil, err
		}
		until := s.deadline
		if len(s.inbox) > 0 {
			d := s.inbox[0]
			if !time.Now().Before(d.due) {
				s.inbox = s.inbox[1:]
				return copy(b, d.data), net.UDPAddrFromAddrPort(d.from), nil
			}
			if until.IsZero() || d.due.Before(until) {
				until = d.due
			}
		}
		s.wait(until)
	}
	return 0, nil, opError("read", net.ErrClosed)
}

func (s *socket) Close() error {
	m := s.owner.machine
	m.network.mu.Lock()
	if m.sockets[s.port] == s {
		delete(m.sockets, s.port)
	}
	m.network.mu.Unlock()
	return s.update(func() { s.closed = true })
}

func (s *socket) LocalAddr() net.Addr {
	return net.UDPAddrFromAddrPort(netip.AddrPortFrom(s.owner.machine.IP(), s.port))
}

func (s *socket) SetReadDeadline(t time.Time) error { return s.update(func() { s.deadline = t }) }
func (s *socket) SetDeadline(t time.Time) error     { return s.SetReadDeadline(t) }
func (*socket) SetWriteDeadline(time.Time) error    { return nil }

// quic-go warns of a socket without these.

func (*socket) SetReadBuffer(int) error  { return nil }
func (*socket) SetWriteBuffer(int) error { return nil }
