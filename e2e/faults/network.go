package main

import (
	"bytes"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	queueLength  = 8192
	backlogMax   = 100 * time.Millisecond // of a slow link, beyond which it drops packets as a router does
	socketBuffer = 4 << 20
)

// network relays the packets between servers. Each server advertises a socket of the relay. A packet for it leaves from
// the socket that its sender advertises, so both see the addresses they expect.
type network struct {
	sockets []*net.UDPConn
	done    chan struct{}
	wg      sync.WaitGroup

	mu    sync.Mutex
	links [][]*link // by sender and receiver
}

// link is one direction between two servers.
type link struct {
	delay time.Duration
	loss  float64 // 1 cuts the link
	rate  int     // bytes a second; 0 means no limit
	free  time.Time
	bytes int64 // carried so far
	queue chan packet
}

type packet struct {
	due  time.Time
	data []byte
}

func newNetwork(servers []*server) (*network, error) {
	n := &network{done: make(chan struct{})}
	senders := map[uint16]int{}
	for i, s := range servers {
		socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.MustParseAddrPort(s.advertised)))
		if err != nil {
			n.close()
			return nil, err
		}
		_ = socket.SetReadBuffer(socketBuffer) // a smaller one only loses packets
		n.sockets, n.links = append(n.sockets, socket), append(n.links, nil)
		senders[netip.MustParseAddrPort(s.listen).Port()] = i
		for _, to := range servers {
			l := &link{queue: make(chan packet, queueLength)}
			n.links[i] = append(n.links[i], l)
			n.wg.Go(func() { n.deliver(l, socket, netip.MustParseAddrPort(to.listen)) })
		}
	}
	for to, socket := range n.sockets {
		n.wg.Go(func() {
			buf := make([]byte, 1<<16)
			for {
				size, addr, err := socket.ReadFromUDPAddrPort(buf)
				if err != nil {
					return
				}
				if from, ok := senders[addr.Port()]; ok {
					n.enqueue(n.links[from][to], buf[:size])
				}
			}
		})
	}
	return n, nil
}

func (n *network) enqueue(l *link, data []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	backlog := max(0, l.free.Sub(now))
	if rand.Float64() < l.loss || backlog > backlogMax {
		return
	}
	if l.rate > 0 {
		l.free = now.Add(backlog + time.Duration(len(data))*time.Second/time.Duration(l.rate))
	}
	select {
	case l.queue <- packet{now.Add(backlog + l.delay), bytes.Clone(data)}:
		l.bytes += int64(len(data))
	default:
	}
}

func (n *network) deliver(l *link, socket *net.UDPConn, to netip.AddrPort) {
	for {
		select {
		case <-n.done:
			return
		case p := <-l.queue:
			time.Sleep(time.Until(p.due))
			_, _ = socket.WriteToUDPAddrPort(p.data, to) // the server may be down
		}
	}
}

// each lets f read or change every link.
func (n *network) each(f func(from, to int, l *link)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for from, links := range n.links {
		for to, l := range links {
			f(from, to, l)
		}
	}
}

func (n *network) close() {
	close(n.done)
	for _, s := range n.sockets {
		_ = s.Close()
	}
	n.wg.Wait()
}
