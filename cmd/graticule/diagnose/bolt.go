package diagnose

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"
)

// boltGreeting is Bolt's magic number, and offers of the versions 5.0 to 5.8 and 4.4.
const boltGreeting = "\x60\x60\xb0\x17" + "\x00\x08\x08\x05" + "\x00\x00\x04\x04" + "\x00\x00\x00\x00\x00\x00\x00\x00"

var errNotBolt = errors.New("another protocol answers")

// probeBolt returns nil if a Bolt handshake succeeds at address, with or without TLS. It sends no credentials, and so
// has no need to trust the certificate.
func probeBolt(ctx context.Context, address string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var err error
	for _, secure := range []bool{false, true} {
		var conn net.Conn
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", address); err != nil {
			return err
		}
		stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
		if secure {
			err = greet(tls.Client(conn, &tls.Config{InsecureSkipVerify: true}))
		} else {
			err = greet(conn)
		}
		stop()
		if _ = conn.Close(); err == nil || ctx.Err() != nil {
			break
		}
	}
	if err != nil && ctx.Err() != nil {
		return errors.New("no answer to the handshake")
	} else if err != nil {
		return errNotBolt
	}
	return nil
}

func greet(conn net.Conn) error {
	var version [4]byte
	if _, err := io.WriteString(conn, boltGreeting); err != nil {
		return err
	}
	if _, err := io.ReadFull(conn, version[:]); err != nil {
		return err
	}
	if version[0] != 0 || version[1] != 0 || version[3] == 0 {
		return errNotBolt
	}
	return nil
}
