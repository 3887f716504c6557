package transport

import (
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
)

// BenchmarkFarThroughput sends a megabyte per iteration over an emulated round trip of 200 ms, slow start included.
// Use -benchtime 300x or more.
func BenchmarkFarThroughput(b *testing.B) {
	addresses := [2]string{freeport.Address(b, "udp"), freeport.Address(b, "udp")}
	var ends [2]*Endpoint
	for i, address := range addresses {
		server := fmt.Sprint("server-", i)
		id, err := NewIdentity(b.TempDir(), secret, server)
		if err != nil {
			b.Fatal(err)
		}
		latency := &Latency{RTT: map[string]time.Duration{addresses[1-i]: 200 * time.Millisecond}}
		if ends[i], err = Listen(Config{Server: server, Listen: address, Identity: id, Latency: latency}); err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = ends[i].Close() })
	}
	ends[1].Handle(Checkpoint, func(_ context.Context, _ []byte, c Conn) {
		_, _ = io.Copy(io.Discard, c)
		_ = c.Close()
	})
	c, err := ends[0].DialDedicated(b.Context(), addresses[1], "", Checkpoint, nil)
	if err != nil {
		b.Fatal(err)
	}
	defer c.Reset()
	buf := make([]byte, 1e6)
	b.SetBytes(int64(len(buf)))
	for b.Loop() {
		if _, err := c.Write(buf); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(c.(*stream).link.conn.ConnectionStats().PacketsLost), "lost-packets")
}
