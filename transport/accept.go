package transport

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

// acceptAll takes in connections until the endpoint closes.
func (e *Endpoint) acceptAll() {
	for {
		conn, err := e.listener.Accept(e.ctx)
		if err != nil {
			return
		}
		if a, ok := conn.Context().Value(handshakeKey{}).(*atomic.Bool); ok {
			a.Store(true)
		}
		if !e.spawn(func() { e.welcome(conn) }) {
			_ = conn.CloseWithError(codeNone, "closing")
		}
	}
}

type handshakeKey struct{}

// watchHandshake logs connections that never came to be: a wrong secret, a
// foreign certificate, something that is not a server.
func (e *Endpoint) watchHandshake(ctx context.Context, info *quic.ClientInfo) (context.Context, error) {
	done := new(atomic.Bool)
	context.AfterFunc(ctx, func() {
		if !done.Load() && e.ctx.Err() == nil {
			e.complain("refused a connection", info.RemoteAddr, context.Cause(ctx))
		}
	})
	return context.WithValue(ctx, handshakeKey{}, done), nil
}

// complain logs what a peer did wrong, not more often than noise allows.
func (e *Endpoint) complain(msg string, peer net.Addr, err error) {
	ok, missed := e.noise.allow()
	if !ok {
		return
	}
	attrs := []any{"peer", peer.String(), "error", err, "unlogged", missed}
	if do := advice(err); do != "" {
		attrs = append(attrs, "do", do)
	}
	e.log.Warn(msg, attrs...)
}

// welcome finds out who made a connection and serves it.
func (e *Endpoint) welcome(conn *quic.Conn) {
	l, err := e.identify(e.ctx, conn, true)
	if err != nil {
		_ = conn.CloseWithError(codePreface, "no preface")
		if !closedByPeer(err, codeNone) { // else the dialer has reached another address of the name first
			e.complain("refused a connection", conn.RemoteAddr(), err)
		}
		return
	}
	addr := conn.RemoteAddr().String()
	if err := e.admit(e.ctx, l, addr); err != nil {
		e.complain("refused a connection", conn.RemoteAddr(), err)
		return
	}
	if l.process != (process{}) && e.sendHello(conn) != nil {
		_ = conn.CloseWithError(codePreface, "no hello")
	}
	e.serve(l, addr)
}

// serve takes in the streams of a connection in the pool until it ends.
func (e *Endpoint) serve(l *link, addr string) {
	defer e.meter.watch(l)()
	stop := context.AfterFunc(e.ctx, func() { _ = l.conn.CloseWithError(codeNone, "closing") })
	defer stop()
	if !l.dedicated {
		e.spawn(func() { e.receivePackets(l) })
		e.spawn(func() { e.leaveOutlived(l) })
	}
	for {
		s, err := l.conn.AcceptStream(e.ctx)
		if err != nil {
			break
		}
		in := &stream{Stream: s, link: l, inbound: true}
		if l.dedicated {
			in.onClose = e.linger
		}
		if !e.spawn(func() { e.handle(in) }) {
			in.refuse(codeAborted)
		}
	}
	_ = l.conn.CloseWithError(codeNone, "closing")
	last := e.pool.remove(l, addr)
	cause := context.Cause(l.conn.Context())
	e.noteRefusal(l.conn, cause)
	if _, reset := errors.AsType[*quic.StatelessResetError](cause); reset && !l.dedicated {
		e.probeDedicated(l)
	}
	if e.ctx.Err() != nil || !last {
		return
	}
	if refusedByPeer(cause) { // of a connection made here, whose handshake ends on this side first
		e.complain("a server does not trust this one", l.conn.RemoteAddr(), cause)
	} else {
		e.log.Info("lost the connection to a server", "server", l.server, "addr", addr, "cause", cause)
	}
	if h := e.down.Load(); h != nil {
		(*h)(l.server, cause)
	}
}

// handle reads a stream's head and gives the stream to its handler.
func (e *Endpoint) handle(s *stream) {
	_ = s.SetReadDeadline(time.Now().Add(e.cfg.Limits.HeadTimeout))
	kind, header, err := readHead(s.Stream)
	var flags Kind
	if plain := kind &^ (compressedKind | stripedKind); compressible(plain) {
		kind, flags = plain, kind&^plain
	}
	var token uint64
	if err == nil && flags&stripedKind != 0 {
		err = binary.Read(s.Stream, binary.BigEndian, &token)
	}
	if err != nil {
		s.refuse(codeHead)
		if e.ctx.Err() == nil && s.link.alive() && !givenUp(err) {
			e.complain("refused a stream", s.RemoteAddr(), err)
		}
		return
	}
	_ = s.SetReadDeadline(time.Time{})
	e.layer(s, flags, token)
	switch {
	case kind == echoKind && len(header) == 0:
		s.onClose = nil // on a dedicated connection, the transfer goes on
		_ = s.Close()
		return
	case kind == chunkKind:
		e.receiveChunk(header, s)
		return
	}
	h, ok := e.handlers.Load(kind)
	if !ok {
		if kind == Packet {
			e.receivePacketStream(s)
			return
		}
		s.refuse(codeNoHandler)
		e.complain("refused a stream", s.RemoteAddr(), errors.New("no handler for "+kind.String()))
		return
	}
	h.(Handler)(s.link.conn.Context(), header, s)
}

// givenUp tells whether the peer abandoned a stream itself: it asked several servers, and
// the others were quicker.
func givenUp(err error) bool {
	s, ok := errors.AsType[*quic.StreamError](err)
	return ok && s.Remote && s.ErrorCode == codeAborted
}

// linger closes a dedicated connection some time after its stream, so that what
// was written last still arrives.
func (e *Endpoint) linger(s *stream) {
	conn := s.link.conn
	ok := e.spawn(func() {
		if s.stripes != nil {
			s.stripes.unread.Wait()
		}
		t := time.NewTimer(e.cfg.Limits.Linger)
		defer t.Stop()
		select {
		case <-t.C:
		case <-conn.Context().Done():
		case <-e.ctx.Done():
		}
		_ = conn.CloseWithError(codeNone, "done")
	})
	if !ok {
		_ = conn.CloseWithError(codeNone, "closing")
	}
}
