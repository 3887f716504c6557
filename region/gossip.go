package region

import (
	"context"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"graticule/transport"
)

const (
	packetBacklog = 1024            // packets waiting for memberlist; more are dropped
	dialLimit     = 3 * time.Second // to reach a server for a push and pull of state
)

// prober is a Network that can tell processes apart.
type prober interface {
	Probe(ctx context.Context, addr, want string) (transport.Peer, error)
}

// endpoint is what the real Network can do beyond the interface.
type endpoint interface {
	SendPacketTo(addr, want string, b []byte) error
	Exclusive(refused func(addr string))
	Explain(ctx context.Context, addr, want string, err error) transport.Problem
}

// gossip is memberlist's transport on a transport.Network. It goes by server id: an address is only where to look for a
// server that is not connected.
type gossip struct {
	net       transport.Network
	advertise *net.UDPAddr
	packets   chan *memberlist.Packet
	streams   chan net.Conn
	ctx       context.Context // ends dials and the streams made by them
	cancel    context.CancelFunc
	stop      chan struct{}
	once      sync.Once
	topology  func() *Topology // returns nil at first
}

var _ memberlist.NodeAwareTransport = (*gossip)(nil)

func newGossip(n transport.Network, advertise *net.UDPAddr) *gossip {
	g := &gossip{
		net: n, advertise: advertise, packets: make(chan *memberlist.Packet, packetBacklog),
		streams: make(chan net.Conn), stop: make(chan struct{}),
	}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	n.HandlePackets(g.receive)
	n.Handle(transport.Gossip, g.accept)
	return g
}

func (g *gossip) receive(from string, b []byte) {
	p := &memberlist.Packet{Buf: b, From: address(from), Timestamp: time.Now()}
	select {
	case g.packets <- p:
	default:
	}
}

// accept hands a stream to memberlist, which closes it.
func (g *gossip) accept(ctx context.Context, _ []byte, c transport.Conn) {
	select {
	case g.streams <- c:
	case <-ctx.Done():
		c.Reset()
	case <-g.stop:
		c.Reset()
	}
}

// FinalAdvertiseAddr implements memberlist.Transport.
func (g *gossip) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return g.advertise.IP, g.advertise.Port, nil
}

// WriteTo implements memberlist.Transport.
func (g *gossip) WriteTo(b []byte, addr string) (time.Time, error) {
	return g.WriteToAddress(b, memberlist.Address{Addr: addr})
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (g *gossip) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	now := time.Now()
	return now, g.send(b, a.Name, a.Addr)
}

func (g *gossip) send(b []byte, server, addr string) error {
	if n, ok := g.net.(endpoint); ok {
		return n.SendPacketTo(g.locate(server, addr), server, b)
	}
	return g.net.SendPacket(addr, b)
}

// locate returns where to look for a server that memberlist has at addr, which is what the server's advertised name
// resolved to on its own machine at its start. The name is better if that was a loopback address, and may be if the
// server has failed.
func (g *gossip) locate(server, addr string) string {
	t := g.topology()
	if t == nil {
		return addr
	}
	m, known := t.Member(server)
	host, _, _ := net.SplitHostPort(m.Cluster)
	if !known || host == "" || net.ParseIP(host) != nil {
		return addr
	}
	if at, ok := address(addr).(*net.UDPAddr); ok && at.IP.IsLoopback() || m.State == Failed && rand.N(2) == 0 {
		return m.Cluster
	}
	return addr
}

// PacketCh implements memberlist.Transport.
func (g *gossip) PacketCh() <-chan *memberlist.Packet { return g.packets }

// DialTimeout implements memberlist.Transport.
func (g *gossip) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return g.DialAddressTimeout(memberlist.Address{Addr: addr}, timeout)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport. A node's name is
// its server's id, which the transport checks.
func (g *gossip) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(g.ctx, min(timeout, dialLimit))
	defer cancel()
	c, err := g.net.Dial(ctx, g.locate(a.Name, a.Addr), a.Name, transport.Gossip, nil)
	if err != nil {
		return nil, err
	}
	t := &tied{Conn: c}
	t.untie = context.AfterFunc(g.ctx, c.Reset)
	return t, nil
}

// tied is a stream that ends with gossip.ctx.
type tied struct {
	transport.Conn
	untie func() bool
}

// Close implements net.Conn.
func (t *tied) Close() error {
	t.untie()
	return t.Conn.Close()
}

// StreamCh implements memberlist.Transport.
func (g *gossip) StreamCh() <-chan net.Conn { return g.streams }

// Shutdown implements memberlist.Transport.
func (g *gossip) Shutdown() error {
	g.once.Do(func() {
		g.cancel()
		g.net.Handle(transport.Gossip, nil)
		g.net.HandlePackets(func(string, []byte) {})
		close(g.stop)
	})
	return nil
}

// address turns host:port into a net.Addr, whatever the host.
func address(hostport string) net.Addr {
	host, port, err := net.SplitHostPort(hostport)
	if err == nil {
		if ip := net.ParseIP(host); ip != nil {
			if p, err := strconv.Atoi(port); err == nil {
				return &net.UDPAddr{IP: ip, Port: p}
			}
		}
	}
	return named(hostport)
}

type named string

func (named) Network() string  { return "udp" }
func (n named) String() string { return string(n) }
