package transport

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// A ping is a plain UDP packet beside QUIC (docs/format/transport.md). QUIC's handshake needs full-size packets, so only
// a ping can tell a path with a small MTU from one that is blocked. Anybody may send one: the answer is no larger than
// the request, tells nothing, and is never answered.
const (
	pingRequest = "\x00grat?"
	pingAnswer  = "\x00grat!"
	pingMin     = len(pingRequest) + 8

	pingsPerSecond = 200 // that an endpoint answers
	pingRepeats    = 4   // so that loss does not look like a limit
	pingInterval   = 100 * time.Millisecond
)

func appendPing(b []byte, nonce uint64, size int) []byte {
	return append(binary.BigEndian.AppendUint64(append(b, pingRequest...), nonce), make([]byte, size-pingMin)...)
}

// pings holds the size of the largest answer so far, as an *atomic.Int64 by nonce.
type pings struct{ sync.Map }

// servePings answers requests and records answers until the endpoint closes.
func (e *Endpoint) servePings() {
	budget := newThrottle(pingsPerSecond, pingsPerSecond)
	b := make([]byte, packetSize)
	for {
		n, from, err := e.transport.ReadNonQUICPacket(e.ctx, b)
		switch {
		case err != nil:
			return
		case n < pingMin:
		case bytes.HasPrefix(b, []byte(pingRequest)):
			if ok, _ := budget.allow(); ok {
				copy(b, pingAnswer)
				_, _ = e.transport.WriteTo(b[:n], from) // fails if it is too large for the first hop, which is an answer too
			}
		case bytes.HasPrefix(b, []byte(pingAnswer)):
			if v, ok := e.pings.Load(binary.BigEndian.Uint64(b[len(pingAnswer):])); ok {
				largest := v.(*atomic.Int64)
				largest.Store(max(largest.Load(), int64(n)))
			}
		}
	}
}

// pathSize returns the largest UDP payload that came back from any of the addresses before ctx ended, or 0.
func (e *Endpoint) pathSize(ctx context.Context, all []*net.UDPAddr) int {
	nonce, largest := rand.Uint64(), new(atomic.Int64)
	e.pings.Store(nonce, largest)
	defer e.pings.Delete(nonce)
	for round := 0; len(all) > 0 && largest.Load() < packetSize; round++ {
		for _, size := range [...]int{pingMin, 548, 972, 1172, packetSize} { // the payloads of MTUs 576, 1000 and 1200
			for _, to := range all {
				if round < pingRepeats {
					_, _ = e.transport.WriteTo(appendPing(nil, nonce, size), to) // as in servePings
				}
			}
		}
		if !sleep(ctx, pingInterval) {
			break
		}
	}
	return int(largest.Load())
}
