package transport

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

const (
	bulkIdle      = time.Minute     // after which the bulk connections to a server are closed
	bulkRetry     = time.Second     // between attempts to connect, after one has failed
	bulkSilence   = 3 * time.Second // after which a connection that goes on sending is given up
	bulkLookEvery = time.Second
)

// bulk is the connections that carry chunks from this endpoint to one server at one address. All streams share them,
// and take turns chunk by chunk.
type bulk struct {
	e      *Endpoint
	target target
	addr   *net.UDPAddr

	mu       sync.Mutex
	conns    []*bulkConn // the first wanted of them are used
	wanted   int
	dialling int
	failed   time.Time
	waiting  []chan *bulkConn
	used     time.Time
	pending  int // chunks that are not yet acknowledged
	adjusted time.Time
}

type bulkConn struct {
	*link
	busy bool

	adjusted quic.ConnectionStats // as of bulk.adjusted
	heard    quic.ConnectionStats // as of heardAt, when a packet was last seen to have come
	heardAt  time.Time
}

// bulkSets finds the bulk connections by server and address.
type bulkSets struct {
	mu   sync.Mutex
	sets map[target]*bulk
	most atomic.Int64
}

// LimitBulkConns sets over how many connections to one server large transfers are spread at most; 0 means 32.
func (e *Endpoint) LimitBulkConns(most int) { e.bulk.most.Store(int64(max(most, 0))) }

func (s *bulkSets) limit() int { return cmp.Or(int(s.most.Load()), 32) }

// bulkTo returns the bulk connections that go where l goes.
func (e *Endpoint) bulkTo(l *link) *bulk {
	key := target{l.remote(), l.server}
	e.bulk.mu.Lock()
	defer e.bulk.mu.Unlock()
	b := e.bulk.sets[key]
	if b == nil {
		b = &bulk{e: e, target: key, wanted: min(connectionsFirst, e.bulk.limit())}
		b.addr, _ = l.conn.RemoteAddr().(*net.UDPAddr)
		if e.bulk.sets == nil {
			e.bulk.sets = map[target]*bulk{}
		}
		e.bulk.sets[key] = b
		e.spawn(b.maintain)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used = time.Now()
	return b
}

// deliverChunk sends a chunk until the peer has acknowledged it, or the connection of its stream is lost. It calls taken
// when the sending begins.
func (e *Endpoint) deliverChunk(home *link, chunk []byte, taken func()) {
	defer taken()
	for refusals := 0; home.alive(); {
		b := e.bulkTo(home)
		via, release := home, func() {}
		if c := b.acquire(); c != nil {
			via, release = c.link, func() { b.release(c) }
		} else if refusals++; refusals == 1 {
			// The whole link may be out. Only if the peer answers and still takes no connection does home carry the chunk.
			if roundTripOf(e.ctx, home, echoKind) != nil || !sleep(e.ctx, bulkRetry) {
				return
			}
			continue
		}
		taken()
		b.count(+1)
		err := sendChunk(via, chunk, release)
		b.count(-1)
		if err == nil {
			return
		}
		if via.alive() { // the peer refuses the chunk, for which its reader would wait for ever
			_ = home.conn.CloseWithError(codeHead, "a chunk was refused")
		}
	}
}

// sendChunk calls written when the connection can take the next chunk, and then waits for the acknowledgement.
func sendChunk(via *link, chunk []byte, written func()) error {
	q, err := via.conn.OpenStreamSync(via.conn.Context())
	if err == nil {
		_, _ = q.Write(chunk) // the read below tells how it went
		_ = q.Close()
	}
	written()
	if err == nil {
		if _, err = q.Read(make([]byte, 1)); err == io.EOF {
			return nil
		}
	}
	if _, reset := errors.AsType[*quic.StreamError](err); !reset && err != nil {
		<-via.conn.Context().Done() // streams fail a moment before their connection's context ends
	}
	return err
}

func (b *bulk) count(chunks int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending += chunks
}

// open reports whether there is a connection, and begins to make some if there is none.
func (b *bulk) open() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.assign()
	return len(b.conns) > 0
}

// acquire waits for its turn at a connection. It returns nil if none can be made.
func (b *bulk) acquire() *bulkConn {
	turn := make(chan *bulkConn, 1)
	b.mu.Lock()
	b.waiting = append(b.waiting, turn)
	if b.assign(); len(b.waiting) > 0 {
		b.adjust()
		b.assign()
	}
	b.mu.Unlock()
	return <-turn // when the endpoint closes, all writes and dials fail
}

func (b *bulk) release(c *bulkConn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c.busy = false
	b.assign()
}

// assign dials the connections that are missing, and gives the free ones to those who wait. The caller holds mu.
func (b *bulk) assign() {
	b.conns = slices.DeleteFunc(b.conns, func(c *bulkConn) bool {
		if !c.alive() && closedByPeer(c.cause(), codeTooMany) { // it says so only after the handshake
			b.failed = time.Now()
		}
		return !c.alive()
	})
	for len(b.conns)+b.dialling < b.wanted && time.Since(b.failed) >= bulkRetry && b.e.spawn(b.dial) {
		b.dialling++
	}
	for _, c := range b.conns[:min(b.wanted, len(b.conns))] {
		if !c.busy && len(b.waiting) > 0 {
			c.busy = true
			b.waiting[0] <- c
			b.waiting = b.waiting[1:]
		}
	}
	if len(b.conns)+b.dialling == 0 {
		for _, turn := range b.waiting {
			turn <- nil
		}
		b.waiting = nil
	}
}

func (b *bulk) dial() {
	ctx, cancel := context.WithTimeout(b.e.ctx, b.e.cfg.Limits.DialTimeout)
	defer cancel()
	l, err := b.e.dialAny(ctx, b.target.addr, []*net.UDPAddr{b.addr}, b.target.want, protoDedicated)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.dialling--; err == nil {
		b.conns = append(b.conns, &bulkConn{link: l})
	} else {
		b.failed = time.Now()
	}
	b.assign()
}

// adjust reconsiders the number of connections while all are busy, once in two round trips. The caller holds mu.
func (b *bulk) adjust() {
	if b.dialling > 0 || len(b.conns) == 0 || time.Since(b.adjusted) < 2*b.conns[0].conn.ConnectionStats().SmoothedRTT {
		return
	}
	b.adjusted = time.Now()
	load := linkLoad{minRTT: time.Hour, rtt: time.Hour}
	for _, c := range b.conns[:min(b.wanted, len(b.conns))] {
		now := c.conn.ConnectionStats()
		load.minRTT, load.rtt = min(load.minRTT, now.MinRTT), min(load.rtt, now.LatestRTT)
		load.sent += int(now.PacketsSent - c.adjusted.PacketsSent)
		load.lost += int(now.PacketsLost) - int(c.adjusted.PacketsLost)
		c.adjusted = now
	}
	b.wanted = min(load.connections(b.wanted), b.e.bulk.limit())
}

// maintain closes the connections that have fallen silent, so that their chunks are sent again, and at last all.
func (b *bulk) maintain() {
	for idle := false; !idle && sleep(b.e.ctx, bulkLookEvery); {
		var ended []*bulkConn
		b.e.bulk.mu.Lock()
		b.mu.Lock()
		if idle = b.pending+b.dialling+len(b.waiting) == 0 && time.Since(b.used) > bulkIdle; idle {
			delete(b.e.bulk.sets, b.target)
		}
		for _, c := range b.conns {
			if idle || c.silent() {
				ended = append(ended, c)
			}
		}
		b.mu.Unlock()
		b.e.bulk.mu.Unlock()
		for _, c := range ended {
			_ = c.conn.CloseWithError(codeNone, "done")
		}
	}
}

// silent reports whether the connection has gone on sending for bulkSilence without receiving anything.
func (c *bulkConn) silent() bool {
	const repetitions = 4 // more than an acknowledgement and a keep-alive
	now := c.conn.ConnectionStats()
	if now.PacketsReceived != c.heard.PacketsReceived || now.PacketsSent < c.heard.PacketsSent+repetitions {
		if c.heardAt = time.Now(); now.PacketsReceived != c.heard.PacketsReceived {
			c.heard = now
		}
	}
	return time.Since(c.heardAt) >= bulkSilence+4*now.SmoothedRTT
}

// connectionsFirst is how many bulk connections a link gets that loses nothing.
const connectionsFirst = 4

// linkLoad is what the busy connections of a link have seen lately.
type linkLoad struct {
	minRTT     time.Duration
	rtt        time.Duration // the shortest of their latest samples: it rises only with a queue that all pass
	sent, lost int           // packets
}

// connections returns how many the link needs. Loss without a queue is not congestion, and more connections overcome it.
// A queue or heavy loss means that the link is full, and more would only take it from heartbeats and other programs.
func (l linkLoad) connections(now int) int {
	queue, loss := l.rtt-l.minRTT, float64(l.lost)/float64(max(l.sent, 100))
	switch {
	case queue > l.minRTT/2+10*time.Millisecond || loss > 0.10:
		return max(now*3/4, 1)
	case queue > l.minRTT/4+5*time.Millisecond || loss > 0.04:
		return now
	case loss > 0:
		return 2 * now
	}
	return max(now, min(now+1, connectionsFirst))
}
