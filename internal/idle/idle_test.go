package idle

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlySilenceCounts(t *testing.T) {
	const timeout, chunks = 2 * time.Second, 20
	for name, wrap := range map[string]func(*testing.T, net.Conn) io.ReadWriter{
		"Conn": func(_ *testing.T, c net.Conn) io.ReadWriter { return Conn{c, timeout} },
		"Track": func(t *testing.T, c net.Conn) io.ReadWriter {
			ctx, cancel := WithTimeout(t.Context(), timeout)
			t.Cleanup(cancel)
			context.AfterFunc(ctx, func() { _ = c.Close() })
			return Track(ctx, c)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			go func() {
				for _, move := range []func([]byte) (int, error){far.Read, far.Write} {
					for range chunks {
						time.Sleep(timeout / 2)
						_, _ = move(make([]byte, chunkSize))
					}
				}
			}()
			rw, data := wrap(t, near), make([]byte, chunks*chunkSize)
			if _, err := rw.Write(data); err != nil {
				t.Fatalf("%s: slow write: %v", name, err)
			}
			if _, err := io.ReadFull(rw, data); err != nil {
				t.Fatalf("%s: slow read: %v", name, err)
			}
			began := time.Now()
			if _, err := rw.Read(data); err == nil || time.Since(began) != timeout {
				t.Errorf("%s: silence ended after %v with %v", name, time.Since(began), err)
			}
		})
	}
}
