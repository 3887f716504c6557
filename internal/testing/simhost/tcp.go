package simhost

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"
)

// window is how many bytes a writer may be ahead of its reader.
const window = 256 << 10

type listener struct {
	owner *Process
	port  uint16

	monitor
	backlog []*conn
	closed  bool
}

// Listen implements host.Network. Only the port of the address counts.
func (p *Process) Listen(address string) (net.Listener, error) {
	_, port, err := splitAddress(address)
	if err != nil {
		return nil, err
	}
	l, m := &listener{owner: p, port: port}, p.machine
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	switch {
	case p.killed:
	case m.listeners[port] != nil:
		return nil, opError("listen", syscall.EADDRINUSE)
	default:
		m.listeners[port] = l
	}
	return l, nil
}

func (l *listener) Accept() (net.Conn, error) {
	l.Lock()
	defer l.Unlock()
	for ; !l.closed; l.wait(time.Time{}) {
		if len(l.backlog) > 0 {
			c := l.backlog[0]
			l.backlog = l.backlog[1:]
			return c, nil
		}
	}
	return nil, opError("accept", net.ErrClosed)
}

// offer reports whether the listener is still open.
func (l *listener) offer(c *conn) bool {
	l.Lock()
	defer l.Unlock()
	if !l.closed {
		l.backlog = append(l.backlog, c)
		l.broadcast()
	}
	return !l.closed
}

func (l *listener) Close() error {
	m := l.owner.machine
	m.network.mu.Lock()
	if m.listeners[l.port] == l {
		delete(m.listeners, l.port)
	}
	m.network.mu.Unlock()
	var waiting []*conn
	err := l.update(func() { l.closed, waiting, l.backlog = true, l.backlog, nil })
	for _, c := range waiting {
		_ = c.Close() // never fails
	}
	return err
}

func (l *listener) Addr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(l.owner.machine.IP(), l.port))
}

// Dial implements host.Network. It takes a round trip within a region, so that a caller that tries again at once
// does not stop the clock. The connection itself has no latency and no faults.
func (p *Process) Dial(ctx context.Context, address string) (net.Conn, error) {
	select {
	case <-time.After(2 * nearby):
	case <-ctx.Done():
		return nil, opError("dial", ctx.Err())
	}
	near, far, l, err := p.connect(address)
	if err != nil {
		return nil, opError("dial", err)
	}
	if !l.offer(far) {
		_, _ = near.Close(), far.Close() // never fail
		return nil, opError("dial", syscall.ECONNREFUSED)
	}
	return near, nil
}

func (p *Process) connect(address string) (near, far *conn, _ *listener, _ error) {
	n := p.machine.network
	n.mu.Lock()
	defer n.mu.Unlock()
	m, port, err := n.find(address)
	if err != nil {
		return nil, nil, nil, err
	}
	l := m.listeners[port]
	if l == nil || p.killed {
		return nil, nil, nil, syscall.ECONNREFUSED
	}
	from, to := netip.AddrPortFrom(p.machine.ip, uint16(32768+n.random.IntN(28000))), netip.AddrPortFrom(m.ip, port)
	up, down := &pipe{}, &pipe{}
	near, far = &conn{p, from, to, down, up}, &conn{l.owner, to, from, up, down}
	p.conns[near], l.owner.conns[far] = struct{}{}, struct{}{}
	return near, far, l, nil
}

// pipe is one direction of a connection.
type pipe struct {
	monitor
	buffer                      bytes.Buffer
	readDeadline, writeDeadline time.Time
	readerGone, writerGone      bool
}

type conn struct {
	owner         *Process
	local, remote netip.AddrPort
	in, out       *pipe
}

func (c *conn) Read(b []byte) (int, error) {
	time.Sleep(c.owner.machine.network.readDelay)
	p := c.in
	p.Lock()
	defer p.Unlock()
	for ; !p.readerGone; p.wait(p.readDeadline) {
		switch err := expired("read", p.readDeadline); {
		case err != nil:
			return 0, err
		case p.buffer.Len() > 0:
			p.broadcast()
			return p.buffer.Read(b)
		case p.writerGone:
			return 0, io.EOF
		}
	}
	return 0, opError("read", net.ErrClosed)
}

func (c *conn) Write(b []byte) (written int, _ error) {
	p := c.out
	p.Lock()
	defer p.Unlock()
	for ; !p.writerGone; p.wait(p.writeDeadline) {
		if err := expired("write", p.writeDeadline); err != nil {
			return written, err
		}
		if p.readerGone {
			return written, opError("write", syscall.EPIPE)
		}
		if n := min(len(b)-written, window-p.buffer.Len()); n > 0 {
			p.buffer.Write(b[written : written+n])
			p.broadcast()
			written += n
		}
		if written == len(b) {
			return written, nil
		}
	}
	return written, opError("write", net.ErrClosed)
}

// CloseWrite ends one direction, as that of a *net.TCPConn does.
func (c *conn) CloseWrite() error { return c.out.update(func() { c.out.writerGone = true }) }

func (c *conn) Close() error {
	n := c.owner.machine.network
	n.mu.Lock()
	delete(c.owner.conns, c)
	n.mu.Unlock()
	_ = c.CloseWrite() // never fails
	return c.in.update(func() { c.in.readerGone = true })
}

func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

func (c *conn) SetDeadline(t time.Time) error {
	_ = c.SetReadDeadline(t) // never fails
	return c.SetWriteDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	return c.in.update(func() { c.in.readDeadline = t })
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	return c.out.update(func() { c.out.writeDeadline = t })
}
