package transport

import (
	"context"
	"fmt"
	"io"

	"github.com/quic-go/quic-go"
)

// process identifies one start of a server. It is random, and zero for a peer that does not tell it.
type process [16]byte

func appendHello(b []byte, p process, server string) []byte {
	return append(append(b, p[:]...), server...)
}

func parseHello(b []byte) (p process, server string, err error) {
	n := copy(p[:], b)
	if server = string(b[n:]); p == (process{}) || server == "" || len(server) > maxServerID {
		return process{}, "", fmt.Errorf("malformed hello of %d bytes", len(b))
	}
	return p, server, nil
}

func (e *Endpoint) sendHello(conn *quic.Conn) error {
	s, err := conn.OpenUniStream()
	if err == nil {
		_, err = s.Write(appendHello(nil, e.process, e.cfg.Server))
	}
	if err != nil {
		return fmt.Errorf("introduce this server: %w", err)
	}
	return s.Close()
}

// identify learns who is at the other end of a new connection. Where hellos are exchanged, the dialer's comes first,
// and the other side sends its own once it has admitted the dialer.
func (e *Endpoint) identify(ctx context.Context, conn *quic.Conn, accepted bool) (*link, error) {
	state := conn.ConnectionState().TLS
	proto := baseProtocol(state.NegotiatedProtocol)
	l := &link{conn: conn, accepted: accepted, dedicated: proto == protoDedicated || proto == protoProbe}
	var err error
	if proto == protoShared || proto == protoDedicated {
		l.server, err = e.introduce(ctx, conn)
		return l, err
	}
	if !accepted {
		if err := e.sendHello(conn); err != nil {
			return nil, err
		}
	}
	if l.process, l.server, err = e.readHello(ctx, conn); err != nil {
		return nil, fmt.Errorf("learn the server's id: %w", err)
	}
	if proven := serverOf(state.PeerCertificates[0]); proven != "" {
		l.server = proven
	}
	return l, nil
}

func (e *Endpoint) readHello(ctx context.Context, conn *quic.Conn) (process, string, error) {
	ctx, cancel := context.WithTimeout(ctx, e.cfg.Limits.HeadTimeout)
	defer cancel()
	s, err := conn.AcceptUniStream(ctx)
	if err != nil {
		return process{}, "", err
	}
	defer context.AfterFunc(ctx, func() { s.CancelRead(codePreface) })()
	b, err := io.ReadAll(io.LimitReader(s, int64(len(process{})+maxServerID+1)))
	if err != nil {
		return process{}, "", err
	}
	return parseHello(b)
}
