package transport

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

// attempt is one dialling that all who want the same server wait for.
type attempt struct {
	done chan struct{}
	link *link
	err  error

	once sync.Once
	met  chan struct{} // closed when the server is connected in another way: it may have moved, and tell so itself
}

// Dial implements Network.
func (e *Endpoint) Dial(ctx context.Context, addr, want string, kind Kind, header []byte) (Conn, error) {
	l, err := e.connect(ctx, addr, want)
	if err != nil {
		return nil, err
	}
	return e.open(ctx, l, kind, header, nil)
}

// DialDedicated implements Network.
func (e *Endpoint) DialDedicated(ctx context.Context, addr, want string, kind Kind, header []byte) (Conn, error) {
	dialCtx, cancel := context.WithTimeout(ctx, e.cfg.Limits.DialTimeout)
	defer cancel()
	stop := context.AfterFunc(e.ctx, cancel)
	defer stop()
	l, err := e.dial(dialCtx, addr, want, true)
	if err != nil {
		return nil, err
	}
	s, err := e.open(ctx, l, kind, header, e.linger)
	if err != nil {
		_ = l.conn.CloseWithError(codeNone, "closing")
	}
	return s, err
}

// open opens a stream and writes its head.
func (e *Endpoint) open(ctx context.Context, l *link, kind Kind, header []byte, onClose func(*stream)) (Conn, error) {
	var flags Kind
	if e.compresses(l.server, kind) {
		flags |= compressedKind
	}
	if e.stripesTo(l, kind) {
		flags |= stripedKind
	}
	head, err := appendHead(make([]byte, 0, 3+len(header)+8), kind|flags, header)
	if err != nil {
		return nil, err
	}
	token := rand.Uint64()
	if flags&stripedKind != 0 {
		head = binary.BigEndian.AppendUint64(head, token)
	}
	q, err := l.conn.OpenStreamSync(ctx)
	if err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		return nil, named(err)
	}
	s := &stream{Stream: q, link: l, onClose: onClose}
	if deadline, ok := ctx.Deadline(); ok {
		_ = q.SetWriteDeadline(deadline)
	}
	if _, err := s.Write(head); err != nil {
		s.Reset()
		return nil, err
	}
	e.layer(s, flags, token)
	return s, q.SetWriteDeadline(time.Time{})
}

// connect gives the shared connection to a server, dialling if there is none.
func (e *Endpoint) connect(ctx context.Context, addr, want string) (*link, error) {
	p := e.pool
	p.mu.Lock()
	if l := p.findLocked(addr, want); l != nil {
		p.mu.Unlock()
		return l, nil
	}
	key := target{addr, want}
	a, running := p.dialling[key]
	if !running {
		a = &attempt{done: make(chan struct{}), met: make(chan struct{})}
		p.dialling[key] = a
	}
	p.mu.Unlock()
	if !running && !e.spawn(func() { e.attempt(key, a) }) {
		a.err = ErrClosed
		e.settle(key, a)
	}
	for met := a.met; ; {
		select {
		case <-a.done:
			return a.link, a.err
		case <-met:
			if l := p.find("", want); l != nil {
				return l, nil
			}
			met = nil // and lost again
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// attempt dials once for all who wait. It does not end with any one of them.
func (e *Endpoint) attempt(key target, a *attempt) {
	ctx, cancel := context.WithTimeout(e.ctx, e.cfg.Limits.DialTimeout)
	defer cancel()
	a.link, a.err = e.dial(ctx, key.addr, key.want, false)
	e.settle(key, a)
}

func (e *Endpoint) settle(key target, a *attempt) {
	e.pool.mu.Lock()
	delete(e.pool.dialling, key)
	e.pool.mu.Unlock()
	close(a.done)
}

// nextAddress is how long one address of a name may be silent before the next is tried.
const nextAddress = 300 * time.Millisecond

// errOutrun means that another address of the same name answered first.
var errOutrun = errors.New("another address answered first")

// reach connects to the first of some addresses that answers: some may be dead, or another server's.
func (e *Endpoint) reach(ctx context.Context, all []*net.UDPAddr, identity *tls.Config) (*quic.Conn, error) {
	if len(all) == 1 {
		return e.transport.Dial(ctx, all[0], identity, e.quicConfig())
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		conn *quic.Conn
		err  error
	}
	results := make(chan result, len(all))
	var won atomic.Bool
	for i, a := range all {
		if !e.spawn(func() {
			wait := time.NewTimer(time.Duration(i) * nextAddress)
			defer wait.Stop()
			select {
			case <-wait.C:
			case <-ctx.Done():
			}
			conn, err := e.transport.Dial(ctx, a, identity, e.quicConfig())
			if err == nil && won.Swap(true) {
				_ = conn.CloseWithError(codeNone, errOutrun.Error())
				err = errOutrun
			}
			results <- result{conn, err}
		}) {
			return nil, ErrClosed
		}
	}
	var failed error
	for range all {
		r := <-results
		if r.err == nil {
			return r.conn, nil
		}
		failed = errors.Join(failed, r.err)
	}
	return nil, failed
}

// addresses gives all that a host and port stand for.
func (e *Endpoint) addresses(ctx context.Context, addr string) ([]*net.UDPAddr, error) {
	all, err := e.cfg.Host.ResolveUDP(ctx, addr)
	if err != nil || e.resolve != "udp4" {
		return all, err
	}
	if all = slices.DeleteFunc(all, func(a *net.UDPAddr) bool { return a.IP != nil && a.IP.To4() == nil }); len(all) == 0 {
		return nil, errors.New("it has no IPv4 address, and this server listens on one")
	}
	return all, nil
}

// dial makes a connection to a server. A dedicated one goes first to where the server is known to be, since the address
// that the caller has may be out of date.
func (e *Endpoint) dial(ctx context.Context, addr, want string, dedicated bool) (*link, error) {
	if l := e.pool.find("", want); l != nil && dedicated {
		known, cancel := context.WithTimeout(ctx, silenceMax+4*l.conn.ConnectionStats().SmoothedRTT)
		defer cancel()
		if at, ok := l.conn.RemoteAddr().(*net.UDPAddr); ok && at.String() != addr {
			if l, err := e.dialAny(known, at.String(), []*net.UDPAddr{at}, want, protoDedicated); err == nil {
				return l, nil
			}
		}
	}
	all, err := e.addresses(ctx, addr)
	if err != nil {
		return nil, fmt.Errorf("%w: resolve %s: %w", ErrPeerDown, addr, err)
	}
	if dedicated {
		return e.dialAny(ctx, addr, all, want, protoDedicated)
	}
	return e.dialAny(ctx, addr, all, want, protoSharedHello, protoShared)
}

// dialAny connects to one of the addresses that addr stands for, checks who answers, and serves what comes from it.
func (e *Endpoint) dialAny(ctx context.Context, addr string, all []*net.UDPAddr, want string, protos ...string) (*link, error) {
	conn, err := e.reach(ctx, all, e.inRealm(e.identity.Load().dialerConfig(want, protos...)))
	if err != nil {
		return nil, e.dialError(ctx, addr, err)
	}
	l, err := e.identify(ctx, conn, false)
	if err == nil && want != "" && l.server != want {
		err = fmt.Errorf("%w: %s instead of %s", ErrWrongServer, l.server, want)
	}
	if err != nil {
		_ = conn.CloseWithError(codeWrong, "not whom I wanted")
		e.noteRefusal(conn, err)
		return nil, e.dialError(ctx, addr, err)
	}
	if err := e.admit(ctx, l, addr); err != nil {
		return nil, e.dialError(ctx, addr, err)
	}
	if !e.spawn(func() { e.serve(l, addr) }) {
		e.pool.remove(l, addr)
		_ = conn.CloseWithError(codeNone, "closing")
		return nil, ErrClosed
	}
	return l, nil
}

func (e *Endpoint) dialError(ctx context.Context, addr string, err error) error {
	switch {
	case e.ctx.Err() != nil:
		return ErrClosed
	case errors.Is(err, ErrDuplicate):
		if errors.Is(err, ErrSameID) {
			e.rejected.Store(new(time.Now()))
		}
		return fmt.Errorf("dial %s: %w", addr, err)
	case errors.Is(err, ErrWrongServer), errors.Is(err, ErrUntrusted):
		e.complain("did not trust a server", address(addr), err)
		return fmt.Errorf("dial %s: %w", addr, err)
	case ctx.Err() != nil:
		return fmt.Errorf("dial %s: %w: %w", addr, ErrPeerDown, context.Cause(ctx))
	}
	if t, ok := errors.AsType[*quic.TransportError](err); ok && t.ErrorCode.IsCryptoError() {
		// The cause set by VerifyConnection is wrapped by quic-go only as text of the
		// other side's alert; either way the two do not trust each other.
		if t.Remote {
			e.complain("a server does not trust this one", address(addr), err)
		}
		return fmt.Errorf("dial %s: %w: %w", addr, ErrUntrusted, err)
	}
	return fmt.Errorf("dial %s: %w", addr, named(err))
}

// address is where a server was looked for.
type address string

// Network implements net.Addr.
func (address) Network() string { return "udp" }

// String implements net.Addr.
func (a address) String() string { return string(a) }
