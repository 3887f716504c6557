package transport

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/host"
)

// wan is a UDP network in memory, for real endpoints under a simulated clock.
type wan struct {
	host.Network // only ListenPacket is used

	mu      sync.Mutex
	rng     *rand.Rand
	sockets map[string]*wanSocket
	rtt     time.Duration
	loss    float64
	payload int     // the largest that passes; 0 for any
	rate    float64 // bytes a second towards each socket, with a queue of two round trips; 0 for any
}

func onWAN(t *testing.T, rtt time.Duration, test func(*testing.T, *wan)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * 365 * 24 * time.Hour) // until certificates are valid
		test(t, &wan{rng: rand.New(rand.NewPCG(1, 1)), sockets: map[string]*wanSocket{}, rtt: rtt})
	})
}

func (w *wan) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *wan) start(t *testing.T, server, addr string, change ...func(*Config)) *Endpoint {
	t.Helper()
	e, _ := listen(t, server, append(change, func(c *Config) { c.Listen, c.Host = addr, &host.Host{Network: w} })...)
	e.Exclusive(func(string) {})
	e.StripeTo(func(string) bool { return true })
	e.Handle(Query, echo)
	return e
}

// kill ends an endpoint without a word to its peers.
func kill(e *Endpoint) {
	_ = e.socket.Close()
	_ = e.Close()
}

func (w *wan) LookupHost(context.Context, string) ([]string, error) {
	return nil, errors.New("no such host")
}

func (w *wan) ListenPacket(addr string) (net.PacketConn, error) {
	s := &wanSocket{
		wan: w, addr: net.UDPAddrFromAddrPort(netip.MustParseAddrPort(addr)), in: make(chan wanPacket, 1<<16),
		closed: make(chan struct{}), woken: make(chan struct{}, 1),
	}
	w.set(func() { w.sockets[addr] = s })
	return s, nil
}

type wanPacket struct {
	due  time.Time
	from net.Addr
	data []byte
}

type wanSocket struct {
	net.PacketConn
	wan    *wan
	addr   *net.UDPAddr
	in     chan wanPacket
	free   time.Time // when its queue is empty
	once   sync.Once
	closed chan struct{}
	woken  chan struct{}
}

func (s *wanSocket) LocalAddr() net.Addr      { return s.addr }
func (s *wanSocket) SetReadBuffer(int) error  { return nil }
func (s *wanSocket) SetWriteBuffer(int) error { return nil }

// SetReadDeadline is called by quic-go only to end its read.
func (s *wanSocket) SetReadDeadline(time.Time) error { signal(s.woken); return nil }

func (s *wanSocket) Close() error {
	s.once.Do(func() {
		close(s.closed)
		s.wan.set(func() { delete(s.wan.sockets, s.addr.String()) })
	})
	return nil
}

func (s *wanSocket) WriteTo(b []byte, addr net.Addr) (int, error) {
	w := s.wan
	w.mu.Lock()
	defer w.mu.Unlock()
	to, now := w.sockets[addr.String()], time.Now()
	if to == nil || w.sockets[s.addr.String()] != s || w.rng.Float64() < w.loss || w.payload > 0 && len(b) > w.payload ||
		to.free.Sub(now) > 2*w.rtt {
		return len(b), nil
	}
	if to.free.Before(now) {
		to.free = now
	}
	if w.rate > 0 {
		to.free = to.free.Add(time.Duration(float64(len(b)) / w.rate * float64(time.Second)))
	}
	select {
	case to.in <- wanPacket{to.free.Add(w.rtt / 2), s.addr, append([]byte(nil), b...)}:
	default:
	}
	return len(b), nil
}

func (s *wanSocket) ReadFrom(b []byte) (int, net.Addr, error) {
	select {
	case p := <-s.in:
		time.Sleep(max(time.Until(p.due), 5*time.Microsecond)) // a burst would overflow quic-go's queues
		return copy(b, p.data), p.from, nil
	case <-s.closed:
	case <-s.woken:
	}
	return 0, nil, net.ErrClosed
}
