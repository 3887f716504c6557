package proxy

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	headerSize = 5
	frameMax   = 1 << 30
	largeFrame = 1 << 20  // from this size on, a frame must fit the server's memory budget
	batchSize  = 64 << 10 // bytes of rows that fill a frame and cost one credit
	window     = 32       // credits of a stream

	heartbeatInterval = 500 * time.Millisecond
	// A stream fails when its peer has been silent for as long as the stream had lived until then, within these bounds:
	// a young transaction is cheap to retry, an old one is worth waiting for.
	silenceMin = 2 * time.Second
	silenceMax = 15 * time.Second
	// silenceCommit replaces silenceMin where giving up may leave an outcome unknown.
	silenceCommit = 5 * time.Second
)

var (
	errSilent   = errors.New("it stopped answering")
	errProtocol = errors.New("unexpected frame")
)

type frame struct {
	kind    byte
	payload []byte
}

// credits returns what a frame of rows costs. One larger than the window takes all of it.
func credits(payload []byte) int { return min(window, max(1, len(payload)/batchSize)) }

// link is one end of a stream: framing, heartbeats and failure detection.
type link struct {
	conn    net.Conn
	opened  time.Time
	patient atomic.Bool // silenceCommit applies
	frames  chan frame  // closed when the stream has failed
	err     error       // why; valid once frames is closed
	done    chan struct{}
	closing sync.Once

	writing   chan struct{} // full during a write, which may wait for the peer
	heartbeat *time.Timer
	held      []byte // frames that go with the next write; guarded by writing
}

func newLink(conn net.Conn) *link {
	l := &link{conn: conn, opened: time.Now(), frames: make(chan frame, window+4), done: make(chan struct{})}
	l.writing = make(chan struct{}, 1)
	l.writing <- struct{}{} // orders the assignment before the timer's first run
	defer func() { <-l.writing }()
	l.heartbeat = time.AfterFunc(heartbeatInterval, func() {
		if l.send(frameHeartbeat, nil) == nil {
			l.heartbeat.Reset(heartbeatInterval)
		}
	})
	return l
}

func (l *link) close() {
	l.closing.Do(func() {
		close(l.done)
		l.heartbeat.Stop()
		_ = l.conn.Close()
	})
}

func appendFrame(dst []byte, kind byte, payload []byte) []byte {
	return append(binary.BigEndian.AppendUint32(append(dst, kind), uint32(len(payload))), payload...)
}

func (l *link) send(kind byte, payload []byte) error { return l.write(kind, payload, false) }

// write is send for a caller that knows whether another frame follows at once. A small one then waits for it, at most
// until the next heartbeat, because each write costs a packet.
func (l *link) write(kind byte, payload []byte, followed bool) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	b := appendFrame(slices.Grow(l.held, headerSize+len(payload)), kind, payload)
	if l.held = nil; followed && len(b) < batchSize {
		l.held = b
		return nil
	}
	_, err := l.conn.Write(b)
	return err
}

// receive queues frames until the stream fails. Those for which intercept returns true are not queued.
func (l *link) receive(reserve func(int64) error, intercept func(frame) bool) {
	defer close(l.frames)
	defer l.close()
	r := bufio.NewReader(l)
	for {
		var f frame
		if f, l.err = readFrame(r, reserve); l.err != nil {
			return
		}
		if f.kind == frameHeartbeat || intercept != nil && intercept(f) {
			continue
		}
		select {
		case l.frames <- f:
		case <-l.done:
			l.err = net.ErrClosed
			return
		}
	}
}

// Read fails with errSilent when the peer's heartbeats stop. Silence is counted in timeouts, not read from the clock,
// so that a pause of this process is not blamed on the peer.
func (l *link) Read(b []byte) (int, error) {
	limit := min(max(time.Since(l.opened), silenceMin), silenceMax)
	for silent := time.Duration(0); silent < limit || l.patient.Load() && silent < silenceCommit; {
		_ = l.conn.SetReadDeadline(time.Now().Add(heartbeatInterval))
		n, err := l.conn.Read(b)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		if n > 0 {
			return n, nil
		}
		silent += heartbeatInterval
	}
	return 0, errSilent
}

func readFrame(r io.Reader, reserve func(int64) error) (frame, error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return frame{}, err
	}
	size := int64(binary.BigEndian.Uint32(header[1:]))
	if size < largeFrame {
		f := frame{header[0], make([]byte, size)}
		_, err := io.ReadFull(r, f.payload)
		return f, err
	}
	if size > frameMax {
		return frame{}, fmt.Errorf("%w of %d bytes", errProtocol, size)
	}
	if reserve != nil {
		if err := reserve(size); err != nil {
			return frame{}, err
		}
	}
	var payload bytes.Buffer // grows with what arrives, not with what is declared
	_, err := io.CopyN(&payload, r, size)
	return frame{header[0], payload.Bytes()}, err
}
