package transport

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"graticule/internal/testing/golden"
)

const addrA, addrB, addrC = "10.0.0.1:6000", "10.0.0.2:6000", "10.0.0.3:6000"

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func TestLeavesConnection(t *testing.T) {
	const window, piece = 400 << 10, 32 << 10
	for name, c := range map[string]struct {
		piece, write, recent int
		shared               bool
		lost                 uint64
		want                 bool
	}{
		"nothing lost":                    {piece, piece, 2 * window, false, 0, false},
		"the window is used, less pacing": {piece, piece, window * 9 / 10, false, 1, true},
		"half of the window is used":      {piece, piece, window / 2, false, 1, false},
		"a large write beside small ones": {piece, largeWrite, 0, true, 0, true},
		"a small piece":                   {chunkMin - 1, largeWrite, 2 * window, true, 1, false},
	} {
		stats := quic.ConnectionStats{PacketsLost: c.lost, CongestionWindow: window}
		if got := leavesConnection(c.piece, c.write, c.recent, c.shared, stats); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

type dialFunc = func(ctx context.Context, addr, want string, kind Kind, header []byte) (Conn, error)

// transfer has to read size bytes from whoever dials, in writes of the size of a store copy's, and returns MB/s.
func transfer(t *testing.T, dial dialFunc, to *Endpoint, size int) float64 {
	data, began, done := noise(size), time.Now(), make(chan struct{})
	to.Handle(Feed, func(_ context.Context, _ []byte, c Conn) {
		defer close(done)
		defer c.Close()
		if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, data) {
			t.Errorf("%d of %d bytes arrived, error %v", len(got), size, err)
		}
	})
	c, err := dial(t.Context(), to.Addr(), to.Server(), Feed, nil)
	if err != nil {
		t.Fatal(err)
	}
	for part := range slices.Chunk(data, 64<<10) {
		if _, err := c.Write(part); err != nil {
			t.Fatal(err)
		}
	}
	_ = c.Close() // before all has arrived
	<-done
	return float64(size) / 1e6 / time.Since(began).Seconds()
}

// pingUntil exchanges small messages on the shared connection, and returns their sorted round trips.
func pingUntil(t *testing.T, from, to *Endpoint, stop <-chan struct{}) <-chan []time.Duration {
	c, err := from.Dial(t.Context(), to.Addr(), to.Server(), Query, nil)
	if err == nil {
		_, err = io.ReadFull(c, make([]byte, len(from.Server())+1))
	}
	if err != nil {
		t.Fatal(err)
	}
	result := make(chan []time.Duration, 1)
	go func() {
		defer c.Close()
		var took []time.Duration
		for b := make([]byte, 300); ; {
			began := time.Now()
			_, _ = c.Write(b)
			_, err := io.ReadFull(c, b)
			if took = append(took, time.Since(began)); err != nil || isClosed(stop) {
				result <- slices.Sorted(slices.Values(took))
				return
			}
		}
	}()
	return result
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// The clock is simulated, so the rates do not depend on the machine.
func TestLargeTransfersOvercomeLossAndLeaveSmallOnesAlone(t *testing.T) {
	const rtt = 80 * time.Millisecond
	for _, shared := range []bool{false, true} {
		onWAN(t, rtt, func(t *testing.T, w *wan) {
			a, b := w.start(t, "a", addrA), w.start(t, "b", addrB)
			a.CompressTo(func(string) bool { return shared })
			stop := make(chan struct{})
			small := pingUntil(t, a, b, stop)
			w.set(func() { w.loss = 0.01 })
			rate := transfer(t, map[bool]dialFunc{true: a.Dial, false: a.DialDedicated}[shared], b, 12<<20)
			close(stop)
			took := <-small
			t.Logf("shared %v: %.1f MB/s, small messages %v to %v", shared, rate, took[0], took[len(took)-1])
			if rate < 3 || took[len(took)*3/4] > rtt*5/4 {
				t.Errorf("shared %v: %.1f MB/s, and small messages took %v", shared, rate, took)
			}
			if link := a.Links()["b"]; link.PacketsLost*200 < link.PacketsSent || link.RTT < rtt || link.Connections > 35 {
				t.Errorf("the link is reported as %+v", link)
			}
			time.Sleep(bulkIdle + 10*time.Second)
			if open := a.Links()["b"].Connections; open != 1 || len(a.inboxes.byKey)+len(b.inboxes.byKey) > 0 {
				t.Errorf("left: %d connections, %d and %d inboxes", open, len(a.inboxes.byKey), len(b.inboxes.byKey))
			}
		})
	}
}

func TestAFullLinkGetsFewConnections(t *testing.T) {
	onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
		w.rate = 1e6
		a, b := w.start(t, "a", addrA), w.start(t, "b", addrB)
		if rate, open := transfer(t, a.Dial, b, 8<<20), a.Links()["b"].Connections; rate < 0.8 || open > 9 {
			t.Errorf("%.2f MB/s of 1, over %d connections", rate, open)
		}
	})
}

func TestChunksSurviveTheirConnections(t *testing.T) {
	closeBulk := func(_ *wan, a *Endpoint) {
		for _, l := range a.pool.where(func(l *link) bool { return l.dedicated }) {
			_ = l.conn.CloseWithError(codeNone, "test")
		}
	}
	blackout := func(w *wan, _ *Endpoint) {
		w.set(func() { w.loss = 1 })
		time.Sleep(7 * time.Second)
		w.set(func() { w.loss = 0 })
	}
	for _, c := range []struct {
		accepted int
		fault    func(*wan, *Endpoint)
	}{{0, closeBulk}, {0, blackout}, {1, closeBulk}} {
		onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
			a := w.start(t, "a", addrA)
			b := w.start(t, "b", addrB, func(cfg *Config) { cfg.Limits.ConnsPerPeer = c.accepted })
			time.AfterFunc(500*time.Millisecond, func() { c.fault(w, a) })
			transfer(t, a.Dial, b, 3<<20)
		})
	}
}

// The question whether the link is up again is a second stream, whose end must not close the dedicated connection.
func TestADedicatedTransferOutlastsABlackout(t *testing.T) {
	onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
		a, b := w.start(t, "a", addrA), w.start(t, "b", addrB)
		time.AfterFunc(500*time.Millisecond, func() { w.set(func() { w.loss = 1 }) })
		time.AfterFunc(11500*time.Millisecond, func() { w.set(func() { w.loss = 0.1 }) })
		transfer(t, a.DialDedicated, b, 12<<20)
	})
}

func TestASlowReaderHoldsUpOnlyItsWriter(t *testing.T) {
	onWAN(t, 20*time.Millisecond, func(t *testing.T, w *wan) {
		a, b := w.start(t, "a", addrA, func(c *Config) { c.Limits.StreamWindow = 1 << 20 }), w.start(t, "b", addrB)
		transfer(t, a.Dial, b, 1<<20) // opens the bulk connections
		reset := make(chan struct{})
		b.Handle(Raft, func(_ context.Context, _ []byte, c Conn) { <-reset; c.Reset() })
		c, err := a.Dial(t.Context(), addrB, "b", Raft, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		_ = c.SetDeadline(time.Now().Add(time.Minute))
		if n, err := c.Write(noise(4 << 20)); !errors.Is(err, os.ErrDeadlineExceeded) || n > 1<<20 {
			t.Errorf("wrote %d bytes, error %v", n, err)
		}
		transfer(t, a.Dial, b, 1<<20)
		_ = c.SetDeadline(time.Time{})
		close(reset)
		if _, err := c.Write(noise(4 << 20)); !errors.Is(err, ErrReset) {
			t.Errorf("a write after the reader's reset gives %v", err)
		}
	})
}

func TestUnreadChunksStayWithinTheConnectionsWindow(t *testing.T) {
	const streams, window = 24, 1 << 20
	onWAN(t, 20*time.Millisecond, func(t *testing.T, w *wan) {
		small := func(c *Config) { c.Limits.StreamWindow = window }
		a, b := w.start(t, "a", addrA, small), w.start(t, "b", addrB, small)
		transfer(t, a.Dial, b, 1<<20) // opens the bulk connections
		data, read, before := noise(window/2), make(chan struct{}), b.Links()["a"].Received
		var all sync.WaitGroup
		all.Add(streams)
		b.Handle(Raft, func(_ context.Context, _ []byte, c Conn) {
			defer all.Done()
			defer c.Close()
			<-read
			if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, data) {
				t.Errorf("%d of %d bytes arrived, error %v", len(got), len(data), err)
			}
		})
		for range streams {
			c, err := a.Dial(t.Context(), addrB, "b", Raft, nil)
			if err != nil {
				t.Fatal(err)
			}
			go func() { _, _ = c.Write(data); _ = c.Close() }() // the reader checks
		}
		time.Sleep(time.Minute)
		// The window once as chunks and once on the streams, and the headers of the packets.
		if held := b.Links()["a"].Received - before; held > 5*window {
			t.Errorf("%d bytes wait for their readers", held)
		}
		close(read)
		all.Wait()
	})
}

func TestHowManyConnectionsALinkNeeds(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		rtt             time.Duration
		lost, now, want int
	}{
		{80 * ms, 0, 4, 4}, {80 * ms, 0, 1, 2}, {80 * ms, 0, 16, 16}, {82 * ms, 1, 4, 8}, {82 * ms, 30, 8, 16},
		{110 * ms, 10, 8, 8}, {140 * ms, 10, 8, 6}, {140 * ms, 0, 1, 1}, {80 * ms, 60, 8, 8}, {80 * ms, 200, 8, 6},
	} {
		if got := (linkLoad{minRTT: 80 * ms, rtt: c.rtt, sent: 1000, lost: c.lost}).connections(c.now); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

func TestGoldenLevel4(t *testing.T) {
	stored := golden.Check(t, "level4.golden",
		golden.Bytes{Name: "hello", Data: appendHello(nil, process{1, 15: 2}, "server-a")},
		golden.Bytes{Name: "segments", Data: appendSegment(appendSegment(nil, []byte("data")), nil)},
		golden.Bytes{Name: "chunk", Data: appendChunk(nil, 0x0102030405060708, 9, []byte("data"))},
		golden.Bytes{Name: "ping", Data: appendPing(nil, 7, pingMin+2)})
	if p, server, err := parseHello(stored[0].Data); fmt.Sprint(p[15], server, err) != "2server-a<nil>" {
		t.Errorf("the hello gives %v, %q, %v", p, server, err)
	}
	if kind, header, err := readHead(bytes.NewReader(stored[2].Data)); kind != chunkKind || len(header) != chunkHeader {
		t.Errorf("the chunk gives %v, %x, %v", kind, header, err)
	}
}

func FuzzHelloAndSegments(f *testing.F) {
	f.Add(appendHello(nil, process{1}, "server-a"))
	f.Add(appendSegment(appendSegment(nil, []byte("data")), nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, server, err := parseHello(b); err == nil && !bytes.Equal(appendHello(nil, p, server), b) {
			t.Errorf("%x is read as %x, %q", b, p, server)
		}
		s := new(Endpoint).newStripes(&link{}, bytes.NewBuffer(b), 1)
		s.close() // a marker ends the reading
		if got, _ := io.ReadAll(s); len(got) > len(b) {
			t.Errorf("%d bytes from %d", len(got), len(b))
		}
	})
}

var printRates = flag.Bool("rates", false, "measure the rates that docs/network.md gives")

func TestRatesUnderLoss(t *testing.T) {
	if !*printRates {
		t.Skip("a measurement; run it with -rates")
	}
	for _, loss := range []float64{0, 0.001, 0.01} {
		for _, striped := range []bool{false, true} {
			onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
				w.rate = 125e6
				a, b := w.start(t, "a", addrA), w.start(t, "b", addrB)
				a.StripeTo(func(string) bool { return striped })
				stop := make(chan struct{})
				small := pingUntil(t, a, b, stop)
				w.set(func() { w.loss = loss })
				size := 128 << 20
				if !striped && loss > 0 {
					size = 24 << 20
				}
				rate := transfer(t, a.DialDedicated, b, size)
				close(stop)
				took := <-small
				t.Logf("loss %v, striped %v: %.2f MB/s over %d connections; small messages: p99 %v of %d",
					loss, striped, rate, a.Links()["b"].Connections, took[len(took)*99/100], len(took))
			})
		}
	}
}
