package freeport

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
)

// Ports stand below the ranges that systems take the near ends of outgoing
// connections from, so that none of these takes one before its server does.
// The next count ports are their claims.
const (
	first = 12_000
	count = 9_000
)

// last counts from anywhere, so that test binaries that run side by side seldom try the same ports.
var last atomic.Uint32

func init() { last.Store(rand.Uint32N(count)) }

// Address gives an address of the loopback that nobody listens on now; network is "tcp" or "udp". Until t ends, no
// test gets the same port, in this process or in another, even while its server is not running.
func Address(t testing.TB, network string) string {
	t.Helper()
	for range count {
		port := first + last.Add(1)%count
		// A socket is a lock that all processes see and that ends with its owner.
		claim, err := listen("udp", port+count)
		if err != nil {
			continue
		}
		probe, err := listen(network, port)
		if err != nil {
			_ = claim.Close()
			continue
		}
		_ = probe.Close()
		t.Cleanup(func() { _ = claim.Close() })
		return loopback(port)
	}
	t.Fatalf("every %s port from %d to %d is taken", network, first, first+count-1)
	return ""
}

func loopback(port uint32) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func listen(network string, port uint32) (io.Closer, error) {
	if network == "udp" {
		return net.ListenPacket(network, loopback(port))
	}
	return net.Listen(network, loopback(port))
}
