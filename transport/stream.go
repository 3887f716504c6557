package transport

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

// stream is a Conn over one QUIC stream.
type stream struct {
	*quic.Stream
	link    *link
	inbound bool          // opened by the peer: its credit is given back at Close
	onClose func(*stream) // what a dedicated connection does after its only stream; may be nil
	records *records      // nil unless the stream is compressed
	stripes *stripes      // nil unless the stream is striped; it lies below records

	writing   sync.Mutex // quic-go forbids Close while a Write runs
	closed    atomic.Bool
	closeOnce sync.Once
}

var _ Conn = (*stream)(nil)

// Read implements net.Conn.
func (s *stream) Read(b []byte) (int, error) {
	n, err := s.payload().Read(b)
	if err != nil {
		err = s.named(err)
	}
	return n, err
}

// Write implements net.Conn.
func (s *stream) Write(b []byte) (int, error) {
	s.writing.Lock()
	if s.stripes != nil {
		s.stripes.writeSize = len(b)
	}
	n, err := s.payload().Write(b)
	s.writing.Unlock()
	if err != nil {
		err = s.named(err)
	}
	return n, err
}

func (s *stream) payload() io.ReadWriter {
	if s.records != nil {
		return s.records
	}
	if s.stripes != nil {
		return s.stripes
	}
	return s.Stream
}

// layer sets up what the flags of a stream's kind say.
func (e *Endpoint) layer(s *stream, flags Kind, token uint64) {
	if flags&stripedKind != 0 {
		s.stripes = e.newStripes(s.link, s.Stream, token)
	}
	if flags&compressedKind != 0 {
		s.records = &records{stream: s.payload(), codec: &e.codec}
	}
}

func (s *stream) named(err error) error {
	if s.closed.Load() {
		return net.ErrClosed
	}
	return named(err)
}

// Close implements net.Conn. What was written is still delivered, unless a
// Write is running, which then fails and the peer sees ErrReset.
func (s *stream) Close() error {
	s.closeOnce.Do(func() {
		s.closed.Store(true)
		s.Stream.CancelRead(codeNone)
		idle := s.writing.TryLock()
		if s.stripes != nil {
			s.stripes.close()
		}
		if idle {
			_ = s.Stream.Close() // fails only after Reset, which ended the sending side already
		} else {
			s.Stream.CancelWrite(codeAborted)
			s.writing.Lock()
		}
		s.writing.Unlock()
		if s.inbound {
			s.Stream.ReleaseStreamCredit()
		}
		if s.onClose != nil {
			s.onClose(s)
		}
	})
	return nil
}

// CloseWrite implements Conn.
func (s *stream) CloseWrite() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	return s.Stream.Close()
}

// CancelRead implements Conn.
func (s *stream) CancelRead() {
	s.Stream.CancelRead(codeNone)
	if s.stripes != nil {
		s.stripes.e.inboxes.drop(s.stripes.inbox)
	}
}

// Reset implements Conn.
func (s *stream) Reset() { s.refuse(codeAborted) }

// Forbid refuses and closes an incoming stream. The peer's reads and writes fail with ErrForbidden.
func Forbid(c Conn) {
	if s, ok := c.(*stream); ok {
		s.refuse(codeForbidden)
		return
	}
	c.Reset()
	_ = c.Close()
}

// refuse abandons both sides with a code that tells the peer why.
func (s *stream) refuse(code quic.StreamErrorCode) {
	s.Stream.CancelRead(code)
	s.Stream.CancelWrite(code)
	_ = s.Close()
}

// Peer implements Conn.
func (s *stream) Peer() string { return s.link.server }

// LocalAddr implements net.Conn.
func (s *stream) LocalAddr() net.Addr { return s.link.conn.LocalAddr() }

// RemoteAddr implements net.Conn.
func (s *stream) RemoteAddr() net.Addr { return s.link.conn.RemoteAddr() }

// SetDeadline implements net.Conn.
func (s *stream) SetDeadline(t time.Time) error {
	return errors.Join(s.SetReadDeadline(t), s.SetWriteDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (s *stream) SetReadDeadline(t time.Time) error {
	if s.stripes != nil {
		s.stripes.readBy.set(t)
	}
	return s.Stream.SetReadDeadline(t)
}

// SetWriteDeadline implements net.Conn.
func (s *stream) SetWriteDeadline(t time.Time) error {
	if s.stripes != nil {
		s.stripes.writeBy.set(t)
	}
	return s.Stream.SetWriteDeadline(t)
}
