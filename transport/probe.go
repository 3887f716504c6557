package transport

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"
)

// Peer is who answers at an address.
type Peer struct {
	Server  string
	Process string // random for each start; empty for releases before 0.4
	Self    bool   // it is this very endpoint
}

// Probe connects anew to exactly addr, and reports who answers there. want is as for Dial. The error is ErrDuplicate if
// the process there and another one are proven to run under one id.
func (e *Endpoint) Probe(ctx context.Context, addr, want string) (Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, e.cfg.Limits.DialTimeout)
	defer cancel()
	defer context.AfterFunc(e.ctx, cancel)()
	all, err := e.addresses(ctx, addr)
	if err != nil {
		return Peer{}, fmt.Errorf("%w: resolve %s: %w", ErrPeerDown, addr, err)
	}
	l, err := e.dialAny(ctx, addr, all, want, protoProbe, protoDedicated)
	if err != nil {
		return Peer{}, err
	}
	defer func() { _ = l.conn.CloseWithError(codeNone, "done") }()
	if l.process != (process{}) {
		return Peer{Server: l.server, Process: hex.EncodeToString(l.process[:]), Self: l.process == e.process}, nil
	}
	if err := roundTrip(ctx, l); err != nil { // the handshake ends on this side first
		return Peer{}, e.dialError(ctx, addr, err)
	}
	if l.server == e.cfg.Server {
		return Peer{}, ErrSameID
	}
	return Peer{Server: l.server}, nil
}

// Cause names why a server cannot be reached at an address. The values are shown to users.
type Cause string

// The causes that Explain tells apart.
const (
	NoUDPAnswer     Cause = "NO_UDP_ANSWER" // the server is down, or UDP is blocked
	MTUTooSmall     Cause = "MTU_TOO_SMALL"
	LoopbackAddress Cause = "LOOPBACK_ADDRESS"
	StaleAddress    Cause = "STALE_ADDRESS"
	UnresolvedName  Cause = "UNRESOLVED_NAME"
	Untrusted       Cause = "UNTRUSTED"
	DuplicateServer Cause = "DUPLICATE_SERVER"
)

// Problem is a cause, and a sentence for the operator. The zero value is no problem.
type Problem struct {
	Cause  Cause
	Detail string
}

// explainTimeout bounds the measurements of Explain.
const explainTimeout = time.Second

// Explain finds out, within about a second, why Probe failed with err.
func (e *Endpoint) Explain(ctx context.Context, addr, want string, err error) Problem {
	ctx, cancel := context.WithTimeout(ctx, explainTimeout)
	defer cancel()
	s := symptoms{addr: addr, err: err}
	all, unresolved := e.addresses(ctx, addr)
	s.unresolved = unresolved
	s.loopback = len(all) > 0 && all[0].IP.IsLoopback()
	answered := make(chan error, 1)
	l := e.pool.find("", want)
	if l != nil && !slices.ContainsFunc(all, func(a *net.UDPAddr) bool { return a.String() == l.remote() }) &&
		e.spawn(func() { answered <- roundTrip(ctx, l) }) {
		if s.largest = e.pathSize(ctx, all); <-answered == nil {
			s.elsewhere, _ = l.conn.RemoteAddr().(*net.UDPAddr)
		}
	} else if errors.Is(err, ErrPeerDown) {
		s.largest = e.pathSize(ctx, all)
	}
	return s.problem()
}

// symptoms is what is known of an address after a failed probe.
type symptoms struct {
	addr       string
	err        error        // of the probe
	unresolved error        // of the name
	loopback   bool         // the address is, or resolves to, a loopback address
	largest    int          // bytes of the largest ping that was answered
	elsewhere  *net.UDPAddr // another address at which the server answers now
}

func (s symptoms) problem() Problem {
	const correct = "correct server.cluster.advertised_address or its DNS record"
	_, port, _ := net.SplitHostPort(s.addr)
	switch {
	case s.unresolved != nil:
		return Problem{UnresolvedName, fmt.Sprintf("%s does not resolve (%v): %s", s.addr, s.unresolved, correct)}
	case errors.Is(s.err, ErrDuplicate):
		return Problem{DuplicateServer, fmt.Sprintf("%v; stop the one that runs on a copy of the data folder", s.err)}
	case s.elsewhere != nil && s.loopback && !s.elsewhere.IP.IsLoopback():
		return Problem{LoopbackAddress, fmt.Sprintf("%s is a loopback address, but the server connects from %s: %s",
			s.addr, s.elsewhere, correct)}
	case errors.Is(s.err, ErrWrongServer):
		return Problem{StaleAddress, fmt.Sprintf("another server answers at %s, so the address is stale: %s", s.addr, correct)}
	case errors.Is(s.err, ErrUntrusted):
		return Problem{Untrusted, fmt.Sprintf("the server at %s and this one do not trust each other: %s", s.addr, advice(s.err))}
	case s.largest > 0 && s.largest < packetSize:
		return Problem{MTUTooSmall, fmt.Sprintf("the path MTU to %s is too small: UDP payloads of %d bytes pass, but not "+
			"those of %d; raise the MTU to 1280 or more", s.addr, s.largest, packetSize)}
	case s.largest > 0:
		return Problem{NoUDPAnswer, fmt.Sprintf("%s answers UDP pings, but no QUIC handshake ended in time: the link is "+
			"very slow or lossy, or a firewall blocks QUIC", s.addr)}
	case s.elsewhere != nil:
		return Problem{StaleAddress, fmt.Sprintf("nothing answers at %s, but the server connects from %s, so the address is "+
			"stale: %s, or forward UDP port %s", s.addr, s.elsewhere, correct, port)}
	}
	return Problem{NoUDPAnswer, fmt.Sprintf("no answer over UDP from %s: the server is down, or a firewall blocks UDP port "+
		"%s (a rule for TCP does not open it)", s.addr, port)}
}
