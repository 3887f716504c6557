package simhost

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"
)

// nearby is the one-way latency within a region.
const nearby = 250 * time.Microsecond

// Network connects machines. Its faults apply to datagrams, which is all that servers send to each other.
type Network struct {
	farLatency time.Duration
	readDelay  time.Duration // before each read of a TCP connection

	mu        sync.Mutex // also guards the fields of machines and processes
	random    *rand.Rand
	byName    map[string]*Machine
	byIP      map[netip.Addr]*Machine
	addresses uint16 // given out so far
	cuts      map[[2]*Machine]int
	loss      float64
}

// NewNetwork returns a network with this one-way latency between regions. The seed decides which datagrams are lost.
func NewNetwork(seed uint64, farLatency time.Duration) *Network {
	return &Network{
		farLatency: farLatency, random: rand.New(rand.NewPCG(seed, 1)),
		byName: map[string]*Machine{}, byIP: map[netip.Addr]*Machine{}, cuts: map[[2]*Machine]int{},
	}
}

// Machine has a name that resolves to its address, ports and a wall clock.
type Machine struct {
	Name, Region string

	network   *Network
	ip        netip.Addr
	sockets   map[uint16]*socket
	listeners map[uint16]*listener
	offset    time.Duration // of the wall clock
}

// Add connects a new machine.
func (n *Network) Add(name, region string) *Machine {
	m := &Machine{Name: name, Region: region, network: n, sockets: map[uint16]*socket{}, listeners: map[uint16]*listener{}}
	n.mu.Lock()
	n.byName[name] = m
	n.mu.Unlock()
	m.Renumber()
	return m
}

// IP returns the machine's present address.
func (m *Machine) IP() netip.Addr {
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	return m.ip
}

// Renumber gives the machine an address that none has had.
func (m *Machine) Renumber() {
	n := m.network
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.byIP, m.ip)
	n.addresses++
	m.ip = netip.AddrFrom4([4]byte{10, 0, byte(n.addresses >> 8), byte(n.addresses)})
	n.byIP[m.ip] = m
}

// SwapAddresses exchanges the addresses of two machines.
func (n *Network) SwapAddresses(a, b *Machine) {
	n.mu.Lock()
	defer n.mu.Unlock()
	a.ip, b.ip = b.ip, a.ip
	n.byIP[a.ip], n.byIP[b.ip] = a, b
}

// SetClock puts the wall clock this far ahead of the true time.
func (m *Machine) SetClock(offset time.Duration) {
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	m.offset = offset
}

func (m *Machine) now() time.Time {
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	return time.Now().Add(m.offset)
}

// Cut drops the datagrams in one direction until mend is called. Cuts may overlap.
func (n *Network) Cut(from, to *Machine) (mend func()) {
	add := func(count int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.cuts[[2]*Machine{from, to}] += count
	}
	add(1)
	return func() { add(-1) }
}

// SetLoss drops this share of all datagrams between machines.
func (n *Network) SetLoss(share float64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.loss = share
}

// route returns the socket that a datagram reaches and its latency, or nil. The caller holds mu.
func (n *Network) route(from *Machine, to netip.AddrPort) (*socket, time.Duration) {
	peer := n.byIP[to.Addr().Unmap()]
	if peer == nil || peer != from && (n.cuts[[2]*Machine{from, peer}] > 0 || n.loss > 0 && n.random.Float64() < n.loss) {
		return nil, 0
	}
	if peer.Region != from.Region {
		return peer.sockets[to.Port()], max(n.farLatency, nearby)
	}
	return peer.sockets[to.Port()], nearby
}

// LookupHost resolves the name of a machine.
func (n *Network) LookupHost(_ context.Context, name string) ([]string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if m := n.byName[name]; m != nil {
		return []string{m.ip.String()}, nil
	}
	return nil, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
}

// find returns the machine and the port of host:port. The caller holds mu.
func (n *Network) find(address string) (*Machine, uint16, error) {
	name, port, err := splitAddress(address)
	if err != nil {
		return nil, 0, err
	}
	m := n.byName[name]
	if ip, err := netip.ParseAddr(name); err == nil {
		m = n.byIP[ip]
	}
	if m == nil {
		return nil, 0, fmt.Errorf("no route to %s", name)
	}
	return m, port, nil
}

func splitAddress(address string) (name string, port uint16, err error) {
	name, text, err := net.SplitHostPort(address)
	if err == nil {
		_, err = fmt.Sscan(text, &port)
	}
	return name, port, err
}

// SetDate must be called first in a bubble. Its clock begins in 2000, before the certificates of a cluster are valid. The
// new date stays in the past, so that no file looks old by the time that the real file system gave it.
func SetDate() { time.Sleep(time.Until(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))) }
