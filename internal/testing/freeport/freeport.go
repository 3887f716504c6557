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
const (
	first = 12_000
	count = 18_000
)

// last counts from anywhere, so that test binaries that run side by side do not meet.
var last atomic.Uint32

func init() { last.Store(rand.Uint32N(count)) }

// Address gives an address of the loopback that nobody listens on now; network
// is "tcp" or "udp". A test binary gets none twice before it asked for count.
func Address(t testing.TB, network string) string {
	t.Helper()
	for range count {
		address := fmt.Sprintf("127.0.0.1:%d", first+last.Add(1)%count)
		var l io.Closer
		var err error
		if network == "udp" {
			l, err = net.ListenPacket(network, address)
		} else {
			l, err = net.Listen(network, address)
		}
		if err == nil {
			l.Close()
			return address
		}
	}
	t.Fatalf("every %s port from %d to %d is taken", network, first, first+count-1)
	return ""
}
